// The system's own terms, in the words of a sentence.
import type { Content, ContentState, DealState, Piece } from '../api/types'
import { shortName } from './shown'

export const stations = ['stored', 'in_bucket', 'packed', 'proposed', 'published', 'active'] as const
export type Station = (typeof stations)[number]

export const stationNames: Record<Station, string> = {
  stored: 'Stored',
  in_bucket: 'In bucket',
  packed: 'Packed',
  proposed: 'Proposed',
  published: 'Published',
  active: 'Active',
}

export const stationMeaning: Record<Station, string> = {
  stored: 'The data is stored on this node.',
  in_bucket: 'The content waits in a bucket to be packed with others.',
  packed: 'The content is packed into a piece.',
  proposed: 'Providers have accepted all deals.',
  published: 'All deals are published on chain.',
  active: 'All deals are active and final.',
}

export const contentStates: Record<ContentState, string> = {
  ...stationNames,
  degraded: 'Degraded',
  failed: 'Failed',
  removed: 'Deleted',
}

export const pieceStates: Record<Piece['state'], string> = {
  built: 'Awaiting deals',
  placed: 'Fully replicated',
  degraded: 'Degraded',
  retired: 'Retired',
}

export const dealStates: Record<DealState, string> = {
  intended: 'Pending',
  proposed: 'Proposed',
  published: 'Published',
  activated: 'Awaiting finality',
  active: 'Active',
  rejected: 'Rejected',
  failed: 'Failed',
  slashed: 'Slashed',
  expired: 'Expired',
}

export const readyReasons: Record<string, string> = {
  open: 'Open',
  size: 'Closed (size threshold)',
  age: 'Closed (maximum age)',
  schedule: 'Closed (schedule)',
  count: 'Closed (maximum count)',
  closed: 'Closed manually',
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

/// Where a content is on the line: its last good station.
export function stationOf(state: ContentState): number {
  if (state === 'degraded') return stations.indexOf('active')
  return stations.indexOf(state as Station)
}

/// No bucket takes it and nothing is promised: its instance has to push a config.
export function isStaged(c: Content): boolean {
  return c.use === 'stage' && c.state === 'stored'
}

export function isRemoved(c: Content): boolean {
  return c.state === 'removed'
}

/// "bafybeig…x7qk": enough of both ends to recognise it.
export function shortCid(cid: string, head = 8, tail = 4): string {
  return cid.length <= head + tail + 1 ? cid : `${cid.slice(0, head)}…${cid.slice(-tail)}`
}

/// Ids that begin with the time of their making (UUID 7: jobs) all begin alike: of those the end is told.
export function shortId(id: string): string {
  if (id.length <= 13) return id
  return /^[0-9a-f]{8}-[0-9a-f]{4}-7/.test(id) ? id.slice(-8) : id.slice(0, 8)
}

/// What the node says, with its long names short: addresses, CIDs.
export function withShort(words: string): string {
  return words.replace(/\b(?:[ft](?:[0-4]|410f)[a-z2-7]{38,}|ba[a-z2-7]{50,}|Qm[1-9A-HJ-NP-Za-km-z]{44})\b/g, (long) => shortCid(long))
}

/// One that was made for a content with a piece of its own is named after its id, which says nothing to a person.
export function bucketTitle(name: string): string {
  if (name === '') return 'global'
  return /^own\/[0-9a-f-]{36}$/.test(name) ? 'dedicated' : shortName(name)
}

/** Event titles that cannot be derived from the event's name. */
const eventTitles: Record<string, string> = {
  'content.assigned': 'Content added to bucket',
  'content.proposed': 'Content accepted by providers',
  'content.active': 'Content fully replicated',
  'content.degraded': 'Content has too few copies',
  'content.problem': 'Content problem updated',
  'content.removed': 'Content deleted',
  'content.wanted': 'Content deal terms changed',
  'bucket.filled': 'Bucket size changed',
  'bucket.ready': 'Bucket closed',
  'bucket.complete': 'Bucket packed',
  'bucket.problem': 'Bucket problem updated',
  'bucket.collected': 'Bucket record removed',
  'piece.placed': 'Piece fully replicated',
  'piece.degraded': 'Piece has too few copies',
  'piece.problem': 'Piece problem updated',
  'deal.intended': 'Deal pending',
  'deal.activated': 'Deal awaiting finality',
  'deal.unresolved': 'Deal fate unknown',
  'deal.reverted': 'Deal reverted by a reorg',
  'provider.seen': 'Provider discovered',
  'provider.lost': 'Provider unreachable',
  'provider.selected': 'Providers selected',
  'wallet.low': 'Wallet balance low',
  'message.intended': 'Message pending',
  'message.landed': 'Message executed',
  'chain.lost': 'Chain connection lost',
  'chain.back': 'Chain connection restored',
  'retrieval.done': 'Retrieval completed',
  'retrieval.changed': 'Retrieval updated',
  'store.damaged': 'Damaged data found',
  'store.repaired': 'Damaged data repaired',
  'risk.raised': 'Data at risk',
  'risk.cleared': 'Risk ended',
  'job.stuck': 'Job stalled',
  'warm.changed': 'Warm storage funds updated',
  'warm.problem': 'Warm storage needs attention',
  'warm.set': 'Warm storage set updated',
}

/** The title of an event kind: "deal.slashed" becomes "Deal slashed". */
export function kindWords(kind: string): string {
  return eventTitles[kind] ?? capitalized(kind.replace(/[._-]/g, ' '))
}

export type Tone = 'good' | 'wait' | 'loss' | ''

export function kindTone(kind: string): Tone {
  if (/\.(active|placed|done|back|repaired|complete)$/.test(kind)) return 'good'
  // Red is for copies and bytes that are lost; what failed without that waits on somebody.
  if (/^(deal\.(slashed|failed)|content\.(degraded|failed|lost)|piece\.degraded|store\.damaged)$/.test(kind)) return 'loss'
  if (/\.(problem|low|stuck|unhealthy|unresolved|rejected|reorg|reverted|expired|failed|lost)$/.test(kind)) return 'wait'
  return ''
}

/// Where in the dashboard the subject of an event is shown; null when nowhere.
export function subjectRoute(kind: string, subject: string, owner = ''): string | null {
  const place: Record<string, string> = {
    content: 'contents', retrieval: 'contents', bucket: 'buckets', piece: 'pieces', deal: 'deals', provider: 'providers',
  }
  const thing = kind.split('.')[0]
  if (!subject || kind === 'instance.deleted' || kind === 'config.removed') return null
  if (owner.startsWith('ffs/')) {
    const inside: Record<string, string> = { instance: '', config: `/cids/${subject}`, job: `/jobs/${subject}`, token: '/tokens', webhook: '/webhooks' }
    const part = kind === 'retrieval.changed' ? `/jobs/${subject}` : inside[thing]
    if (part !== undefined) return `/${owner}${part}`
  }
  if (kind === 'provider.selected') return `/pieces/${subject}`
  if (kind === 'content.removed' || kind === 'bucket.collected') return null
  return place[thing] ? `/${place[thing]}/${subject}` : thing === 'wallet' || thing === 'node' ? '/node' : null
}
