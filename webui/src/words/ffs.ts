// What an instance wants of a CID against what is: in words, and where the two
// differ. Plain logic, so that it can be tested without a page.
import type { CidConfig, CidEntry, CidShown, FfsDeal, JobCause, JobState, JobStep } from '../api/ffs'
import type { DealBrief } from '../api/types'
import { countsAsCopy } from '../drawings/marks'
import { bytes, fil, plural } from './amounts'
import { shortCid } from './names'
import { exactSpan } from './time'

export const jobStates: Record<JobState, string> = {
  queued: 'Queued',
  in_progress: 'Running',
  failed: 'Failed',
  cancelled: 'Cancelled',
  done: 'Done',
}

export const jobCauses: Record<JobCause, string> = {
  push: 'Push',
  replace: 'Replace',
  import: 'Import',
  renew: 'Renewal',
  repair: 'Repair',
  move: 'Move',
}

export const jobSteps: Record<JobStep, string> = {
  waiting: 'Starting',
  hot: 'Updating hot storage',
  unfreeze: 'Retrieving from a provider',
  cold: 'Making deals',
  finish: 'Finalizing',
}

export const layers: Record<string, string> = {
  store: 'Local block store',
  ipfs: 'Kubo node',
  cluster: 'IPFS Cluster',
  'cluster-s3': 'IPFS Cluster with S3',
}

export type Standing = 'running' | 'queued' | 'wanted' | 'stored' | 'behind' | 'short' | 'lost'

/// How a CID stands, in one word.
export function standing(e: CidEntry): Standing {
  if (e.running) return 'running'
  if (e.queued) return 'queued'
  if (e.latest === e.infoJob && e.pushed > e.infoTime) return 'stored'
  if (e.latest === e.infoJob && e.config.cold.enabled && e.deals && activeOf(e.deals) === 0 && hadOne(e)) return 'lost'
  const off = e.config.hot.enabled !== e.hot.enabled || e.config.cold.enabled !== e.cold.enabled
  if (off || e.latest !== e.infoJob) return 'behind'
  return e.config.cold.enabled && e.deals && activeOf(e.deals) < e.config.cold.repFactor ? 'short' : 'wanted'
}

/// A deal that counted: one that was refused, or never began, is no loss.
function hadOne(e: CidEntry): boolean {
  return e.cold.enabled || !!e.deals?.some((d) => d.state === 'slashed' || d.state === 'expired')
}

export function activeOf(deals: DealBrief[]): number {
  return deals.filter((d) => d.state === 'active' && countsAsCopy(d)).length
}

export const standings: Record<Standing, string> = {
  running: 'Job running',
  queued: 'Job queued',
  wanted: 'In sync',
  stored: 'Config not applied',
  behind: 'Last job unsuccessful',
  short: 'Under-replicated',
  lost: 'No active deals',
}

export interface Side {
  name: string
  wanted: string
  /// Empty when it is not a state: it counts when something is done.
  is: string
  /// An epoch that belongs to `is`; -1 when there is none.
  epoch?: number
  differs?: boolean
  /// What it counts for, where `is` is empty.
  later?: string
}

function hotSides(e: CidShown): Side[] {
  const { hot } = e.config
  const rows: Side[] = [
    {
      name: 'Hot copy',
      wanted: hot.enabled ? 'Enabled' : 'Disabled',
      is: e.hot.enabled ? `${layers[e.hot.layer] ?? e.hot.layer} (${bytes(e.hot.size)})` : 'Not stored',
      differs: hot.enabled !== e.hot.enabled,
    },
  ]
  if (!hot.enabled) return rows
  const price = hot.unfreezeMaxPrice === '0' ? 'Allowed if free' : `Allowed up to ${fil(hot.unfreezeMaxPrice)}`
  return [
    ...rows,
    { name: 'Unfreeze', wanted: hot.allowUnfreeze ? price : 'Not allowed', is: '', later: 'Applies to the next job' },
    { name: 'Fetch timeout', wanted: exactSpan(hot.addTimeout), is: '', later: 'Applies to the next job' },
  ]
}

/// attoFIL for a GiB and an epoch.
export function pricePerGiB(d: { pricePerEpoch: string; paddedSize: number }): bigint {
  return d.paddedSize > 0 ? (BigInt(d.pricePerEpoch || '0') * 2n ** 30n) / BigInt(d.paddedSize) : 0n
}

function copies(e: CidShown, active: FfsDeal[], onTheWay: number): Side {
  const n = e.config.cold.repFactor
  return {
    name: 'Deals',
    wanted: `${plural(n, 'active deal')}${n > 1 ? ' with different providers' : ''}`,
    is: `${active.length} active${onTheWay ? `, ${onTheWay} in progress` : ''}`,
    differs: active.length < n,
  }
}

function providers(e: CidShown, held: FfsDeal[]): Side {
  const { trustedMiners, excludedMiners } = e.config.cold
  const wishes = [trustedMiners.length ? `Prefer ${trustedMiners.join(', ')}` : '', excludedMiners.length ? `Exclude ${excludedMiners.join(', ')}` : '']
  return {
    name: 'Providers',
    wanted: wishes.filter(Boolean).join('; ') || 'Any eligible',
    is: held.map((d) => d.provider).join(', ') || 'None',
    differs: held.some((d) => excludedMiners.includes(d.provider)),
  }
}

function price(e: CidShown, held: FfsDeal[]): Side {
  const most = BigInt(e.config.cold.maxPrice || '0')
  const paid = held.map(pricePerGiB).reduce((a, b) => (a > b ? a : b), 0n)
  return {
    name: 'Price per GiB per epoch',
    wanted: most > 0n ? `Up to ${fil(String(most))}` : 'Node limit',
    is: held.length ? `${held.length > 1 ? 'Up to ' : ''}${fil(String(paid))}` : '',
    differs: most > 0n && paid > most,
  }
}

function terms(e: CidShown, held: FfsDeal[], epochSeconds: number): Side[] {
  const { cold } = e.config
  const span = (epochs: number) => exactSpan(epochs * epochSeconds)
  const shortest = Math.min(...held.map((d) => d.end - d.start))
  const verified = held.filter((d) => d.verified).length
  return [
    { name: 'Duration', wanted: `At least ${span(cold.dealMinDuration)}`, is: held.length ? span(shortest) : '', differs: held.length > 0 && shortest < cold.dealMinDuration },
    price(e, held),
    { name: 'Wallet', wanted: cold.address ? shortCid(cold.address, 12) : 'Default address', is: [...new Set(held.map((d) => shortCid(d.client, 12)))].join(', ') },
    { name: 'DataCap', wanted: cold.verifiedDeal ? 'Verified deals' : 'Not used', is: verified ? plural(verified, 'verified deal') : held.length ? 'Not used' : '', differs: cold.verifiedDeal && verified < held.length },
  ]
}

function onlyWanted({ cold }: CidConfig, epochSeconds: number): Side[] {
  const span = (epochs: number) => exactSpan(epochs * epochSeconds)
  return [
    { name: 'Countries', wanted: cold.countryCodes.join(', ') || 'Any', is: '' },
    { name: 'Unsealed copy', wanted: cold.fastRetrieval ? 'Requested' : 'Not requested', is: '' },
    { name: 'Start offset', wanted: span(cold.dealStartOffset), is: '' },
    { name: 'Piece', wanted: cold.sharePiece ? 'Shared' : 'Dedicated', is: '' },
  ]
}

/// What is wanted of a CID and what is, side by side.
export function sides(e: CidShown, epochSeconds: number): Side[] {
  const { cold } = e.config
  const held = e.proposals.filter(countsAsCopy)
  const active = held.filter((d) => d.state === 'active')
  const kept: Side = {
    name: 'Cold storage',
    wanted: cold.enabled ? 'Enabled' : 'Disabled',
    is: e.cold.enabled ? `Stored (${bytes(e.cold.pieceSize)} padded)` : active.length ? 'Released, deals run until they expire' : 'Not stored',
    differs: cold.enabled !== e.cold.enabled,
  }
  const renewal: Side = { name: 'Renewal', wanted: cold.renew ? `${exactSpan(cold.renewThreshold * epochSeconds)} before expiry` : 'Disabled', is: '', epoch: e.renewAt }
  const repair: Side = { name: 'Repair', wanted: e.config.repairable ? 'Automatic' : 'Disabled', is: '', epoch: e.repairAt }
  const rest = cold.enabled ? [copies(e, active, held.length - active.length), providers(e, held), ...terms(e, held, epochSeconds), renewal, ...onlyWanted(e.config, epochSeconds)] : []
  return [...hotSides(e), kept, ...rest, repair]
}

/// What an error says first; the rest names every provider with its reason.
export function firstSentence(message: string): [first: string, rest: string] {
  const end = message.search(/\.\s/)
  return end < 0 ? [message, ''] : [message.slice(0, end + 1), message.slice(end + 2).trim()]
}

/// The field of a config that an error speaks of; '' when it is about none of them.
export function fieldOf(message: string): string {
  return /^((?:hot|cold)\.\w+|repairable)\b/.exec(message)?.[1] ?? ''
}
