// The file manager: one folder of a collection.
import { useEffect, useState } from 'preact/hooks'
import type { Collection, CollectionEntry } from '../../api/generated'
import { address, base, send } from '../../api/http'
import { useResource, type Items } from '../../live/resource'
import { Answer, Crumbs } from '../../parts/answer'
import { ask } from '../../parts/dialog'
import { Field, FormDialog, report } from '../../parts/formdialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { Search } from '../../parts/search'
import { Cid, When } from '../../parts/text'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { link, route } from '../../routes'
import { AddButtons, dropFolder } from '../../upload/drop'
import { bytes, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { askDelete, askMove, nameOf } from './actions'
import { entryColumns, folderLink, keyOf, type Located } from './entries'
import { SearchResults } from './search'
import { uploadInto, UploadStatus } from './upload'

function askNewFolder(id: string, path: string): void {
  const run = async ({ name }: Record<string, string>) =>
    void (await send('PUT', address(`/collections/${id}/data`, { path: `${path}${name.replace(/\/+$/, '')}/` }).slice(base.length)))
  ask(<FormDialog title="New folder" verb="Create" run={run}><Field label="Name" name="name" required /></FormDialog>)
}

function Folder({ parent, path }: { parent: Collection; path: string }) {
  const loaded = useResource<Items<CollectionEntry>>(`/collections/${parent.id}/entries`, ['entry', 'content'], { path, limit: 500, after: route.value.query.get('after') })
  const [chosen, setChosen] = useState<string[]>([])
  const [anchor, setAnchor] = useState('')
  const items = (loaded.value?.items ?? [])
    .filter((e) => e.path !== path) // the entry that marks this folder
    .map((e): Located => ({ ...e, parent }))
    .sort((a, b) => Number(a.type === 'file') - Number(b.type === 'file'))
  const paths = items.map((e) => e.path)
  const selected = items.filter((e) => chosen.includes(e.path))
  /** Shift extends the selection from the last click. */
  const toggle = (clicked: string, shift: boolean) => {
    const [from, to] = [paths.indexOf(shift && paths.includes(anchor) ? anchor : clicked), paths.indexOf(clicked)].sort((a, b) => a - b)
    const range = paths.slice(from, to + 1)
    setChosen(chosen.includes(clicked) ? chosen.filter((each) => !range.includes(each)) : [...chosen, ...range])
    setAnchor(clicked)
  }
  const all = items.length > 0 && selected.length === items.length
  const checkboxes: ListingColumn<Located> = [
    <input type="checkbox" aria-label="Select all" checked={all} onClick={() => setChosen(all ? [] : paths)} />,
    (e) => <input type="checkbox" aria-label={`Select ${nameOf(e)}`} checked={chosen.includes(e.path)} onClick={(click) => toggle(e.path, click.shiftKey)} />,
    'narrow',
  ]
  const q = route.value.query.get('q')
  return (
    <>
      <div class="tools row">
        <Search label="Search this collection" />
        {!q && selected.length > 0 && (
          <span class="row selection">
            <span role="status">{selected.length} selected</span>
            <button type="button" onClick={() => void askMove(selected)}>Move…</button>
            <button type="button" onClick={() => askDelete(selected)}>Delete…</button>
          </span>
        )}
      </div>
      {q ? <SearchResults collections={[parent]} q={q} /> : (
        <Listing
          label="Files"
          loaded={{ ...loaded, value: loaded.value && { items, next: loaded.value.next } }}
          columns={[checkboxes, ...entryColumns(false)]}
          keyOf={keyOf}
          empty={<Empty title="This folder is empty." command={weir('sync', ['DIR', parent.name])}>Drop files or folders here to add them.</Empty>}
        />
      )}
    </>
  )
}

export function BrowserPage({ id }: { id: string }) {
  const { value: parent, error } = useResource<Collection>(`/collections/${encodeURIComponent(id)}`, ['collection', 'entry'])
  const path = (route.value.query.get('path') ?? '').replace(/([^/])$/, '$1/')
  useEffect(() => {
    dropFolder.value = parent ? (parcels) => uploadInto(parent.id, path, parcels) : null
    return () => void (dropFolder.value = null)
  }, [parent?.id, path])
  if (error) return <Trouble error={error} command="weir collection ls" />
  if (!parent) return <Waiting />
  const folders = path.split('/').slice(0, -1)
  const trail = [parent.name, ...folders].map((name, depth): [string, string] => [shown(name || '/'), folderLink(parent.id, folders.slice(0, depth).map((f) => f + '/').join(''))])
  return (
    <>
      <Crumbs trail={[['Collections', link('collections')], ...trail.slice(0, -1)]} here={trail[folders.length][0]} />
      <Answer
        big={shown(parent.name)}
        sentence={`${plural(parent.entries, 'entry', 'entries')}, ${bytes(parent.size)}`}
        more={parent.cid ? <>Committed as <Cid cid={parent.cid} /> on <When ms={parent.committed} /></> : parent.description}
      >
        <AddButtons />
        <button type="button" onClick={() => askNewFolder(parent.id, path)}>New folder</button>
        <button type="button" title="Build one IPFS folder of all files" onClick={() => report(send('POST', `/collections/${parent.id}/commit`, {}), 'The collection was committed.')}>Commit</button>
      </Answer>
      <UploadStatus />
      <Folder key={path} parent={parent} path={path} />
    </>
  )
}
