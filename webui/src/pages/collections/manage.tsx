// The caller's collections, and the search across all their files.
import type { Collection, CollectionWithVerdict } from '../../api/generated'
import { send } from '../../api/http'
import { useResource, type Items } from '../../live/resource'
import { Answer } from '../../parts/answer'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Field, FormDialog } from '../../parts/formdialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { Menu } from '../../parts/menu'
import { Search } from '../../parts/search'
import { Bytes, Cid, When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { VerdictWord } from '../../parts/verdict'
import { go, route } from '../../routes'
import { bytes, count, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { folderLink } from './entries'
import { SearchResults } from './search'

function askNew(): void {
  const run = async (fields: Record<string, string>) => go(folderLink((await send<Collection>('POST', '/collections', fields)).id))
  ask(
    <FormDialog title="New collection" verb="Create" run={run}>
      <Field label="Name" name="name" hint="S3 clients see a bucket of this name" required />
      <Field label="Description" name="description" />
    </FormDialog>,
  )
}

function askRename(c: Collection): void {
  ask(
    <FormDialog title={`Rename ${shown(c.name)}`} verb="Rename" run={async (fields) => void (await send('PATCH', `/collections/${c.id}`, fields))}>
      <Field label="New name" name="name" value={c.name} required />
    </FormDialog>,
  )
}

function askDelete(c: Collection): void {
  ask(
    <Confirm
      title={`Delete ${shown(c.name)}?`}
      lost={[`The collection with ${plural(c.entries, 'entry', 'entries')} (${bytes(c.size)}). The deals of its files are not renewed.`]}
      kept={['Contents that were linked into it.', 'Copies with providers, until their deals end.']}
      name={c.name}
      verb="Delete"
      command={weir('collection delete', [c.name], { force: true })}
      run={() => send('DELETE', `/collections/${c.id}?force=1`)}
      done="The collection was deleted."
    />,
  )
}

const columns: ListingColumn<CollectionWithVerdict>[] = [
  ['Name', (c) => <><a href={folderLink(c.id)}><b><bdi>{shown(c.name)}</bdi></b></a> <span class="quiet">{shown(c.description)}</span></>, 'name'],
  ['Verdict', (c) => c.entries > 0 && <VerdictWord of={c} />, 'narrow'],
  ['Entries', (c) => count(c.entries), 'right narrow'],
  ['Size', (c) => <Bytes n={c.size} />, 'right narrow'],
  ['Last commit', (c) => <Cid cid={c.cid ?? ''} />, 'narrow wide'],
  ['Created', (c) => <When ms={c.created} />, 'narrow wide'],
  [<span class="hidden">Actions</span>, (c) => <Menu label={`Actions for ${c.name}`} choices={() => [{ name: 'Rename…', run: () => askRename(c) }, { name: 'Delete…', run: () => askDelete(c), loss: true }]} />, 'narrow'],
]

export function CollectionsPage() {
  const { query } = route.value
  const loaded = useResource<Items<CollectionWithVerdict>>('/collections', ['collection', 'entry', 'content'], { limit: 1000, owner: query.get('owner'), after: query.get('after') })
  const all = loaded.value?.items ?? []
  const sum = (of: (c: Collection) => number) => all.reduce((total, c) => total + of(c), 0)
  const q = query.get('q')
  return (
    <>
      <Answer
        big={loaded.value ? count(all.length) : '…'}
        sentence={(all.length === 1 ? 'collection' : 'collections') + (query.has('owner') ? ` of ${query.get('owner')}` : '')}
        more={all.length > 0 && `${plural(sum((c) => c.entries), 'entry', 'entries')} and ${bytes(sum((c) => c.size))} in total.`}
      >
        <button type="button" class="primary" onClick={askNew}>New collection</button>
      </Answer>
      {all.length > 0 && <div class="tools row"><Search label="Search all files" /></div>}
      {q ? <SearchResults collections={all} q={q} /> : (
        <Listing label="Collections" loaded={loaded} columns={columns} keyOf={(c) => c.id} empty={
          <Empty title="No collections yet." command="weir sync DIR NAME">A collection keeps files in folders that you can change. Each file gets its own deals.</Empty>
        } />
      )}
    </>
  )
}
