// Which members held a CID at a chosen moment, and every change with its reason.
import { useEffect, useState } from 'preact/hooks'
import type { ClusterAudit, ReplicaChange } from '../../api/generated'
import { asError, at, getNow, type ApiError } from '../../api/http'
import { onTransaction } from '../../live/feed'
import { throttle } from '../../live/throttle'
import { Search } from '../../parts/search'
import { When } from '../../parts/text'
import { Trouble, Waiting } from '../../parts/trouble'
import { route, setQuery } from '../../routes'
import { count } from '../../words/amounts'
import { shown } from '../../words/shown'

const headings: Record<string, string> = {
  'allocation.changed': 'Allocated',
  'allocation.removed': 'No longer replicated',
  'replica.stored': 'Copy stored',
  'replica.failed': 'Copy failed',
  'replica.released': 'Copy released',
}

function History({ cid, moment }: { cid: string; moment: string }) {
  const [audit, setAudit] = useState<ClusterAudit | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  useEffect(() => {
    const abort = new AbortController()
    const subjects = new Set<string>()
    const load = throttle(1000, () =>
      void getNow<ClusterAudit>(`/cluster/audit/${encodeURIComponent(cid)}`, { at: moment }, abort.signal).then(
        (found) => (found.changes.forEach((c) => subjects.add(c.object)), setAudit(found), setError(null)),
        (problem) => abort.signal.aborted || setError(asError(problem)),
      ))
    load()
    const release = onTransaction((t) => void (t.events.some((e) => subjects.has(e.subject) || e.kind.startsWith('member.')) && load()))
    return () => (abort.abort(), release())
  }, [cid, moment])
  if (error) return <Trouble error={error} command="weir cluster audit CID --at TIME" />
  if (!audit) return <Waiting />
  const known = [...audit.changes, ...audit.objects.flatMap((o) => o.copies)]
  const names = (ids: string[]) => ids.map((id) => known.find((k) => k.member === id)?.name || id).sort().join(', ') || 'no member'
  const row = (c: ReplicaChange) => (
    <tr key={`${c.revision} ${c.object} ${c.event}`} class={c.revision > audit.revision ? 'quiet' : ''}>
      <td class="whole"><button type="button" class="as-link" title="Show the holders at this revision" onClick={() => setQuery('when', String(c.revision))}>r{count(c.revision)}</button></td>
      <td><When ms={c.time} seconds /></td>
      <td class="value">{headings[c.event] ?? c.event}{c.name && ` on ${c.name}`}</td>
      <td class="reason">{shown(c.reason)}</td>
      <td class="value">{names(c.holders)}</td>
    </tr>
  )
  return (
    <>
      <p class="holders">Holders at revision {count(audit.revision)}, <When ms={audit.time} seconds />: <b>{names(audit.holders)}</b></p>
      <table class="small stacks" aria-label="Changes">
        <thead><tr><th>Revision</th><th>Time</th><th>Change</th><th>Reason</th><th>Holders afterwards</th></tr></thead>
        <tbody>{[...audit.changes].reverse().map(row)}</tbody>
      </table>
    </>
  )
}

export function Audit() {
  const { query } = route.value
  const cid = query.get('cid') ?? ''
  return (
    <section aria-label="Who held what">
      <h2>Who held what</h2>
      <div class="row">
        <Search label="CID of a pin or a content" field="cid" />
        <Search label="Time or revision (default: now)" field="when" />
      </div>
      {cid && <History key={cid} cid={cid} moment={query.get('when') || String(at.value ?? '')} />}
    </section>
  )
}
