// The files that were deleted at or below a folder, and whose versions are still kept.
import { useState } from 'preact/hooks'
import type { Collection, CollectionEntry } from '../../api/generated'
import { usePages } from '../../live/pages'
import { Dialog } from '../../parts/dialog'
import { When } from '../../parts/text'
import { Trouble, Waiting } from '../../parts/trouble'
import { shown } from '../../words/shown'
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
      <div class="deleted">{list.order.slice(0, limit).map((path) => <DeletedFile key={path} parent={parent} marker={list.items.get(path)!} folder={folder} />)}</div>
      {list.order.length > 0 && (list.order.length > limit || !list.complete) && <p><button type="button" onClick={showMore}>Show more</button></p>}
    </Dialog>
  )
}
