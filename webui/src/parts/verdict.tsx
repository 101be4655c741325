// The node's verdict on whether data is safe.
import type { Problem, Verdict } from '../api/generated'

const verdicts: Record<Verdict, [name: string, tone: string, meaning: string]> = {
  safe: ['Safe', 'good', 'All required copies are active with independent providers, and none is failing its checks.'],
  'in-progress': ['In progress', 'quiet', 'The first copies are being made.'],
  unprotected: ['Unprotected', 'wait', 'No copies are required, or none exist and nothing is making them.'],
  'at-risk': ['At risk', 'wait', 'Some required copies are missing or failing their checks.'],
  lost: ['Lost', 'loss', 'Neither this node nor any provider has all of the data.'],
}

export const meaningOf = (verdict = '') => verdicts[verdict as Verdict]?.[2] ?? ''

/** Shows nothing without a verdict, as for a folder or a record from the event stream. */
export function VerdictWord({ of }: { of: { verdict?: string; problem?: Problem } }) {
  const known = verdicts[of.verdict as Verdict]
  return known ? <span class={known[1]} title={of.problem?.message || known[2]}>{known[0]}</span> : null
}
