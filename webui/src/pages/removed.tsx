// What is left of a content that was deleted: its record, and the deals that
// nobody can take back.
import type { Content, DealBrief } from '../api/types'
import { EpochTime, When } from '../parts/text'
import { removalTexts } from '../words/copies'

const onChain = ['published', 'activated', 'active']

function runningDeals(c: Content): DealBrief[] {
  return (c.deals ?? []).filter((d) => onChain.includes(d.state))
}

export function RemovedLine({ c }: { c: Content }) {
  const deals = runningDeals(c)
  const time = c.life.find((m) => m.state === 'removed')?.time ?? 0
  const last = Math.max(-1, ...deals.map((d) => d.copy?.end ?? -1))
  return (
    <p class="row staged over">
      <span>
        <b>This content was deleted.</b>{' '}
        {deals.length === 0 ? 'No provider has a copy.' : removalTexts(deals).join(' ')}
        {time > 0 && <span class="line">Deleted: <When ms={time} /></span>}
        {last >= 0 && <span class="line">Last deal ends: <EpochTime epoch={last} /></span>}
      </span>
    </p>
  )
}
