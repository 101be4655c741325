import type { Change, Deal, Piece } from '../api/types'
import { promisedOf } from '../drawings/marks'
import { SixInRow } from '../drawings/six'
import { useList, type LiveList } from '../live/list'
import { Answer } from '../parts/answer'
import { OwnerOf, withOwner } from '../parts/owner'
import { Filter } from '../parts/search'
import { Table } from '../parts/table'
import { Bytes, Cid, When } from '../parts/text'
import { Empty, hasProblem } from '../parts/trouble'
import { link, route } from '../routes'
import { count } from '../words/amounts'
import { pieceStates } from '../words/names'

/** The node calls a piece placed when it lacks no copy, which is also true of one that was promised none. */
const hasNoCopies = (p: Piece) => p.state === 'placed' && promisedOf(p.copies, p.deals ?? []) === 0

export const statusOf = (p: Piece) => (hasNoCopies(p) ? 'No copies requested' : pieceStates[p.state])

const columns = withOwner<Piece>([
  { key: 'cid', head: 'Piece', width: 'minmax(170px, 1fr)', cell: (p) => <Cid cid={p.cid} href={link('pieces', p.cid)} head={12} />, narrow: 'main' },
  { key: 'six', head: 'Copies', width: '112px', cell: (p) => <SixInRow copies={p.copies} deals={p.deals ?? []} />, narrow: 'side' },
  { key: 'state', head: 'Status', width: 'minmax(140px, 2fr)', narrow: 'sub', cell: (p) => <span class={`state-word ${hasNoCopies(p) ? 'quiet' : p.state}`} title={hasProblem(p.problem) ? p.problem.message : ''}>{p.problem.code === 'needs-approval' ? <span class="wait">Needs approval</span> : statusOf(p)}{p.local ? '' : ' · Offloaded'}</span> },
  { key: 'size', head: 'Padded', width: '84px', right: true, cell: (p) => <Bytes n={p.paddedSize} />, narrow: 'end' },
  { key: 'payload', wide: true, head: 'Payload', width: '84px', right: true, cell: (p) => <Bytes n={p.payloadSize} /> },
  { key: 'contents', head: 'Contents', width: '80px', right: true, cell: (p) => count(p.contents) },
  { key: 'segments', wide: true, head: 'Segments', width: '80px', right: true, cell: (p) => count(p.segments) },
  { key: 'created', head: 'Built', width: '212px', cell: (p) => <When ms={p.created} /> },
], (p) => <OwnerOf thing="bucket" id={p.bucket} />)

/// The list's answer may or may not bring the deals; the stream brings what follows.
function absorb({ table, record }: Change, list: LiveList<Piece>): void {
  if (table !== 'deals' || !record) return
  const deal = record as unknown as Deal
  const piece = list.items.get(deal.piece)
  if (!piece) return
  const deals = (piece.deals ?? []).filter((d) => d.uuid !== deal.uuid)
  list.set(deal.piece, { ...piece, deals: [...deals, deal] })
}

export function PiecesPage() {
  const state = route.value.query.get('state') ?? ''
  const list = useList<Piece>({
    path: '/pieces',
    params: { state },
    table: 'pieces',
    key: (p) => p.cid,
    match: (p) => !state || p.state === state,
    compare: (a, b) => b.created - a.created,
    absorb,
    whole: (p) => (p.state === 'built' ? '' : `/pieces/${p.cid}`),
    merge: (old, p) => ({ ...p, deals: p.deals ?? old?.deals ?? [] }),
  })
  const items = [...list.items.values()]
  const placed = items.filter((p) => p.state === 'placed' && !hasNoCopies(p)).length
  return (
    <>
      <Answer
        big={list.unknown ? '…' : count(list.order.length) + (list.complete ? '' : '+')}
        sentence={list.order.length === 1 ? 'piece' : 'pieces'}
        more={items.length > 0 && `Fully replicated: ${count(placed)}`}
      />
      <div class="tools row">
        <Filter label="Status" field="state" values={Object.entries(pieceStates)} />
      </div>
      <Table
        list={list}
        columns={columns.value}
        label="Pieces"
        href={(p) => link('pieces', p.cid)}
        tone={(p) => (p.state === 'degraded' ? 'hurt' : '')}
        empty={<Empty title="No pieces yet." command="weir bucket close NAME">A piece is the unit that providers store. Weir builds one from the contents of a bucket when the bucket closes.</Empty>}
        command="weir piece ls"
        things={['piece', 'pieces']}
      />
    </>
  )
}
