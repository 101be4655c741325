// The parts of an item that the list, the thumbnails and the details pane share, and the columns of the list.
import { SixInRow } from '../drawings/six'
import { useIsFolder } from '../live/folders'
import { Menu } from '../parts/menu'
import { Owner } from '../parts/owner'
import type { Column } from '../parts/table'
import { Bytes, When } from '../parts/text'
import { hasProblem } from '../parts/trouble'
import { VerdictWord } from '../parts/verdict'
import { link } from '../routes'
import { contentStates, isStaged } from '../words/names'
import { shown } from '../words/shown'
import type { Content } from '../api/types'
import { kindNames, type Item, type Kind } from './item'
import { Checkbox, SelectAll, type Selection } from './selection'

const folder = 'M1.5 3.5H6l1.5 2h7v8h-13z'
const shapes: Record<Kind, string> = {
  folder,
  collection: folder,
  dataset: `${folder}M4.5 8.5h7M4.5 11h7`,
  file: 'M3.5 1.5h6l3 3v10h-9zM9.5 1.5v3h3',
  symlink: 'M3 12c0-5 4-6 9-6M9 3l3.5 3L9 9',
}

export function Icon({ kind }: { kind: Kind }) {
  return <svg viewBox="0 0 16 16" class={`kind ${kind}`} aria-hidden="true"><path d={shapes[kind]} /></svg>
}

interface CellProps { item: Item; selection: Selection }

function Label({ item, selection }: CellProps) {
  const text = <bdi>{shown(item.name)}</bdi>
  return (
    <span class="file-name">
      <Icon kind={item.kind} />
      {item.href ? <a href={item.href} title={item.name} data-cid={item.cid || undefined}>{text}</a>
        : <button type="button" class="as-link" title={item.name} data-cid={item.cid || undefined} onClick={() => selection.preview(item)}>{text}</button>}
      {(item.kind === 'collection' || item.kind === 'dataset') && <span class="tag">{kindNames[item.kind]}</span>}
    </span>
  )
}

/** A content of one file may be a folder, which only its first block tells. */
function ContentLabel(props: CellProps) {
  useIsFolder(props.item.content!)
  return <Label {...props} />
}

export const Name = (props: CellProps) => (props.item.content ? <ContentLabel {...props} /> : <Label {...props} />)

function stepOf(c: Content): string[] {
  if (c.verdict === 'lost') return []
  return [isStaged(c) ? 'Staged' : c.verdict === 'in-progress' || c.state === 'failed' ? contentStates[c.state] : '', c.local ? '' : 'Offloaded']
}

/** The verdict, followed by what explains it. */
export function Safety({ item }: { item: Item }) {
  const notes = (item.content ? stepOf(item.content) : (item.notes ?? [])).filter(Boolean).map((note) => ` · ${note}`)
  if (item.files === 0 && !item.content && item.kind !== 'dataset' && (item.verdict ?? 'safe') === 'safe') return <span class="quiet">Empty{notes}</span>
  const blocked = hasProblem(item.problem) && item.verdict !== 'lost' && !(item.verdict === 'at-risk' && item.content?.state === 'active') && (item.problem.code === 'needs-approval' ? 'Needs approval' : 'Blocked')
  return (
    <span class="state-word">
      {item.verdict ? <VerdictWord of={item} /> : <span class="quiet">…</span>}
      <span class="quiet">{notes}</span>
      {blocked && <span class="wait" title={item.problem!.message}> · {blocked}</span>}
    </span>
  )
}

export function Actions({ item, selection }: CellProps) {
  return <Menu label={`Actions for ${shown(item.name)}`} choices={() => selection.choices(item)} />
}

function Copies({ content: c }: { content: Content }) {
  return <a href={link('contents', c.id)} class="plain" tabIndex={-1}><SixInRow copies={isStaged(c) ? 0 : c.copies} deals={c.deals ?? []} /></a>
}

export type Extra = 'copies' | 'modified' | 'added' | 'owner'

export function columnsOf(selection: Selection, extras: Extra[]): Column<Item>[] {
  const optional: Record<Extra, Column<Item>> = {
    copies: { key: 'copies', head: 'Copies', width: '104px', cell: (item) => item.content && <Copies content={item.content} /> },
    modified: { key: 'modified', head: 'Modified', width: '220px', cell: (item) => <When ms={item.modified ?? 0} /> },
    added: { key: 'added', head: 'Added', width: '220px', cell: (item) => <When ms={item.modified ?? 0} /> },
    owner: { key: 'owner', head: 'Owner', width: 'minmax(72px, .8fr)', cell: (item) => <Owner owner={item.owner ?? ''} /> },
  }
  return [
    { key: 'select', head: <SelectAll selection={selection} />, width: '24px', narrow: 'start', cell: (item) => <Checkbox item={item} selection={selection} /> },
    { key: 'name', head: 'Name', width: 'minmax(120px, 3fr)', narrow: 'main', cell: (item) => <Name item={item} selection={selection} /> },
    { key: 'safety', head: 'Safety', width: 'minmax(96px, 2.2fr)', narrow: 'sub', cell: (item) => <Safety item={item} /> },
    { key: 'size', head: 'Size', width: '80px', right: true, narrow: 'end', cell: (item) => (item.size === undefined ? <span class="quiet">—</span> : <Bytes n={item.size} />) },
    ...extras.map((name) => optional[name]),
    { key: 'menu', head: <span class="hidden">Actions</span>, width: '28px', right: true, narrow: 'side', cell: (item) => <Actions item={item} selection={selection} /> },
  ]
}
