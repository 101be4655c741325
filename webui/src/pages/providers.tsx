import type { Provider } from '../api/types'
import { useList } from '../live/list'
import { chainNow, epochTime } from '../live/node'
import { Answer } from '../parts/answer'
import { ProviderLink } from '../parts/providerlink'
import { Filter, Search } from '../parts/search'
import { Table, type Column } from '../parts/table'
import { Empty, hasProblem } from '../parts/trouble'
import { link, route } from '../routes'
import { bytes, count, fil, plural, share } from '../words/amounts'
import { withShort } from '../words/names'

export function avoided(p: Provider): boolean {
  return p.avoidUntil >= 0 && epochTime.value(p.avoidUntil) > chainNow.value
}

export const providerStatuses = { available: 'Available', unreachable: 'Unreachable', avoided: 'Temporarily skipped', failing: 'Failing checks', problem: 'Needs attention' }

export function standing(p: Provider): keyof typeof providerStatuses {
  if (!p.reachable) return 'unreachable'
  if (avoided(p)) return 'avoided'
  if ((p.checksFailingSince ?? -1) >= 0) return 'failing'
  return hasProblem(p.problem) ? 'problem' : 'available'
}

/// Made against failed, as a thin bar with its numbers.
export function Score({ ok, bad, none }: { ok: number; bad: number; none: string }) {
  const all = ok + bad
  if (all === 0) return <span class="quiet">{none}</span>
  return (
    <span class="score" title={`${count(ok)} succeeded, ${count(bad)} failed`}>
      <svg viewBox="0 0 40 6" aria-hidden="true" preserveAspectRatio="none">
        <rect class="all" width="40" height="6" />
        <rect class="ok" width={(40 * ok) / all} height="6" />
      </svg>
      {share(ok, all)} <span class="quiet">of {count(all)}</span>
    </span>
  )
}

/** Providers that share a peer ID, host, owner or worker have one operator, named after the lowest of their IDs. */
export function Operator({ provider: { id, operator } }: { provider: Provider }) {
  if (!operator || operator === id) return <span class="quiet">{withShort(id)}</span>
  return <a class="wait" href={link('providers', operator)} title={`Same operator as ${operator}. Only one copy per operator counts.`}>{withShort(operator)}</a>
}

const columns: Column<Provider>[] = [
  { key: 'id', head: 'Provider', width: 'minmax(124px, 1fr)', cell: (p) => <ProviderLink id={p.id} />, narrow: 'main' },
  { key: 'standing', head: 'Status', width: 'minmax(130px, 1fr)', narrow: 'side', cell: (p) => <span class={standing(p) === 'available' ? 'good' : 'wait'} title={hasProblem(p.problem) ? p.problem.message : ''}>{providerStatuses[standing(p)]}</span> },
  { key: 'operator', head: 'Operator', width: '124px', cell: (p) => <Operator provider={p} /> },
  { key: 'price', head: 'Price per GiB per epoch', width: '160px', right: true, cell: (p) => (p.kind === 'warm' ? 'Warm storage' : fil(p.price)), narrow: 'sub' },
  { key: 'pieces', wide: true, head: 'Piece sizes', width: '150px', right: true, cell: (p) => `${bytes(p.minPiece)} – ${bytes(p.maxPiece)}` },
  { key: 'deals', head: 'Deal success', width: 'minmax(130px, 1fr)', cell: (p) => <Score ok={p.dealsMade} bad={p.dealsFailed} none="No deals yet" />, narrow: 'end' },
  { key: 'retrievals', head: 'Download success', width: 'minmax(130px, 1fr)', cell: (p) => <Score ok={p.retrievalsOk} bad={p.retrievalsFailed} none="No downloads yet" /> },
]

export function ProvidersPage() {
  const { query } = route.value
  const q = query.get('q') ?? ''
  const wanted = query.get('standing') ?? ''
  const list = useList<Provider>({
    path: '/providers',
    table: 'providers',
    key: (p) => p.id,
    keep: (p) => p.id.includes(q.toLowerCase()) && (!wanted || standing(p) === wanted),
    named: `${q} ${wanted}`,
    compare: (a, b) => a.id.localeCompare(b.id, undefined, { numeric: true }),
  })
  const items = [...list.items.values()]
  const good = items.filter((p) => p.reachable && !avoided(p) && standing(p) !== 'failing').length
  return (
    <>
      <Answer
        big={list.unknown ? '…' : count(good)}
        sentence={list.unknown ? 'providers' : `of ${plural(items.length, 'provider')} available`}
        more="Open a provider to see why it was not selected for a piece."
      />
      <div class="tools row">
        <Search label="Search providers" />
        <Filter label="Status" field="standing" values={Object.entries(providerStatuses)} />
      </div>
      <Table
        list={list}
        columns={columns}
        label="Providers"
        href={(p) => link('providers', p.id)}
        empty={q || wanted ? <Empty title="No matching providers." command="weir provider ls" /> : <Empty title="No providers yet." command="weir node --data DIR --devnet">Providers come from the chain and from the node's configuration. A node started with --devnet has eight simulated providers.</Empty>}
        command="weir provider ls"
        things={['provider', 'providers']}
      />
    </>
  )
}
