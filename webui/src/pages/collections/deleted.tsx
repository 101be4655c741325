// The files that were deleted at or below a folder, and whose versions are still kept.
import { useState } from 'preact/hooks'
import type { Collection, CollectionEntry } from '../../api/generated'
import { wordsOf } from '../../api/http'
import { usePages } from '../../live/pages'
import { Dialog } from '../../parts/dialog'
import { When } from '../../parts/text'
import { Trouble, Waiting } from '../../parts/trouble'
import { plural } from '../../words/amounts'
import { shown } from '../../words/shown'
import { restoreFolder } from './restore'
import { canAdd, isBackedUp } from './rights'
import { Versions } from './versions'

const step = 100

function DeletedFile({ parent, marker, folder }: { parent: Collection; marker: CollectionEntry; folder: string }) {
  const [open, setOpen] = useState(false)
  return (
    <details onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary><bdi>{shown(marker.path.slice(folder.length))}</bdi> <span class="quiet"><When ms={marker.modified} /></span></summary>
      {open && <Versions parent={parent} path={marker.path} />}
    </details>
  )
}

/** The folder itself and its subfolders that have deleted files. The counts cover only the loaded `paths`. */
function DeletedFolders({ parent, folder, paths, complete }: { parent: Collection; folder: string; paths: string[]; complete: boolean }) {
  const [busy, setBusy] = useState(false)
  const [error, setError] = useState('')
  const counts = new Map([['', paths.length]])
  for (const path of paths) {
    const name = path.slice(folder.length, path.indexOf('/', folder.length) + 1)
    if (name) counts.set(name, (counts.get(name) ?? 0) + 1)
  }
  const restore = (name: string) => {
    setBusy(true)
    void restoreFolder(parent, folder + name).then(() => '', wordsOf).then((text) => (setError(text), setBusy(false)))
  }
  return (
    <>
      {[...counts].slice(0, step).map(([name, files]) => (
        <p key={name} class="row">
          <button type="button" disabled={busy} onClick={() => restore(name)}>Restore <bdi>{shown(name) || 'all'}</bdi></button>
          <span class="quiet">{!complete && 'At least '}{plural(files, 'deleted file')}</span>
        </p>
      ))}
      {error && <p class="problem" role="alert">{error}</p>}
    </>
  )
}

export function DeletedFiles({ parent, folder }: { parent: Collection; folder: string }) {
  const [limit, setLimit] = useState(step)
  const list = usePages<CollectionEntry>({
    path: `/collections/${parent.id}/versions`, params: { path: folder, latest: true, recursive: true }, key: (e) => e.path, events: ['entry.', 'collection.'],
    keep: (e) => !!e.deleteMarker && !e.path.endsWith('/'), compare: (a, b) => b.modified - a.modified,
  })
  const showMore = () => (setLimit(limit + step), list.order.length < limit + step && !list.complete && void list.load())
  return (
    <Dialog title="Deleted files" wide>
      {list.error ? <Trouble error={list.error} /> : list.order.length === 0 && (list.complete ? <p>No deleted files are kept in this folder or below it.</p> : <Waiting />)}
      {list.order.length > 0 && isBackedUp(parent, folder) && <p class="quiet">Open a file to download it. For a whole folder, choose a day under “As of”.</p>}
      {list.order.length > 0 && canAdd(parent, folder) && <DeletedFolders parent={parent} folder={folder} paths={list.order} complete={list.complete} />}
      <div class="deleted">{list.order.slice(0, limit).map((path) => <DeletedFile key={path} parent={parent} marker={list.items.get(path)!} folder={folder} />)}</div>
      {list.order.length > 0 && (list.order.length > limit || !list.complete) && <p><button type="button" onClick={showMore}>Show more</button></p>}
    </Dialog>
  )
}
