// The file browser: one folder as a list or as thumbnails, with its selection and the details pane.
import { signal } from '@preact/signals'
import type { ComponentChildren, VNode } from 'preact'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import type { Params } from '../api/http'
import { Table, useMedia, type Rows } from '../parts/table'
import { say } from '../parts/toast'
import { count } from '../words/amounts'
import { downloadArchive, downloadItems } from './archive'
import { columnsOf, type Extra } from './cells'
import { Details } from './details'
import { Gallery } from './gallery'
import { itemsOf, type Item } from './item'
import { Selection } from './selection'

export interface BrowserProps {
  rows: Rows<Item>
  label: string
  extras: Extra[]
  empty: VNode
  /** The search field and the filters. */
  tools: ComponentChildren
  /** The parameters of `GET /archive` for the whole folder, if the rows are all of it. */
  whole?: Params
  /** Further buttons for the selected items. */
  actions?: (items: Item[]) => ComponentChildren
  command?: string
  things?: [one: string, many: string]
  tone?: (item: Item) => string
  part?: string
}

const showsThumbnails = signal(false)
const roomy = matchMedia('(min-width: 1140px)')

function ViewSwitch() {
  const button = (name: string, thumbnails: boolean) => (
    <button type="button" aria-pressed={showsThumbnails.value === thumbnails} onClick={() => (showsThumbnails.value = thumbnails)}>{name}</button>
  )
  return <span class="switch" role="group" aria-label="View">{button('List', false)}{button('Thumbnails', true)}</span>
}

const maxSelected = 100_000

/** Loads the rows that "Select all" lacks. It selects all of them or none, and returns whether it is still loading. */
function useSelectAll(selection: Selection, rows: Rows<Item>): boolean {
  const awaitsAll = selection.awaitsAll.value
  useLayoutEffect(() => () => void (selection.awaitsAll.peek() && selection.set([])), [rows.spec])
  useLayoutEffect(() => {
    if (!selection.awaitsAll.peek()) return
    if (rows.complete) return selection.set(itemsOf(rows))
    if (!rows.error && rows.order.length < maxSelected) return void rows.load(maxSelected - rows.order.length)
    selection.set([])
    say(rows.error ? 'Not all items could be loaded, so none is selected.' : `More than ${count(maxSelected)} items cannot be selected. Use the actions of the folder itself.`, true)
  }, [awaitsAll, rows])
  return awaitsAll && !rows.complete
}

function Selected({ selection, rows, whole, actions }: BrowserProps & { selection: Selection }) {
  const keys = selection.keys.value
  if (useSelectAll(selection, rows)) return <div class="row selection" role="status">Selecting all items…</div>
  const items = keys.size ? itemsOf(rows).filter((item) => keys.has(item.key)) : []
  if (items.length === 0) return null
  const isWhole = whole && rows.complete && items.length > 1 && items.length === rows.order.length
  return (
    <div class="row selection" role="group" aria-label="Selection">
      <b role="status">{count(items.length)} selected</b>
      <button type="button" onClick={() => (isWhole ? downloadArchive(whole) : downloadItems(items))}>Download selection</button>
      {actions?.(items)}
      <button type="button" class="text" onClick={() => selection.set([])}>Clear</button>
    </div>
  )
}

const toneOf = (item: Item) => (item.verdict === 'lost' ? 'hurt' : '')

/** Give it the folder as its key, so that the selection does not outlive the folder. */
export function Browser(props: BrowserProps) {
  const { rows, label, tone } = props
  const selection = useMemo(() => new Selection(), [])
  selection.all = () => itemsOf(rows)
  const detailed = rows.items.get(selection.detailed.value)
  const hasRoom = useMedia(roomy)
  const extras = detailed ? [] : hasRoom ? props.extras : props.extras.slice(0, 1)
  const columns = useMemo(() => columnsOf(selection, extras), [extras.join()])
  return (
    <>
      <div class="tools row">{props.tools}<ViewSwitch /></div>
      <div class={detailed ? 'browser with-details' : 'browser'}>
        <div>
          {showsThumbnails.value && rows.order.length > 0 ? <Gallery rows={rows} selection={selection} label={label} /> : (
            <Table list={rows} columns={columns} label={label} href={(item) => item.href} open={(item) => selection.preview(item)}
              tone={(item) => (item === detailed ? 'detailed' : tone?.(item) || toneOf(item))} empty={props.empty} command={props.command} things={props.things ?? ['item', 'items']} part={props.part} />
          )}
          <Selected {...props} selection={selection} />
        </div>
        {detailed && <Details item={detailed} selection={selection} />}
      </div>
    </>
  )
}
