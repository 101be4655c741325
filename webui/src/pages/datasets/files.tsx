// The file browser for one folder of a data set.
import { useMemo } from 'preact/hooks'
import type { DatasetDetails, DatasetEntry } from '../../api/generated'
import { escapePath } from '../../api/http'
import { downloadArchive } from '../../browser/archive'
import { Browser } from '../../browser/browser'
import { compareNames, converter, itemRows, type Item } from '../../browser/item'
import { usePages } from '../../live/pages'
import { Answer, Crumbs } from '../../parts/answer'
import { Search } from '../../parts/search'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { datesOf, VerdictWord } from '../../parts/verdict'
import { link, route } from '../../routes'
import { bytes, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { useAfterEvents, verdictKinds } from './live'

const folderLink = (id: string, path: string) => link('datasets', id, 'files') + (path ? `?${new URLSearchParams({ path })}` : '')

/** Every row has the verdict of the whole data set. */
function itemOf(set: DatasetDetails, folder: string, e: DatasetEntry): Item {
  const name = folder ? e.path.slice(folder.length + 1) : e.path
  return {
    key: e.path, name, kind: e.type === 'dir' ? 'folder' : e.type, href: e.type === 'dir' ? folderLink(set.id, e.path) : '',
    data: `/datasets/${set.id}/data/${escapePath(e.path)}`, archive: { dataset: set.id, path: folder, name }, target: `${set.name}/${e.path}`,
    size: e.type === 'symlink' ? undefined : e.size, modified: e.mtime && e.mtime * 1000, mode: e.mode, linkTarget: e.target, verdict: set.verdict, ...datesOf(set), problem: set.problem,
  }
}

function Folder({ set, path }: { set: DatasetDetails; path: string }) {
  const q = route.value.query.get('q') ?? ''
  const list = usePages<DatasetEntry>({
    path: `/datasets/${set.id}/files`, params: { path, q }, key: (e) => e.path, events: [],
    compare: (a, b) => Number(b.type === 'dir') - Number(a.type === 'dir') || compareNames(a.path, b.path),
  })
  const convert = useMemo(() => converter((e: DatasetEntry) => itemOf(set, path, e)), [set])
  return (
    <Browser
      rows={itemRows(list, convert)}
      extras={list.order.some((key) => list.items.get(key)?.mtime) ? ['modified'] : []}
      label={`Files in ${shown(set.name)}`}
      tools={<Search label="Search this folder: text or *.fits" />}
      whole={q ? undefined : { dataset: set.id, path }}
      part="Scroll to load more."
      empty={<Empty title={q ? 'Nothing matches.' : 'This folder is empty.'} />}
    />
  )
}

export function DatasetFilesPage({ id }: { id: string }) {
  const { value: set, error, reload } = useAfterEvents<DatasetDetails>(`/datasets/${encodeURIComponent(id)}`, verdictKinds)
  if (error && (!set || error.status === 404)) return <Trouble error={error} command={weir('prep status', [id])} retry={reload} />
  if (!set) return <Waiting />
  const folders = (route.value.query.get('path') ?? '').split('/').filter(Boolean)
  const path = folders.join('/')
  const trail = [set.name, ...folders].map((name, depth): [string, string] => [shown(name), folderLink(set.id, folders.slice(0, depth).join('/'))])
  const [here] = trail.pop()!
  return (
    <>
      <Crumbs trail={[['Files', link('files')], ...trail]} here={here} />
      <Answer big={here} sentence="" more={<>The data set has {plural(set.files, 'file')} ({bytes(set.bytes)}). <VerdictWord of={set} /></>}>
        {set.index && <button type="button" onClick={() => downloadArchive({ dataset: set.id, path })}>Download</button>}
        <a class="button" href={link('datasets', set.id)}>Preparation and replication</a>
      </Answer>
      {set.index ? <Folder key={set.index + path} set={set} path={path} /> : (
        <Empty title="The files appear when the preparation is complete." command={weir('prep status', [set.name], { watch: true })} />
      )}
    </>
  )
}
