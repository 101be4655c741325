// What the data costs, and how long providers keep it if the node does nothing more.
import type { Summary } from '../api/types'
import { useResource } from '../live/resource'
import { Facts, When } from '../parts/text'
import { fil, usdfc } from '../words/amounts'

/** The node reads the deals of every piece for a response. */
const paceMs = 10_000

export function Cost({ s }: { s: Summary }) {
  const { value, error } = useResource<{ cost: string; rent: string }>('/cost', ['deal', 'content'], {}, paceMs)
  const amounts = value && [value.cost !== '0' && `${fil(value.cost)} for the current deals`, value.rent !== '0' && `${usdfc(value.rent)} a month in rent`]
  return (
    <section aria-label="Cost and term">
      <h2>Cost and term</h2>
      <Facts rows={[
        ['Cost', amounts ? amounts.filter(Boolean).join(', and ') || 'Nothing' : error ? 'Unknown' : '…'],
        ['Kept until', s.keptUntil > 0 ? <><When ms={s.keptUntil} /> <span class="quiet">if nothing is renewed</span></> : 'No date yet'],
      ]} />
    </section>
  )
}
