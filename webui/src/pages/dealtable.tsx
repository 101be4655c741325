import type { Deal, DealBrief } from '../api/types'
import { markOfState, OneMark } from '../drawings/six'
import { DealHealth } from '../parts/dealhealth'
import { OwnerOf, withOwner } from '../parts/owner'
import { ProviderLink } from '../parts/providerlink'
import { Bytes, Cid, EpochTime } from '../parts/text'
import { hasProblem } from '../parts/trouble'
import { link } from '../routes'
import { dealStates } from '../words/names'

export function DealState({ deal }: { deal: DealBrief }) {
  return (
    <span class={`deal-state ${deal.state}`}>
      <OneMark mark={markOfState(deal.state)} /> {dealStates[deal.state] ?? deal.state}
    </span>
  )
}

export function dealNumber(deal: DealBrief): string {
  return deal.kind === 'warm' ? 'Warm' : deal.id > 0 ? String(deal.id) : '—'
}

const over = new Set(['rejected', 'failed', 'slashed'])

/// Or was ended early.
export function cameToNothing(deal: DealBrief): boolean {
  return over.has(deal.state)
}

export function Price({ deal }: { deal: DealBrief }) {
  return <span title={deal.copy?.priceText}>{deal.copy?.priceText}</span>
}

export function End({ deal }: { deal: DealBrief }) {
  return <EpochTime epoch={deal.copy?.end ?? -1} bare />
}

/** The error of a deal that has one, and its health otherwise. */
export function Health({ deal }: { deal: DealBrief & Partial<Deal> }) {
  if (hasProblem(deal.problem) && !deal.fateUnknown) return <span class="wait" title={deal.problem.message}>{deal.problem.message}</span>
  return <DealHealth deal={deal} />
}

export const dealColumns = withOwner<Deal>([
  { key: 'state', head: 'Status', width: 'minmax(140px, 1fr)', cell: (d) => <a class="plain" href={link('deals', d.uuid)}><DealState deal={d} /></a>, narrow: 'main' },
  { key: 'provider', head: 'Provider', width: 'minmax(124px, 0.7fr)', cell: (d) => <ProviderLink id={d.provider} />, narrow: 'side' },
  { key: 'id', head: 'Deal ID', width: '80px', right: true, cell: (d) => <>{d.kind !== 'warm' && <span class="n-in">Deal </span>}{dealNumber(d)}</>, narrow: 'sub' },
  { key: 'health', head: 'Health', width: 'minmax(110px, 1.5fr)', cell: (d) => <Health deal={d} />, narrow: 'end' },
  { key: 'piece', head: 'Piece', width: 'minmax(124px, 0.7fr)', cell: (d) => <Cid cid={d.piece} href={link('pieces', d.piece)} /> },
  { key: 'size', wide: true, head: 'Size', width: '76px', right: true, cell: (d) => <Bytes n={d.copy?.size ?? 0} /> },
  { key: 'price', wide: true, head: 'Price', width: 'minmax(124px, 1fr)', right: true, cell: (d) => <Price deal={d} /> },
  { key: 'ends', head: 'Ends', width: '212px', cell: (d) => <End deal={d} /> },
], (d) => <OwnerOf thing="content" id={d.content} />)

/// The deals of one piece or content, few enough for a plain table.
export function DealRows({ deals }: { deals: (DealBrief & Partial<Deal>)[] }) {
  const order = ['active', 'activated', 'published', 'proposed', 'intended', 'expired', 'slashed', 'failed', 'rejected']
  const sorted = [...deals].sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state) || a.provider.localeCompare(b.provider))
  const dates = sorted.some((d) => (d.copy?.end ?? -1) >= 0)
  const proofs = sorted.some((d) => d.kind === 'warm')
  return (
    <table class="small">
      <thead>
        <tr>
          <th>Status</th>
          <th>Provider</th>
          <th class="right">Deal ID</th>
          <th>Health</th>
          {dates && <th class="n-out">Ends</th>}
          {proofs && <th class="n-out">Last proof</th>}
        </tr>
      </thead>
      <tbody>
        {sorted.map((d) => (
          <tr key={d.uuid}>
            <td><a class="plain" href={link('deals', d.uuid)}><DealState deal={d} /></a></td>
            <td><ProviderLink id={d.provider} /></td>
            <td class="right">{dealNumber(d)}</td>
            <td><DealHealth deal={d} /></td>
            {dates && <td class="n-out"><End deal={d} /></td>}
            {proofs && <td class="n-out"><EpochTime epoch={d.warm?.provenAt ?? -1} bare /></td>}
          </tr>
        ))}
      </tbody>
    </table>
  )
}
