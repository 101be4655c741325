// The selected items of a folder, and the item whose details are shown.
import { signal } from '@preact/signals'
import { ask } from '../parts/dialog'
import type { Choice } from '../parts/menu'
import { copy } from '../parts/toast'
import { Preview } from '../pages/preview'
import { fileHere, weir } from '../words/shell'
import { shown } from '../words/shown'
import { downloadArchive, downloadItems } from './archive'
import type { Item } from './item'

export class Selection {
  readonly keys = signal<ReadonlySet<string>>(new Set())
  /** Set from a click on "Select all" until the browser has loaded the remaining rows. */
  readonly awaitsAll = signal(false)
  readonly detailed = signal('')
  /** The items of the folder in their order. The browser keeps it current. */
  all: () => Item[] = () => []
  private anchor = ''

  /** With `extend`, the range from the last click changes too. */
  toggle(key: string, extend: boolean): void {
    const order = this.all().map((item) => item.key)
    const [from, to] = [order.indexOf(extend && order.includes(this.anchor) ? this.anchor : key), order.indexOf(key)].sort((a, b) => a - b)
    const keys = new Set(this.keys.peek())
    const selects = !keys.has(key)
    for (const each of order.slice(from, to + 1)) selects ? keys.add(each) : keys.delete(each)
    this.keys.value = keys
    this.awaitsAll.value = false
    this.anchor = key
    if (selects && this.detailed.peek()) this.detailed.value = key
  }

  set(items: Item[], awaitsAll = false): void {
    this.awaitsAll.value = awaitsAll
    this.keys.value = new Set(items.map((item) => item.key))
  }

  /** Shows a file, from which the others of the folder can be reached. */
  preview(item: Item): void {
    const files = this.all().filter((each) => each.kind === 'file')
    if (item.kind === 'file') ask(<Preview files={files} first={files.findIndex((each) => each.key === item.key)} />)
    else this.detailed.value = item.key
  }

  choices(item: Item): Choice[] {
    const details = { name: 'Details', run: () => (this.detailed.value = item.key) }
    if (item.content) return [details, ...item.choices!()]
    return [
      details,
      { name: item.kind === 'file' ? 'Download' : 'Download as .zip', run: () => downloadItems([item]) },
      ...(item.kind === 'file' ? [] : [{ name: 'Download as .tar', run: () => downloadArchive(item.archive, 'tar') }]),
      ...(item.cid ? [{ name: 'Copy CID', run: () => void copy(item.cid!) }] : []),
      { name: 'Copy download command', run: () => void copy(commandOf(item)) },
      ...(item.choices?.() ?? []),
    ]
  }
}

export const commandOf = (item: Item) => weir('get', [item.target], { o: fileHere(item.name.split('/').pop() || 'OUT') })

export function Checkbox({ item, selection }: { item: Item; selection: Selection }) {
  return (
    <label class="pick">
      <input type="checkbox" aria-label={`Select ${shown(item.name)}`} checked={selection.keys.value.has(item.key)} onClick={(e) => selection.toggle(item.key, e.shiftKey)} />
    </label>
  )
}

export function SelectAll({ selection }: { selection: Selection }) {
  const keys = selection.keys.value
  const all = selection.awaitsAll.value || (keys.size > 0 && selection.all().every((item) => keys.has(item.key)))
  return (
    <label class="pick">
      <input type="checkbox" checked={all} onClick={() => selection.set(all ? [] : selection.all(), !all)} />
      <span class="hidden">Select all</span>
    </label>
  )
}
