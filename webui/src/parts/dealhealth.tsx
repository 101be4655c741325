// What is known about a deal beyond its state: retrieval checks, sector faults and unknown fate.
import type { DealBrief } from '../api/types'
import { hasProblem } from './trouble'

export interface Finding { label: string; detail: string; tone: 'good' | 'wait' | 'loss' | 'quiet' }

/** The result of the last retrieval check. */
export function checkOf(d: DealBrief): Finding {
  if ((d.checkedAt ?? -1) < 0) return { label: 'Not checked', detail: 'No retrieval check has run yet.', tone: 'quiet' }
  if (hasProblem(d.checkProblem)) return { label: 'Check failed', detail: d.checkProblem.message, tone: 'wait' }
  return { label: 'Check passed', detail: 'The provider returned verified data in the last retrieval check.', tone: 'good' }
}

/** Everything that is wrong with a deal that has not ended, most serious first. */
export function warningsOf(d: DealBrief): Finding[] {
  if (['rejected', 'failed', 'slashed', 'expired'].includes(d.state)) return []
  const all: (Finding | false)[] = [
    !!d.writtenOff && { label: 'Written off', detail: 'The deal is still on chain but no longer counts as a copy.', tone: 'loss' },
    !!d.fateUnknown && { label: 'Fate unknown', detail: 'The outcome of this deal could not be read from the chain. It is not replaced until that is settled.', tone: 'wait' },
    !!d.warm?.unpaid && { label: 'Rent unpaid', detail: 'The funds of warm storage have run out, and the provider may delete this copy.', tone: 'wait' },
    d.kind === 'warm' && (d.faultySince ?? -1) >= 0 && { label: 'Proof missing', detail: 'The provider has not proven this copy in the last period.', tone: 'wait' },
    d.kind !== 'warm' && (d.faultySince ?? -1) >= 0 && { label: 'Sector faulty', detail: 'The chain reports the sector that holds this deal as faulty.', tone: 'wait' },
    hasProblem(d.checkProblem) && checkOf(d),
    !!d.sameOperatorAs && { label: 'Same operator', detail: `This provider has the same operator as ${d.sameOperatorAs}. Only one copy per operator counts.`, tone: 'wait' },
  ]
  return all.filter((finding) => finding !== false)
}

export function DealHealth({ deal }: { deal: DealBrief }) {
  const warnings = warningsOf(deal)
  const findings = warnings.length === 0 && deal.state === 'active' ? [checkOf(deal)] : warnings
  if (findings.length === 0) return <span class="quiet">—</span>
  return <span class={findings[0].tone} title={findings.map((f) => f.detail).join('\n')}>{findings.map((f) => f.label).join(', ')}</span>
}
