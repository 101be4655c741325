// The members of the cluster, the progress of replication, and who held a CID at any time.
import { useEffect } from 'preact/hooks'
import type { ClusterHealth, MemberHealth, Page, ReplicatedObject } from '../../api/generated'
import { at, send, wordsOf } from '../../api/http'
import { onTransaction } from '../../live/feed'
import { useRecord } from '../../live/record'
import { throttle } from '../../live/throttle'
import { Answer } from '../../parts/answer'
import { Bytes, Cid } from '../../parts/text'
import { say } from '../../parts/toast'
import { Empty, ProblemLine, Trouble, Waiting } from '../../parts/trouble'
import { link } from '../../routes'
import { count, plural, rate } from '../../words/amounts'
import { shown } from '../../words/shown'
import { Audit } from './audit'

const states = [
  { key: 'replicated', style: 'replicated', name: 'Replicated', title: 'Every allocated member has a verified copy.' },
  { key: 'replicating', style: 'inProgress', name: 'Replicating', title: 'A member is still fetching its copy.' },
  { key: 'degraded', style: 'underReplicated', name: 'Degraded', title: 'There are too few copies, and no member can take one.' },
  { key: 'failed', style: 'lost', name: 'Failed', title: 'No member has a copy.' },
] as const

const memberStates: Record<string, string> = { healthy: 'Healthy', draining: 'Draining', silent: 'Not responding', failed: 'Failed' }
const maxRows = 20
/** The members report their disks and queues up to a second after the event that changed them. */
const metricDelay = 1500

function useClusterEvents(reload: () => void, identity: unknown): void {
  useEffect(() => {
    const soon = throttle(1000, reload)
    let later = 0
    const release = onTransaction((t) => {
      if (!t.events.some((e) => /^(member|leader|replica|allocation)\./.test(e.kind))) return
      soon()
      clearTimeout(later)
      later = setTimeout(reload, metricDelay) as unknown as number
    })
    return () => (release(), clearTimeout(later))
  }, [identity])
}

function Progress({ health }: { health: ClusterHealth }) {
  const filled = states.filter((s) => health[s.key] > 0)
  return (
    <section class="safety" aria-label="Replication">
      <div class="bar" role="img" aria-label={filled.map((s) => `${s.name}: ${health[s.key]}`).join(', ') || 'Nothing is stored.'}>
        {filled.map((s) => <span key={s.key} class={s.style} style={{ flexGrow: health[s.key], minWidth: 4 }} title={s.title} />)}
      </div>
      <ul>
        {states.map((s) => (
          <li key={s.key} title={s.title} data-state={s.key} class={health[s.key] > 0 ? '' : 'quiet'}>
            <i class={`key ${s.style}`} aria-hidden="true" />
            {s.name} <b>{count(health[s.key])}</b>
          </li>
        ))}
      </ul>
      {!health.complete && <p class="quiet">Only the first 20,000 pins, contents and pieces are counted.</p>}
    </section>
  )
}

function MemberRow({ m }: { m: MemberHealth }) {
  const labels = [m.api && m.core ? '' : m.api ? 'api' : 'core', ...Object.entries(m.tags).map(([name, value]) => `${name}=${value}`)]
  const down = m.state === 'silent' || m.state === 'failed'
  return (
    <tr data-member={m.name}>
      <td class="first"><b>{m.name}</b> {m.leader && <span class="code">leader</span>}<div class="quiet"><Cid cid={m.id} head={12} /> {labels.filter(Boolean).join(' · ')}</div></td>
      <td class="value">{down ? <span class="problem">{memberStates[m.state]}</span> : memberStates[m.state]}</td>
      <td class="right" data-label="Used"><Bytes n={m.usedBytes} /><meter value={m.usedBytes} max={Math.max(1, m.usedBytes + m.freeBytes)} aria-label="Disk use" /></td>
      <td class="right" data-label="Free"><Bytes n={m.freeBytes} /></td>
      <td class="right" data-label="Copies">{count(m.copies)}</td>
      <td class="right" data-label="Queue">{count(m.queue)}{m.queue > 0 && !down && <div class="quiet">{rate(m.bytesPerSecond)}</div>}</td>
    </tr>
  )
}

function Unfinished() {
  const list = useRecord<Page<ReplicatedObject>>({ path: '/cluster/status', params: { state: ['replicating', 'degraded', 'failed'], limit: maxRows }, concerns: () => false })
  useClusterEvents(list.reload, at.value)
  if (!list.value?.items.length) return null
  const retry = (o: ReplicatedObject) => send('POST', `/cluster/status/${o.cid}/recover`).then(list.reload, (problem) => say(wordsOf(problem)))
  return (
    <section aria-label="Not fully replicated">
      <h2>Not fully replicated</h2>
      <table class="small stacks">
        <tbody>
          {list.value.items.map((o) => (
            <tr key={o.id}>
              <td class="first">{shown(o.name)} <Cid cid={o.cid} head={14} href={`${link('cluster')}?cid=${o.cid}`} /><div class="quiet">{o.kind}</div></td>
              <td class="value">{states.find((s) => s.key === o.state)?.name}<ProblemLine problem={o.copies.find((c) => c.state === 'failed')?.problem} /></td>
              <td class="right">{o.holders.length} of {o.replicationMin < 0 ? 'all' : o.replicationMin} copies</td>
              <td class="right"><button type="button" class="text" onClick={() => void retry(o)}>Retry</button></td>
            </tr>
          ))}
        </tbody>
      </table>
      {list.value.next && <p class="quiet">There may be more. <code>weir cluster status</code> lists all.</p>}
    </section>
  )
}

function Present() {
  const { value: health, error, reload } = useRecord<ClusterHealth>({ path: '/cluster/health', concerns: () => false })
  useClusterEvents(reload, at.value)
  if (error?.code === 'precondition')
    return (
      <>
        <Answer big="Alone" sentence="This node is not a member of a cluster." />
        <Empty title="A cluster keeps copies on several nodes." command="weir node --data DIR --swarm /ip4/0.0.0.0/tcp/4001 --cluster">
          This node becomes the first member with all its data. Others join with an invitation.
        </Empty>
      </>
    )
  if (error?.code === 'forbidden') return <Audit />
  if (!health) return error ? <Trouble error={error} command="weir cluster health" retry={reload} /> : <Waiting />
  const up = health.members.filter((m) => m.state === 'healthy' || m.state === 'draining')
  const leader = up.find((m) => m.leader)
  const more = 2 * up.length <= health.members.length ? 'This member cannot reach a majority, so it refuses writes. It still serves what it holds.'
    : leader ? `The leader is ${leader.name}.` : 'The members are electing a leader.'
  return (
    <>
      <Answer big={count(up.length)} sentence={`of ${plural(health.members.length, 'member')} ${up.length === 1 ? 'is' : 'are'} up`} more={more} />
      <Progress health={health} />
      <section aria-label="Members">
        <h2>Members</h2>
        <table class="small stacks">
          <thead><tr><th>Member</th><th>Health</th><th class="right">Used</th><th class="right">Free</th><th class="right">Copies</th><th class="right">Queue</th></tr></thead>
          <tbody>{[...health.members].sort((a, b) => a.name.localeCompare(b.name)).map((m) => <MemberRow key={m.id} m={m} />)}</tbody>
        </table>
      </section>
      <Unfinished />
      <Audit />
    </>
  )
}

/** Health has no history, so a past revision shows only who held what. */
export function ClusterPage() {
  return <div class="cluster">{at.value === null ? <Present /> : <Audit />}</div>
}
