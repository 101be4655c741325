// An alert in words: what happened, what was said of it, where it is looked at.
import type { WeirEvent } from '../api/types'
import { jobSteps, firstSentence } from './ffs'
import type { JobStep } from '../api/ffs'
import { shortCid, subjectRoute, withShort, type Tone } from './names'
import { shortName } from './shown'

/// Named "alerts" by the API.
export const alertKinds = ['wallet.low', 'deal.failed', 'deal.slashed', 'deal.unhealthy', 'deal.unresolved', 'content.degraded', 'content.lost', 'job.failed', 'job.stuck', 'member.silent', 'member.failed', 'member.diverged', 'catalog.problem', 'warm.problem', 'risk.raised']

/** The alerts of one transaction. The loss of a content hides the loss of its last copy, which would promise a repair. */
export function alertsAmong(events: WeirEvent[]): WeirEvent[] {
  const lostContents = new Set(events.filter((e) => e.kind === 'content.lost').map((e) => e.subject))
  return events.filter((e) => alertKinds.includes(e.kind) && !(e.kind === 'content.degraded' && lostContents.has(e.subject)))
}

export interface AlertWords { what: string; said: string; tone: Tone }

const lost: Tone = 'loss'

/// `name`: what its subject is called, where the event does not say it.
export function alertWords({ kind, subject, owner, fields = {} }: WeirEvent, name = ''): AlertWords {
  const said = withShort(firstSentence(fields.message || '')[0])
  const job = fields.cid ? `Job for ${shortCid(fields.cid)}` : 'Job'
  const deal = fields.provider ? `Deal with ${withShort(fields.provider)}` : 'Deal'
  const content = shortName(fields.name || name) || 'A content'
  switch (kind) {
    case 'wallet.low': return { what: `Low balance on ${shortCid(subject)}`, said, tone: 'wait' }
    case 'deal.failed': return { what: `${deal} failed`, said, tone: lost }
    case 'deal.slashed': return { what: `${deal} was slashed`, said, tone: lost }
    case 'content.degraded': return { what: `${content} has too few copies`, said: said || (owner?.startsWith('ffs/') ? 'Lost copies are replaced if the storage config enables repair.' : 'Weir makes the missing copies automatically.'), tone: lost }
    case 'deal.unhealthy': return fields.writtenOff === 'true' ? { what: `${deal} was written off`, said, tone: lost } : { what: `${deal} is unhealthy`, said, tone: 'wait' }
    case 'deal.unresolved': return { what: `${deal} has an unknown fate`, said, tone: 'wait' }
    case 'content.lost': return { what: `${content} is lost`, said: 'Neither this node nor a provider has a copy.', tone: lost }
    case 'job.stuck': return { what: `${job} has made no progress for a day`, said: fields.step ? `Current step: ${jobSteps[fields.step as JobStep] ?? fields.step}` : said, tone: 'wait' }
    case 'member.silent': return { what: `Member ${fields.name} does not respond`, said: 'It gets no new data.', tone: 'wait' }
    case 'member.failed': return { what: `Member ${fields.name} has failed`, said: 'Its copies are made again on other members.', tone: lost }
    case 'member.diverged': return { what: `The records of member ${fields.name} differ`, said: 'It accepts no writes until it has copied them again.', tone: 'wait' }
    case 'catalog.problem': return { what: 'The catalog is not being stored', said, tone: 'wait' }
    case 'warm.problem': return { what: 'Warm storage needs attention', said, tone: 'wait' }
    case 'risk.raised': return { what: 'Data is at risk', said, tone: 'wait' }
    default: return { what: `${job} failed`, said, tone: 'wait' }
  }
}

/// The same of many at once; '' for what is told one by one.
export function manyAlerts(kind: string, n: number, provider = ''): string {
  switch (kind) {
    case 'deal.failed': return `${n} deals with ${provider} failed`
    case 'deal.slashed': return `${n} deals with ${provider} were slashed`
    case 'content.degraded': return `${n} contents have too few copies`
    case 'deal.unhealthy': return `${n} deals with ${provider} are unhealthy`
    case 'deal.unresolved': return `${n} deals with ${provider} have an unknown fate`
    case 'content.lost': return `${n} contents are lost`
    case 'job.failed': return `${n} jobs failed`
    case 'risk.raised': return `${n} pieces are at risk`
    default: return ''
  }
}

/// Where all of them are.
export function manyRoute({ kind, owner, fields = {} }: WeirEvent): string {
  if (kind === 'risk.raised') return '/'
  if (kind === 'content.lost') return '/files?state=degraded'
  if (kind === 'deal.unhealthy') return `/deals?state=active&provider=${fields.provider}`
  if (kind === 'deal.unresolved') return `/deals?state=proposed&provider=${fields.provider}`
  const [thing, state] = kind.split('.')
  if (thing === 'job') return `/${owner}/jobs?state=${state}`
  return `/${thing === 'deal' ? 'deals' : 'files'}?state=${state}`
}

/// `of`: seen from the page of that instance, whose addresses have a page of their own.
export function alertRoute(e: WeirEvent, of = ''): string {
  if (e.kind === 'wallet.low') return of ? `/ffs/${of}/wallets` : '/node'
  if (e.kind === 'catalog.problem' || e.kind === 'warm.problem' || e.kind === 'risk.raised') return '/'
  if (e.kind.startsWith('member.')) return '/cluster'
  return subjectRoute(e.kind, e.subject, e.owner) ?? '/events'
}
