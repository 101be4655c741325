// The replication of a data set: its rule, the providers that match it, and a grid of CARs by providers.
import { useState } from 'preact/hooks'
import type { DatasetDetails, Deal, ProviderLookup, ReplicatedCar, Replication } from '../../api/generated'
import { send, wordsOf } from '../../api/http'
import { markOfState, OneMark } from '../../drawings/six'
import { ProviderLink } from '../../parts/providerlink'
import { useSubmit } from '../../parts/submit'
import { Cid } from '../../parts/text'
import { ProblemLine, Waiting } from '../../parts/trouble'
import { link } from '../../routes'
import { count, plural } from '../../words/amounts'
import { useAfterEvents, useSettled, type Paged } from './live'

const rowsPerPage = 50
const shownProviders = 10
const ended = ['rejected', 'failed', 'slashed', 'expired']

function Matches({ criteria, storage }: { criteria: string; storage?: string }) {
  const { value, error } = useAfterEvents<ProviderLookup>('/provider-metrics', ['provider.', 'metrics.'], { criteria, storage, limit: shownProviders })
  if (error) return <p class="problem" role="alert">{error.message}</p>
  if (!value) return null
  const names = [...new Set(['success_rate', storage === 'warm' ? 'max_piece_size' : 'price', ...value.names])].filter((name) => name !== 'provider')
  return (
    <details open={criteria !== ''}>
      <summary>{value.total === 1 ? '1 provider matches' : `${count(value.total)} providers match`}{storage === 'warm' && ' in warm storage'}</summary>
      <table class="small" aria-label="Matching providers">
        <thead><tr><th>Provider</th>{names.map((name) => <th key={name} class="right">{name}</th>)}</tr></thead>
        <tbody>
          {value.providers.map(({ id, metrics }) => (
            <tr key={id}>
              <td><ProviderLink id={id} /></td>
              {names.map((name) => <td key={name} class="right">{String((metrics as Record<string, unknown>)[name] ?? '–')}</td>)}
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  )
}

function Rule({ set, current }: { set: DatasetDetails; current?: Replication }) {
  const [criteria, setCriteria] = useState(current?.criteria ?? '')
  const [replicas, setReplicas] = useState(String(current?.minReplicas ?? (set.storage === 'warm' ? 2 : 3)))
  const [error, setError] = useState('')
  const settled = useSettled(criteria)
  const save = (body: object) =>
    (current ? send('PATCH', `/replications/${current.id}`, body) : send('POST', '/replications', { ...body, datasetId: set.id }))
      .then(() => setError(''), (problem) => setError(wordsOf(problem)))
  const { busy, submit } = useSubmit(() => save({ criteria, minReplicas: Number(replicas) }))
  const unchanged = current?.criteria === criteria && current.minReplicas === Number(replicas)
  const stopped = current?.state === 'paused' || current?.state === 'failed'
  return (
    <form class="rule" onSubmit={submit}>
      <div class="fields">
        <label>Replicas <input type="number" required min={1} max={100} value={replicas} onInput={(e) => setReplicas(e.currentTarget.value)} /></label>
        <label class="criteria">
          Criteria <input type="text" value={criteria} placeholder="success_rate > 0.5" spellcheck={false} autocomplete="off"
            disabled={current?.auction} onInput={(e) => setCriteria(e.currentTarget.value)} />
        </label>
        <button type="submit" class="primary" disabled={busy || unchanged}>{current ? 'Save' : 'Replicate'}</button>
        {current && <button type="button" onClick={() => save({ state: stopped ? 'active' : 'paused' })}>{stopped ? 'Resume deals' : 'Pause deals'}</button>}
      </div>
      {error && <p class="problem" role="alert">{error}</p>}
      {!current?.auction && <Matches criteria={settled} storage={set.storage} />}
    </form>
  )
}

/** A live deal if there is one, otherwise the latest. */
function dealWith(provider: string, deals: Deal[]): Deal | undefined {
  const own = deals.filter((d) => d.provider === provider)
  return own.find((d) => !ended.includes(d.state) && !d.writtenOff) ?? own.at(-1)
}

function Grid({ id }: { id: string }) {
  const [first, setFirst] = useState(0)
  const page = useAfterEvents<Paged<ReplicatedCar>>(`/replications/${id}/cars`, ['replication.', 'deal.'], { after: String(first), limit: rowsPerPage }).value
  if (!page) return <Waiting />
  const providers = [...new Set(page.items.flatMap((car) => car.deals.map((d) => d.provider)))].sort()
  return (
    <div class="replicas">
      <table class="small" aria-label="Pieces by providers">
        <thead><tr><th>CAR</th><th>Piece</th>{providers.map((p) => <th key={p} class="cell"><ProviderLink id={p} /></th>)}</tr></thead>
        <tbody>
          {page.items.map((car) => (
            <tr key={car.index}>
              <td>{car.isIndex ? 'Index' : car.index}</td>
              <td><Cid cid={car.pieceCid} head={14} href={link('pieces', car.pieceCid)} /></td>
              {providers.map((provider) => {
                const deal = dealWith(provider, car.deals)
                const words = deal && `${provider}: ${deal.writtenOff ? 'written off' : deal.state}`
                return (
                  <td key={provider} class="cell">
                    {deal && <a href={link('deals', deal.uuid)} title={words} aria-label={words}><OneMark mark={deal.writtenOff ? 'struck' : markOfState(deal.state)} /></a>}
                  </td>
                )
              })}
            </tr>
          ))}
        </tbody>
      </table>
      {first > 0 && <button type="button" class="text" onClick={() => setFirst(first - rowsPerPage)}>Previous CARs</button>}
      {page.next && <button type="button" class="text" onClick={() => setFirst(first + rowsPerPage)}>Next CARs</button>}
    </div>
  )
}

export function ReplicationSection({ set }: { set: DatasetDetails }) {
  const all = useAfterEvents<Paged<Replication>>('/replications', ['replication.']).value
  if (!all) return <Waiting />
  const r = all.items.find((each) => each.datasetId === set.id)
  return (
    <section aria-label="Replication">
      <h2>Replication</h2>
      <p>
        {r ? `${count(r.completed)} of ${plural(r.total, 'CAR')} have ${plural(r.minReplicas, 'replica')}. Pending deals: ${count(r.pendingDeals)}.`
          : 'This data set is not replicated. Choose the number of replicas and the providers that may hold them.'}
        {r?.state === 'paused' && ' No new deals are made while it is paused.'}
      </p>
      <ProblemLine problem={r?.problem} />
      <Rule key={r?.id} set={set} current={r} />
      {r && <Grid id={r.id} />}
    </section>
  )
}
