// The list of contents that Files and a bucket's page share: rows keep the
// deals that the list's answer brought, and learn of new ones from the stream.
import type { Params } from '../api/http'
import type { Change, Content, Deal, Placement, Transaction } from '../api/types'
import type { LiveList, ListSpec } from '../live/list'

function mergeContent(old: Content | undefined, record: Content): Content {
  const merged = { ...record, deals: record.deals ?? old?.deals ?? [], pieces: record.pieces ?? old?.pieces ?? [] }
  if (!old || record.deals) return merged
  // A record of the stream has no dates, and knows no risk that comes from its deals.
  const keepsRisk = old.verdict === 'at-risk' && old.state === 'active' && !old.atRisk && record.verdict === 'safe'
  return { ...merged, asOf: old.asOf, keptUntil: old.keptUntil, ...(keepsRisk && { verdict: old.verdict, problem: old.problem }) }
}

/** A risk changes verdicts without a write to the contents, so those that it can concern are read again. */
function rereadAfterRisks(t: Transaction, list: LiveList<Content>): void {
  for (const { kind, subject } of t.events) {
    if (!kind.startsWith('risk.')) continue
    for (const [id, c] of list.items) if (subject === 'chain' || c.pieces?.includes(subject)) list.renewal.ask(id, pathOf(id))
  }
}

function absorbDeal(deal: Deal, list: LiveList<Content>): void {
  for (const [key, content] of list.items) {
    if (!content.pieces?.includes(deal.piece)) continue
    const deals = (content.deals ?? []).filter((d) => d.uuid !== deal.uuid)
    list.set(key, { ...content, deals: [...deals, deal] })
  }
}

function absorbPlacement(placement: Placement, list: LiveList<Content>): void {
  const content = list.items.get(placement.content)
  if (!content || content.pieces?.includes(placement.piece)) return
  list.set(content.id, { ...content, pieces: [...(content.pieces ?? []), placement.piece] })
}

const pathOf = (id: string) => `/contents/${id}`

function absorb({ table, record }: Change, list: LiveList<Content>): void {
  if (!record) return
  if (table === 'deals') absorbDeal(record as unknown as Deal, list)
  if (table !== 'placements') return
  const placement = record as unknown as Placement
  absorbPlacement(placement, list)
  // It may come after the deals of its piece; then only the node knows them all.
  if (list.items.has(placement.content)) list.renewal.ask(placement.content, pathOf(placement.content))
}

export interface ContentFilter { q: string; state: string; bucket: string; sort?: string; standalone?: boolean }

function matches(c: Content, { q, state, bucket }: ContentFilter): boolean {
  if (c.state === 'removed' && state !== 'removed') return false
  if (state && c.state !== state) return false
  if (bucket && c.bucket !== bucket) return false
  const word = q.toLowerCase()
  return !q || c.name.toLowerCase().includes(word) || c.cid.startsWith(q) || c.id.startsWith(word)
}

export function contentList(filter: ContentFilter): ListSpec<Content> {
  // The node has an order of them all, and none of the few of a bucket.
  const sort = filter.bucket ? '' : filter.sort || 'created'
  return {
    path: '/contents',
    params: { ...filter, sort } as Params,
    table: 'contents',
    key: (c) => c.id,
    match: (c) => matches(c, filter),
    // The node's answer has those that were removed, for a while.
    keep: (c) => c.state !== 'removed' || filter.state === 'removed',
    compare: sort ? undefined : (a, b) => b.created - a.created || a.name.localeCompare(b.name),
    absorb,
    hear: rereadAfterRisks,
    whole: (c) => (!filter.standalone && (c.state === 'stored' || c.state === 'in_bucket') ? '' : pathOf(c.id)),
    several: 'id',
    nodeFilter: filter.standalone ? { standalone: true } : undefined,
    merge: mergeContent,
  }
}
