// A deal: each state with its time, the provider's own words, the chain
// message, the raw record folded away.
import type { ComponentChildren } from 'preact'
import type { Deal, Moment } from '../api/types'
import { markOfState, OneMark } from '../drawings/six'
import { useRecord } from '../live/record'
import { Answer, Crumbs } from '../parts/answer'
import { checkOf, warningsOf } from '../parts/dealhealth'
import { History } from '../parts/history'
import { ProviderLink } from '../parts/providerlink'
import { Bytes, Cid, Command, EpochTime, Facts, openEnd, When } from '../parts/text'
import { hasProblem, ProblemLine, Trouble, Waiting } from '../parts/trouble'
import { link } from '../routes'
import { count, fil } from '../words/amounts'
import { dealStates, shortId, withShort } from '../words/names'
import { weir } from '../words/shell'
import { duration } from '../words/time'
import { cameToNothing } from './dealtable'

const line = ['intended', 'proposed', 'published', 'activated', 'active'] as const

function Way({ deal }: { deal: Deal }) {
  const times = new Map<string, Moment>(deal.life.map((m) => [m.state, m]))
  const reached = line.indexOf(deal.state as (typeof line)[number])
  // What has ended comes to no other state any more.
  const states = reached < 0 ? [...line.filter((state) => times.has(state)), deal.state] : line
  let before = 0
  return (
    <ol class="way" aria-label="Deal status history">
      {states.map((state, i) => {
        const moment = times.get(state)
        const took = moment && before ? (moment.time - before) / 1000 : 0
        if (moment) before = moment.time
        const past = !!moment || (reached >= 0 && i <= reached) || state === deal.state
        return (
          <li key={state} class={`${past ? 'past' : 'later'} ${state === deal.state ? 'current' : ''}`}>
            <OneMark mark={markOfState(state)} size={18} />
            <b>{dealStates[state as Deal['state']]}</b>
            {moment ? <When ms={moment.time} /> : <span class="quiet">{past ? '' : 'Not reached'}</span>}
            <span class="quiet">{[took >= 1 && `+${duration(took)}`, moment && moment.at >= 0 && `epoch ${count(moment.at)}`].filter(Boolean).join(' · ')}</span>
          </li>
        )
      })}
    </ol>
  )
}

function WarmFacts({ d }: { d: Deal }) {
  return (
    <Facts
      rows={[
        ['Provider', <ProviderLink id={d.provider} />],
        ['Kind', 'Warm storage'],
        ['Piece', <Cid cid={d.piece} href={link('pieces', d.piece)} head={16} />],
        ['Size', <Bytes n={d.copy?.size ?? 0} />],
        ['Last proof', <EpochTime epoch={d.warm.provenAt} />],
        ['Ends', d.end >= openEnd && d.state === 'active' ? 'Not while the rent is paid' : <EpochTime epoch={d.end} />],
        ['Rent', `${d.copy?.priceText}, plus the provider's base rent`],
        ['On chain', d.warm.dataSet > 0 ? `Set ${d.warm.dataSet}, piece ${d.warm.pieceId}` : 'Not yet'],
      ]}
    />
  )
}

function DealFacts({ d }: { d: Deal }) {
  if (d.kind === 'warm') return <WarmFacts d={d} />
  return (
    <Facts
      rows={[
        ['Provider', <ProviderLink id={d.provider} />],
        ['Deal ID', d.id > 0 ? count(d.id) : cameToNothing(d) ? 'None' : 'Assigned when published'],
        ['Piece', <Cid cid={d.piece} href={link('pieces', d.piece)} head={16} />],
        ['Size', <Bytes n={d.paddedSize} />],
        ['Starts', <EpochTime epoch={d.start} />],
        ['Ends', <EpochTime epoch={d.end} />],
        ['Price per epoch', fil(d.pricePerEpoch)],
        ['Price', d.copy?.priceText],
        ['Provider collateral', fil(d.providerCollateral)],
        ['Verified', d.verified ? 'Yes' : 'No'],
        ['Sector', d.sectorStart >= 0 ? count(d.sector) : cameToNothing(d) ? 'None' : 'Not sealed yet'],
        ['Sector start', <EpochTime epoch={d.sectorStart} />],
        ['Publish message', <Cid cid={d.publishMessage} head={12} />],
        ['Proposal', <Cid cid={d.proposal} head={12} />],
        ['Client', <Cid cid={d.client} head={12} />],
        ['Proposal attempts', count(Math.max(d.attempts, cameToNothing(d) ? 1 : 0))],
        ...(d.replaces ? ([['Replaces', <a href={link('deals', d.replaces)}>{shortId(d.replaces)}</a>]] as [string, ComponentChildren][]) : []),
      ]}
    />
  )
}

function HealthSection({ d }: { d: Deal }) {
  const warnings = warningsOf(d)
  if (d.state !== 'active' && warnings.length === 0) return null
  const rows: [string, ComponentChildren][] = [['Retrieval', <span class={checkOf(d).tone}>{checkOf(d).label}</span>], ['Last checked', <EpochTime epoch={d.checkedAt ?? -1} />]]
  if ((d.faultySince ?? -1) >= 0) rows.push(['Faulty since', <EpochTime epoch={d.faultySince!} />])
  return (
    <section aria-label="Health">
      <h2>Health</h2>
      {warnings.map((w) => <p key={w.label} class="words"><b>{w.label}.</b> {w.detail}</p>)}
      <ProblemLine problem={d.alert} />
      <Facts rows={rows} />
    </section>
  )
}

function meaning({ state, kind }: Deal): string {
  if (state === 'active' && kind === 'warm') return 'The provider has proven that it has the piece, and proves it again in every period.'
  if (state === 'active') return 'The deal is active and final on chain.'
  if (state === 'rejected') return 'The provider rejected the proposal. If the copy is still needed, Weir selects another provider.'
  if (state === 'slashed' || state === 'failed' || state === 'expired') return 'This deal no longer counts as a copy. If the copy is still needed, Weir selects another provider.'
  if (kind === 'warm') return 'It counts as a copy once a proof has covered it.'
  return 'The deal counts as a copy once it is active and final on chain.'
}

export function DealPage({ uuid }: { uuid: string }) {
  const { value: d, error, reload } = useRecord<Deal>({ path: `/deals/${uuid}`, concerns: (c) => c.table === 'deals' && c.key === uuid })
  if (!d) return error ? <Trouble error={error} command="weir deal ls" retry={reload} /> : <Waiting />
  return (
    <article>
      <Crumbs trail={[['Deals', link('deals')]]} here={d.id > 0 ? String(d.id) : shortId(d.uuid)} />
      <Answer
        big={dealStates[d.state]}
        sentence={`${d.kind === 'warm' ? 'warm copy' : 'deal'} with ${withShort(d.provider)}`}
        more={meaning(d)}
      />
      {hasProblem(d.problem) && (
        <blockquote class="words">
          <p>“{d.problem.message}”</p>
          <footer class="quiet">{d.state === 'rejected' ? `Response from ${withShort(d.provider)}` : d.problem.code}</footer>
        </blockquote>
      )}
      <div class="halves">
        <div>
          <HealthSection d={d} />
          <section aria-label="History"><h2>History</h2><Way deal={d} /></section>
          <History subject={uuid} />
        </div>
        <div>
          <section aria-label="Details">
            <h2>Terms</h2>
            <DealFacts d={d} />
            <p><Command line={weir('deal show', [d.uuid])} /></p>
            <details><summary>Raw record</summary><pre tabIndex={0}>{JSON.stringify(d, null, 2)}</pre></details>
          </section>
        </div>
      </div>
    </article>
  )
}
