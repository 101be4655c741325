import type { Deal, DealBrief } from '../api/types'
import { markOfState, OneMark } from '../drawings/six'
import { DealHealth } from '../parts/dealhealth'
import { OwnerOf, withOwner } from '../parts/owner'
import { ProviderLink } from '../parts/providerlink'
import { Bytes, Cid, EpochTime } from '../parts/text'
import { hasProblem } from '../parts/trouble'
import { link } from '../routes'
import { fil, usdfc } from '../words/amounts'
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

/// An epoch of its term; what came to nothing has none to come.
export function termOf(deal: DealBrief, epoch: number | undefined): number {
  return cameToNothing(deal) ? -1 : (epoch ?? -1)
}

/// Over the whole of its term, in attoFIL; of one epoch it is too little to compare.
export function priceOf(d: Deal): string {
  return String(BigInt(d.pricePerEpoch || '0') * BigInt(Math.max(0, d.end - d.start)))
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
  { key: 'size', wide: true, head: 'Size', width: '76px', right: true, cell: (d) => <Bytes n={d.paddedSize} /> },
  { key: 'price', wide: true, head: 'Total price', width: '124px', right: true, cell: (d) => d.kind === 'warm' ? <span title={`${usdfc(d.warm.rent)} a month`}>Rented</span> : <span title={`${fil(d.pricePerEpoch)} per epoch`}>{fil(priceOf(d))}</span> },
  { key: 'ends', head: 'Ends', width: '212px', cell: (d) => <EpochTime epoch={termOf(d, d.end)} bare /> },
], (d) => <OwnerOf thing="content" id={d.content} />)

/// The deals of one piece or content, few enough for a plain table.
export function DealRows({ deals }: { deals: (DealBrief & Partial<Deal>)[] }) {
  const order = ['active', 'activated', 'published', 'proposed', 'intended', 'expired', 'slashed', 'failed', 'rejected']
  const sorted = [...deals].sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state) || a.provider.localeCompare(b.provider))
  const dates = sorted.some((d) => d.kind !== 'warm' && d.end !== undefined)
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
            {dates && <td class="n-out"><EpochTime epoch={termOf(d, d.end)} bare /></td>}
            {proofs && <td class="n-out"><EpochTime epoch={d.warm?.provenAt ?? -1} bare /></td>}
          </tr>
        ))}
      </tbody>
    </table>
  )
}
