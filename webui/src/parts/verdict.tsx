// The node's verdict on whether data is safe.
import type { Problem, Verdict } from '../api/generated'
import { absolute } from '../words/time'

const verdicts: Record<Verdict, [name: string, tone: string, meaning: string]> = {
  safe: ['Safe', 'good', 'All required copies are active with independent providers, and none is failing its checks.'],
  'in-progress': ['In progress', 'quiet', 'The first copies are being made.'],
  unprotected: ['Unprotected', 'wait', 'No copies are required, or none exist and nothing is making them.'],
  'at-risk': ['At risk', 'wait', 'Some required copies are missing, failing their checks, about to end, or not confirmed by the chain.'],
  lost: ['Lost', 'loss', 'Neither this node nor any provider has all of the data.'],
}

export const meaningOf = (verdict = '') => verdicts[verdict as Verdict]?.[2] ?? ''

/** Milliseconds since 1970. A date that is not known is 0 or absent. */
export interface VerdictDates { asOf?: number | null; keptUntil?: number | null }

export const datesOf = ({ asOf, keptUntil }: VerdictDates): VerdictDates => ({ asOf, keptUntil })

export function datesText({ asOf, keptUntil }: VerdictDates): string {
  return asOf && keptUntil ? `As of ${absolute(asOf)}, providers keep it until ${absolute(keptUntil)}.` : ''
}

/** Shows nothing without a verdict, as for a folder. Without `dated`, the dates are in the tooltip. */
export function VerdictWord({ of, dated = false }: { of: VerdictDates & { verdict?: string; problem?: Problem; risk?: Problem }; dated?: boolean }) {
  const known = verdicts[of.verdict as Verdict]
  if (!known) return null
  const dates = datesText(of)
  const title = [of.risk?.message || of.problem?.message || known[2], dates].filter(Boolean).join(' ')
  return <><span class={known[1]} title={title}>{known[0]}</span>{dated && dates && <span class="quiet line">{dates}</span>}</>
}
