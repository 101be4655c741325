// Deal and retrieval records of an instance, independent of its jobs.
import { at, type FfsDeal, type Instance, type Retrieval } from '../../api/ffs'
import { ApiError, getNow } from '../../api/http'
import type { Change, Deal, Page } from '../../api/types'
import { useList, type LiveList } from '../../live/list'
import { throttle } from '../../live/throttle'
import { Answer } from '../../parts/answer'
import { ProviderLink } from '../../parts/providerlink'
import { Filter } from '../../parts/search'
import { Table, type Column } from '../../parts/table'
import { Bytes, Cid, When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { link, route } from '../../routes'
import { count, fil, plural } from '../../words/amounts'
import { DealState, dealNumber, End, Health, Price } from '../dealtable'

function dealColumns(id: string): Column<FfsDeal>[] {
  return [
    { key: 'state', head: 'Status', width: 'minmax(140px, 1fr)', narrow: 'main', cell: (d) => <a class="plain" href={link('deals', d.uuid)}><DealState deal={d} /></a> },
    { key: 'cid', head: 'CID', width: 'minmax(150px, 1fr)', narrow: 'sub', cell: (d) => <Cid cid={d.cid ?? ''} href={link('ffs', id, 'cids', d.cid ?? '')} head={10} /> },
    { key: 'provider', head: 'Provider', width: '100px', narrow: 'side', cell: (d) => <ProviderLink id={d.provider} /> },
    { key: 'id', head: 'Deal ID', width: '76px', right: true, cell: dealNumber },
    { key: 'health', head: 'Health', width: 'minmax(110px, 1.5fr)', cell: (d) => <Health deal={d} /> },
    { key: 'price', wide: true, head: 'Price', width: 'minmax(124px, 1fr)', right: true, cell: (d) => <Price deal={d} /> },
    { key: 'ends', wide: true, head: 'Ends', width: '212px', cell: (d) => <End deal={d} /> },
    { key: 'updated', head: 'Updated', width: '212px', narrow: 'end', cell: (d) => <When ms={d.updated ?? 0} /> },
  ]
}

function stateOf(d: Deal): 'pending' | 'active' | 'failed' {
  if (d.state === 'active') return 'active'
  return ['failed', 'slashed', 'expired', 'rejected'].includes(d.state) ? 'failed' : 'pending'
}

function changed(d: Deal): number {
  return Math.max(d.created, ...d.life.map((m) => m.time))
}

/// A deal that is not in the list yet may be of this instance: the feed of what changed says so.
function follower(path: string, state: string): (change: Change, list: LiveList<FfsDeal>) => void {
  let waiting: LiveList<FfsDeal> | null = null
  const ask = throttle(1000, () => {
    const list = waiting
    if (!list) return
    const since = Math.max(0, ...[...list.items.values()].map((d) => d.updated ?? 0))
    getNow<Page<FfsDeal>>(path, { since, state, limit: 1000 })
      .then(({ items }) => items.forEach((d) => list.take({ table: '', key: d.uuid, record: d as unknown as Record<string, unknown> })))
      .catch((e) => e instanceof ApiError || Promise.reject(e))
  })
  return ({ table, key, record }, list) => {
    if (table !== 'deals' || !record?.content) return
    const deal = record as unknown as FfsDeal
    const old = list.items.get(key)
    if (old) return list.take({ table: '', key, record: { ...old, ...deal, updated: changed(deal) } })
    waiting = list
    ask()
  }
}

const dealStates: [string, string][] = [['pending', 'In progress'], ['active', 'Active'], ['failed', 'Ended or rejected']]

function DealRecords({ of }: { of: Instance }) {
  const state = route.value.query.get('state') ?? ''
  const path = at(of.id, 'deals')
  const list = useList<FfsDeal>({
    path,
    params: { state },
    table: '',
    key: (d) => d.uuid,
    match: (d) => !state || stateOf(d) === state,
    compare: (a, b) => (b.updated ?? 0) - (a.updated ?? 0),
    absorb: follower(path, state),
  })
  const items = [...list.items.values()]
  const number = (s: string) => items.filter((d) => stateOf(d) === s).length
  return (
    <>
      <Answer big={list.unknown ? '…' : count(number('active'))} sentence={`${number('active') === 1 ? 'active deal' : 'active deals'}${list.complete ? '' : ' (newest only)'}`} more={items.length > 0 && `In progress: ${count(number('pending'))} · Ended or rejected: ${count(number('failed'))}`} />
      <div class="tools row">
        <Kinds of={of} here="deals" />
        <Filter label="Status" field="state" values={dealStates} />
      </div>
      <Table
        list={list}
        columns={dealColumns(of.id)}
        label="Deal records"
        href={(d) => link('deals', d.uuid)}
        tone={(d) => (d.state === 'slashed' || d.state === 'failed' ? 'hurt' : '')}
        empty={<Empty title={state ? 'No matching deals.' : 'No deals yet.'}>Jobs make deals for CIDs that have cold storage enabled. Deals for shared pieces belong to the node and are listed under <a href={link('deals')}>Deals</a>.</Empty>}
        things={['deal', 'deals']}
      />
    </>
  )
}

function retrievalColumns(id: string): Column<Retrieval>[] {
  return [
    { key: 'cid', head: 'CID', width: 'minmax(160px, 1fr)', narrow: 'main', cell: (r) => <Cid cid={r.cid} href={link('ffs', id, 'cids', r.cid)} head={12} /> },
    { key: 'state', head: 'Status', width: 'minmax(200px, 2fr)', narrow: 'sub', cell: (r) => (r.pending ? <span class="good">In progress</span> : r.err.code === 'none' ? 'Completed' : <span class="wait" title={r.err.message}>Failed: {r.err.message}</span>) },
    { key: 'bytes', head: 'Received', width: '100px', right: true, narrow: 'side', cell: (r) => <Bytes n={r.bytesReceived} /> },
    { key: 'paid', head: 'Paid', width: '120px', right: true, cell: (r) => fil(r.paid) },
    { key: 'started', head: 'Started', width: '212px', narrow: 'end', cell: (r) => <When ms={r.started} /> },
    { key: 'ended', wide: true, head: 'Ended', width: '212px', cell: (r) => <When ms={r.ended} /> },
  ]
}

const retrievalStates: [string, string][] = [['pending', 'In progress'], ['done', 'Completed'], ['failed', 'Failed']]

function stateOfRetrieval(r: Retrieval): 'pending' | 'done' | 'failed' {
  if (r.pending) return 'pending'
  return r.err.code === 'none' ? 'done' : 'failed'
}

function RetrievalRecords({ of }: { of: Instance }) {
  const state = route.value.query.get('state') ?? ''
  const list = useList<Retrieval>({
    path: at(of.id, 'retrievals'),
    params: { state },
    table: 'ffs-retrievals',
    key: (r) => `${r.instance}/${r.id}`,
    match: (r) => r.instance === of.id && (!state || stateOfRetrieval(r) === state),
    compare: (a, b) => b.started - a.started,
  })
  const items = [...list.items.values()]
  const back = items.filter((r) => stateOfRetrieval(r) === 'done')
  return (
    <>
      <Answer big={list.unknown ? '…' : count(back.length)} sentence={list.unknown ? 'retrievals' : `of ${plural(items.length, 'retrieval')} completed`} more="A retrieval (unfreeze) restores a missing hot copy from a provider." />
      <div class="tools row">
        <Kinds of={of} here="retrievals" />
        <Filter label="Status" field="state" values={retrievalStates} />
      </div>
      <Table
        list={list}
        columns={retrievalColumns(of.id)}
        label="Retrieval records"
        href={(r) => link('ffs', of.id, 'jobs', r.id)}
        tone={(r) => (!r.pending && r.err.code !== 'none' ? 'hurt' : '')}
        empty={<Empty title={state ? 'No matching retrievals.' : 'No retrievals yet.'}>If a hot copy is missing and its config allows unfreezing, a job retrieves the data from a provider. Each retrieval is listed here with its size and cost.</Empty>}
        things={['retrieval', 'retrievals']}
      />
    </>
  )
}

function Kinds({ of, here }: { of: Instance; here: string }) {
  return (
    <span class="kinds row">
      {[['deals', 'Deals'], ['retrievals', 'Retrievals']].map(([kind, name]) => (
        <a key={kind} class="chip" href={link('ffs', of.id, 'records', kind)} aria-current={kind === here ? 'true' : undefined}>{name}</a>
      ))}
    </span>
  )
}

export function RecordsTab({ of, kind }: { of: Instance; kind: string }) {
  return kind === 'retrievals' ? <RetrievalRecords of={of} /> : <DealRecords of={of} />
}
