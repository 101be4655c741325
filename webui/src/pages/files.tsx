// The top of the file browser: collections, data sets, and the contents that are in neither.
import { useMemo } from 'preact/hooks'
import type { CollectionWithVerdict, DatasetWithVerdict } from '../api/generated'
import { at } from '../api/http'
import type { Content } from '../api/types'
import { Browser } from '../browser/browser'
import type { Extra } from '../browser/cells'
import { compareNames, converter, itemRows, type Item } from '../browser/item'
import { isFolder } from '../live/folders'
import { useList } from '../live/list'
import { tenant } from '../live/node'
import { usePages } from '../live/pages'
import { session } from '../live/session'
import { summary } from '../live/summary'
import { Answer } from '../parts/answer'
import { download } from '../parts/download'
import { lazy } from '../parts/lazy'
import { Filter, Search } from '../parts/search'
import { Empty, Trouble } from '../parts/trouble'
import { datesOf, VerdictWord } from '../parts/verdict'
import { link, route } from '../routes'
import { AddButtons } from '../upload/drop'
import { bytes } from '../words/amounts'
import { contentStates } from '../words/names'
import { shown } from '../words/shown'
import { askNewBackup } from './collections/backup'
import { askNewCollection, collectionChoices, folderLink } from './collections/manage'
import { nameForCommand } from './collections/names'
import { choicesFor } from './contentactions'
import { contentList } from './contentlist'
import { FirstStaged } from './staged'

const MatchesInCollections = lazy(async () => (await import('./collections/search')).MatchesInCollections)

const states = Object.entries(contentStates).filter(([s]) => s !== 'removed')
const verdictEvents = ['content.', 'deal.checked', 'risk.']

const contentItem = converter((c: Content): Item => ({
  key: c.id, name: c.name, data: `/contents/${c.id}/data/`, archive: { content: c.id }, target: c.cid,
  get kind() { return isFolder(c) ? 'folder' : 'file' },
  get href() { return isFolder(c) ? link('files', c.id) : '' },
  size: c.size, files: c.files, modified: c.created, cid: c.cid, owner: c.owner, verdict: c.verdict, ...datesOf(c), problem: c.problem,
  content: c, contentId: c.id, download: () => void download(c.id), choices: () => choicesFor(c),
}))

const collectionItem = converter((c: CollectionWithVerdict): Item => ({
  key: `collection/${c.id}`, name: c.name, kind: 'collection', href: folderLink(c.id), data: '', archive: { collection: c.id },
  target: nameForCommand(c), notes: [!!c.backup && 'Backup', !!c.access && `Granted by ${c.owner}`, !!c.incompleteRun && 'Sync not complete', c.oldVersionsSize > 0 && `${bytes(c.oldVersionsSize)} in old versions`],
  size: c.size, files: c.files, modified: c.created, owner: c.owner, verdict: c.verdict, ...datesOf(c), problem: c.problem, choices: () => collectionChoices(c),
}))

const datasetItem = converter((set: DatasetWithVerdict): Item => ({
  key: `dataset/${set.id}`, name: set.name, kind: 'dataset', href: link('datasets', set.id, 'files'), data: '', archive: { dataset: set.id }, target: set.name,
  size: set.bytes, files: set.files, modified: set.created, owner: set.owner, verdict: set.verdict, ...datesOf(set), problem: set.risk?.message ? set.risk : set.problem,
  choices: () => [{ name: 'Preparation and replication', href: link('datasets', set.id) }],
}))

const orders: Record<string, (a: Item, b: Item) => number> = {
  '': (a, b) => b.modified! - a.modified!,
  size: (a, b) => b.size! - a.size!,
  name: (a, b) => compareNames(a.name, b.name),
}

function NothingHere({ searched }: { searched: boolean }) {
  if (searched)
    return (
      <Empty title="No matching names." command="weir ls">
        Search matches these names, CID prefixes and the present and former paths in collections. To search inside a folder, open it first.
      </Empty>
    )
  if (tenant.value) return <FirstStaged />
  return (
    <Empty title="No files yet." command="weir sync DIR NAME">
      Drop files or folders anywhere on this page, or create a collection for files that change. Weir stores them on this node first, then
      replicates them to storage providers.
    </Empty>
  )
}

export function FilesPage() {
  const { query } = route.value
  const [q, state, bucket, sort, owner] = ['q', 'state', 'bucket', 'sort', 'owner'].map((name) => query.get(name) ?? '')
  // Only contents have a status, a bucket and past revisions, so those views list every content by itself.
  const grouped = !state && !bucket && at.value === null
  const admin = !!session.value?.admin
  const isCid = /^(baf|Qm)\w{8}/.test(q)
  const contents = useList<Content>({ ...contentList({ q, state, bucket, sort, standalone: grouped && !isCid }), keep: (c) => (c.state !== 'removed' || state === 'removed') && (!owner || c.owner === owner), named: owner })
  const collections = usePages<CollectionWithVerdict>({
    path: grouped ? '/collections' : '', params: { owner, allOwners: admin && !owner }, key: (c) => c.id, events: ['collection.', 'entry.', 'grant.', ...verdictEvents],
  })
  const datasets = usePages<DatasetWithVerdict>({
    path: grouped ? '/datasets' : '', key: (set) => set.id, events: ['dataset.', 'replication.', ...verdictEvents], keep: (set) => set.state !== 'removed',
  })
  const allCollections = useMemo(() => collections.order.map((id) => collections.items.get(id)!), [collections.order])
  const folders = [...allCollections.map(collectionItem), ...datasets.order.map((id) => datasetItem(datasets.items.get(id)!))]
    .filter((item) => item.name.toLowerCase().includes(q.toLowerCase()) && (!owner || item.owner === owner))
    .sort(orders[sort] ?? orders[''])
  const rows = itemRows(contents, contentItem, folders)
  // The contents wait for the rows above them, so that they do not jump.
  const isLoading = [collections, datasets].some((list) => !list.complete && !list.error && list.order.length === 0)
  const error = contents.error ? null : (collections.error ?? datasets.error)
  const extras: Extra[] = admin ? ['copies', 'owner', 'added'] : ['copies', 'added']
  const all = summary.value
  const searchesPaths = !!q && allCollections.length > 0
  return (
    <>
      <Answer big={all ? bytes(all.contents.bytes) : '…'} sentence="of files" more={!!all?.contents.count && all.verdict && <>Overall: <VerdictWord of={all} /></>}>
        <AddButtons />
        {at.value === null && !tenant.value && <button type="button" onClick={askNewCollection}>New collection</button>}
        {at.value === null && admin && <button type="button" onClick={askNewBackup}>New backup</button>}
        {at.value === null && <a class="button" href={link('pins')} title="Pinned blocks stay on this node when their content is deleted or offloaded">Pins</a>}
      </Answer>
      {error && <Trouble error={error} />}
      <Browser
        rows={isLoading ? { ...rows, order: [], fresh: [], complete: false, load: async () => {} } : rows}
        extras={extras}
        label="Files"
        tools={
          <>
            <Search label="Search names, paths and CIDs" />
            <Filter label="Status" field="state" values={states} />
            <Filter label="Sort" field="sort" values={[['size', 'Largest first'], ['name', 'Name']]} none="Newest first" />
            {(bucket || owner) && (
              <a class="chip" href={link('files')}>
                {bucket ? 'Filtered by bucket' : `Owner: ${shown(owner)}`} <span aria-hidden="true">×</span><span class="hidden">Clear filter</span>
              </a>
            )}
          </>
        }
        tone={(item) => (contents.gone.has(item.key) ? 'gone' : '')}
        empty={searchesPaths ? <></> : <NothingHere searched={!!(q || state || bucket || owner)} />}
        command="weir ls"
        things={grouped ? undefined : ['content', 'contents']}
      />
      {searchesPaths && <MatchesInCollections collections={allCollections} q={q} />}
    </>
  )
}
