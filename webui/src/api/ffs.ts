// The types and paths of /api/v1/ffs.
import type * as api from './generated'
import type { Extended, WithBriefs } from './types'

export type {
  CidConfig, ColdConfig, ErrCause, HotConfig, Job, JobCause, JobState, JobStep, LogLine, Quota, Retrieval, Scheduler, Scope, Usage,
} from './generated'

export type CidEntry = WithBriefs<api.CidWithDeals>
export type CidShown = api.CidWithProposals
export type FfsDeal = Extended<api.Deal, api.DealRecord>
export type FfsSelection = api.Selection
export type FfsWallet = api.InstanceWallet
export type Instance = Extended<api.InstanceWithUsage, api.InstanceWithJobs>
export type NewInstance = api.MadeInstance
export type Token = Extended<api.InstanceToken, api.MadeInstanceToken>
export type Webhook = Extended<Omit<api.Webhook, 'state'>, api.MadeWebhook>

export const allScopes: api.Scope[] = ['read', 'store', 'wallet', 'admin']

/// A path below an instance: at('ID', 'cids', CID).
export function at(instance: string, ...parts: string[]): string {
  return ['/ffs/instances', instance, ...parts].map((p, i) => (i ? encodeURIComponent(p) : p)).join('/')
}

export function isFinal(state: api.JobState): boolean {
  return state === 'done' || state === 'failed' || state === 'cancelled'
}
