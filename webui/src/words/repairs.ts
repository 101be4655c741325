// Decides which alerts are resolved, from the events that followed them.
import type { WeirEvent } from '../api/types'
import { alertKinds } from './alerts'

export interface LoggedEvent { key: string; revision: number; time: number; event: WeirEvent }

/** The events that can resolve an alert. `deal.intended` marks the start of a replacement. */
export const repairKinds = [
  'content.active', 'content.removed', 'piece.placed', 'piece.retired', 'deal.intended', 'deal.active',
  'deal.published', 'deal.failed', 'deal.slashed', 'deal.expired', 'deal.checked', 'deal.unhealthy',
  'job.progress', 'job.done', 'job.failed', 'job.cancelled', 'config.removed', 'message.landed',
]

/** Names the object that has to recover for this alert to be resolved. */
export function alertTarget({ kind, subject, owner, fields = {} }: WeirEvent): string {
  if (kind === 'job.failed') return `cid ${owner} ${fields.cid}`
  if (kind === 'deal.failed' || kind === 'deal.slashed' || fields.writtenOff === 'true') return `piece ${fields.piece}`
  return `${kind.split('.')[0]} ${subject}`
}

/** Names the objects whose recovery this event reports. */
export function repairTargets({ kind, subject, owner, fields = {} }: WeirEvent): string[] {
  switch (kind) {
    // Tenants do not receive piece events, so their content stands for its piece.
    case 'content.active': return [`content ${subject}`, ...(owner.startsWith('ffs/') ? [`piece ${fields.piece}`] : [])]
    case 'deal.intended':
    case 'deal.active': return [`piece ${fields.piece}`]
    case 'deal.checked': return fields.healthy === 'true' ? [`deal ${subject}`] : []
    // The alert of a write-off takes the place of the deal's earlier alerts.
    case 'deal.unhealthy': return fields.writtenOff === 'true' ? [`deal ${subject}`] : []
    case 'job.done': return [`job ${subject}`, `cid ${owner} ${fields.cid}`]
    case 'config.removed': return [`cid ${owner} ${subject}`]
    case 'message.landed': return fields.purpose === 'add-escrow' ? [`wallet ${fields.from}`] : []
    default: return repairKinds.includes(kind) ? [`${kind.split('.')[0]} ${subject}`] : []
  }
}

/** Takes the alerts and repair events of one target, oldest first. Returns when each resolved alert was resolved, by its key. */
export function resolutions(target: string, history: LoggedEvent[]): Map<string, number> {
  const resolved = new Map<string, number>()
  const open: LoggedEvent[] = []
  const replacements = new Set<string>()
  for (const entry of history) {
    const { kind, subject } = entry.event
    if (alertKinds.includes(kind) && alertTarget(entry.event) === target) open.push(entry)
    else if (kind === 'deal.intended') open.length > 0 && replacements.add(subject)
    else {
      // One replacement deal makes up for one lost deal. A deal that was already under way makes up for none.
      const repaired = kind === 'deal.active' ? Number(replacements.has(subject)) : open.length
      for (const alert of open.splice(0, repaired)) resolved.set(alert.key, entry.time)
    }
  }
  return resolved
}
