// The file browser for one folder of a collection, now or at an earlier time.
import { useEffect, useMemo } from 'preact/hooks'
import type { Collection, CollectionEntry, CollectionWithVerdict } from '../../api/generated'
import { address, base, send } from '../../api/http'
import { downloadArchive } from '../../browser/archive'
import { Browser } from '../../browser/browser'
import { compareNames, converter, itemRows, type Item } from '../../browser/item'
import { usePages } from '../../live/pages'
import { useResource } from '../../live/resource'
import { Answer, Crumbs } from '../../parts/answer'
import { ask } from '../../parts/dialog'
import { Field, FormDialog } from '../../parts/formdialog'
import { Menu } from '../../parts/menu'
import { Search } from '../../parts/search'
import { Cid, When } from '../../parts/text'
import { Empty, ProblemLine, Trouble, Waiting } from '../../parts/trouble'
import { VerdictWord } from '../../parts/verdict'
import { go, link, route, setQuery } from '../../routes'
import { AddButtons, dropFolder, dropRefusal } from '../../upload/drop'
import { enqueue } from '../../upload/jobs'
import { say } from '../../parts/toast'
import { bytes, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { askDelete, askMove } from './actions'
import { DeletedFiles } from './deleted'
import { entryItem } from './entries'
import { collectionChoices, folderLink } from './manage'
import { askRestore } from './restore'
import { canAdd, canDelete, canRestore, isBackedUp, sourceOf } from './rights'
import { LastRuns } from './runs'

function askNewFolder(id: string, path: string): void {
  const run = async ({ name }: Record<string, string>) =>
    void (await send('PUT', address(`/collections/${id}/data`, { path: `${path}${name.replace(/\/+$/, '')}/` }).slice(base.length)))
  ask(<FormDialog title="New folder" verb="Create" run={run}><Field label="Name" name="name" required /></FormDialog>)
}

/** A date means the end of that day in the browser's time zone. */
function AsOf({ asOf }: { asOf: number }) {
  const day = (ms: number) => new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 10)
  const choose = (date: string) => {
    const end = new Date(`${date}T23:59:59.999`).getTime()
    if (!date || end > 0) setQuery('asOf', date && String(end)) // a year that is half typed is before 1970
  }
  return (
    <label class={`filter ${asOf ? 'on' : ''}`}>
      <span>As of</span>
      <input key={asOf === 0} type="date" defaultValue={asOf ? day(asOf) : ''} max="9999-12-31" onChange={(e) => choose(e.currentTarget.value)} />
    </label>
  )
}

function Folder({ parent, path, asOf }: { parent: Collection; path: string; asOf: number }) {
  const q = route.value.query.get('q') ?? ''
  const list = usePages<CollectionEntry>({
    path: `/collections/${parent.id}/entries`, params: { path, q, recursive: !!q, totals: !q, asOf: asOf || undefined }, key: (e) => e.path,
    events: ['entry.', 'collection.', 'content.', 'deal.checked', 'risk.'],
    keep: (e) => e.type === 'folder' || !e.path.endsWith('/'), // such an entry marks a folder
    compare: (a, b) => Number(a.type === 'file') - Number(b.type === 'file') || compareNames(a.path, b.path),
  })
  const convert = useMemo(() => converter((e: CollectionEntry) => entryItem({ ...e, parent }, path, asOf)), [parent, asOf])
  const entriesOf = (items: Item[]) => items.map((item) => ({ ...list.items.get(item.key)!, parent }))
  const hasVersions = parent.versioning !== 'off'
  return (
    <Browser
      rows={itemRows(list, convert)}
      extras={['modified']}
      label={`Files in ${shown(parent.name)}`}
      tools={
        <>
          <Search label="Search this folder and subfolders" />
          {hasVersions && <AsOf asOf={asOf} />}
          {hasVersions && <button type="button" onClick={() => ask(<DeletedFiles parent={parent} folder={path} />)}>Deleted files</button>}
        </>
      }
      whole={q ? undefined : { collection: parent.id, path, asOf: asOf || undefined }}
      actions={(items) => !asOf && canDelete(parent) && (
        <>
          {canAdd(parent, path) && <button type="button" onClick={() => void askMove(entriesOf(items))}>Move…</button>}
          <button type="button" onClick={() => askDelete(entriesOf(items))}>Delete…</button>
        </>
      )}
      part="Scroll to load more."
      empty={q ? <Empty title="No path contains this text." /> : asOf ? <Empty title="No files of that time are kept in this folder." />
        : !canAdd(parent, path) ? <Empty title="This folder is empty." />
        : <Empty title="This folder is empty." command={weir('sync', ['DIR', parent.name], { owner: parent.access && parent.owner })}>Drop files or folders here to add them.</Empty>}
    />
  )
}

function Totals({ c }: { c: CollectionWithVerdict }) {
  return (
    <>
      The collection has {bytes(c.size)}{c.oldVersions > 0 && `, and ${bytes(c.oldVersionsSize)} in ${plural(c.oldVersions, 'old version')}`}.
      {c.entries > 0 && <> Overall: <VerdictWord of={c} />.</>}
      {c.cid && <> Committed as <Cid cid={c.cid} /> on <When ms={c.committed} />.</>} {shown(c.description)}
    </>
  )
}

/** Why no file can be added here; empty if one can. */
function refusalOf(parent: Collection, path: string, asOf: number): string {
  if (isBackedUp(parent, path)) return `This is a backup, and its next run would delete an added file. Put the file into ${shown(sourceOf(parent, path))}, or into another collection.`
  if (!canAdd(parent, path)) return 'You may only read this collection.'
  return asOf ? 'Files cannot be added to an earlier state. Return to the present first.' : ''
}

export function BrowserPage({ id }: { id: string }) {
  const { value: parent, error } = useResource<CollectionWithVerdict>(`/collections/${encodeURIComponent(id)}`, ['collection', 'entry', 'content', 'grant'], {}, 1000)
  const path = (route.value.query.get('path') ?? '').replace(/([^/])$/, '$1/')
  const asOf = Number(/^\d{1,15}$/.exec(route.value.query.get('asOf') ?? '') ?? 0)
  const refusal = parent ? refusalOf(parent, path, asOf) : ''
  useEffect(() => {
    dropRefusal.value = refusal
    dropFolder.value = !parent ? null : refusal ? () => say(refusal, true) : (parcels) => enqueue(parcels, {}, { collection: parent, path })
    return () => void ((dropFolder.value = null), (dropRefusal.value = ''))
  }, [parent?.id, parent?.versioning, parent?.encryption, path, refusal])
  if (error && (!parent || error.status === 404)) return <Trouble error={error} command="weir collection ls" />
  if (!parent) return <Waiting />
  const folders = path.split('/').slice(0, -1)
  const trail = [parent.name, ...folders].map((name, depth): [string, string] => [shown(name || '/'), folderLink(parent.id, folders.slice(0, depth).map((f) => f + '/').join(''), asOf)])
  const [here] = trail.pop()!
  return (
    <>
      <Crumbs trail={[['Files', link('files')], ...trail]} here={here} />
      <Answer big={here} sentence="" more={<Totals c={parent} />}>
        {!refusal && <><AddButtons /><button type="button" onClick={() => askNewFolder(parent.id, path)}>New folder</button></>}
        <button type="button" onClick={() => downloadArchive({ collection: parent.id, path, asOf: asOf || undefined })}>Download</button>
        <Menu label={`Actions for the collection ${shown(parent.name)}`} choices={() => collectionChoices(parent, () => go('/files'))} text="Actions ⋯" />
      </Answer>
      <ProblemLine problem={parent.problem} />
      {parent.access && <p class="collection-kind"><b>{parent.owner === 'local' ? 'The operator' : parent.owner}</b> lets you {parent.access === 'write' ? 'read and change' : 'read'} this collection.</p>}
      {isBackedUp(parent, path) && <p class="collection-kind">This is a <b>backup</b> of <bdi>{shown(sourceOf(parent))}</bdi>. Add and change files there. “Restore” downloads them.</p>}
      <LastRuns parent={parent} />
      {asOf > 0 && (
        <p class="row staged" role="status">
          <span>This is the folder as of <When ms={asOf} />, as far as its versions are kept.</span>
          {canRestore(parent, path) && <button type="button" onClick={() => askRestore(parent, path, asOf)}>Restore this folder…</button>}
          <button type="button" onClick={() => setQuery('asOf', '')}>Return to the present</button>
        </p>
      )}
      <Folder key={path} parent={parent} path={path} asOf={asOf} />
    </>
  )
}
