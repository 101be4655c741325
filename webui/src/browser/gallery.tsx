// The items of a folder as tiles with thumbnails.
import { useState } from 'preact/hooks'
import type { Rows } from '../parts/table'
import { go } from '../routes'
import { Actions, Name, Safety } from './cells'
import type { Item } from './item'
import { Checkbox, type Selection } from './selection'
import { Thumbnail } from './thumbnail'

const step = 120

export function Gallery({ rows, selection, label }: { rows: Rows<Item>; selection: Selection; label: string }) {
  const [limit, setLimit] = useState(step)
  const showMore = () => {
    setLimit(limit + step)
    if (rows.order.length < limit + step && !rows.complete) void rows.load()
  }
  return (
    <>
      <ul class="gallery" aria-label={label}>
        {rows.order.slice(0, limit).flatMap((key) => rows.items.get(key) ?? []).map((item) => (
          <li key={item.key}>
            {/* The name below does the same for the keyboard. */}
            <div onClick={() => (item.href ? go(item.href) : selection.preview(item))}><Thumbnail item={item} /></div>
            <Checkbox item={item} selection={selection} />
            <Name item={item} selection={selection} />
            <div class="tile-foot"><Safety item={item} /><Actions item={item} selection={selection} /></div>
          </li>
        ))}
      </ul>
      {(rows.order.length > limit || !rows.complete) && <p class="pager"><button type="button" onClick={showMore}>Show more</button></p>}
    </>
  )
}
