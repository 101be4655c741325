// The pin queue: DAGs that are being fetched from the network, and fetches that failed.
import { useEffect } from 'preact/hooks'
import type { Fetch, Page } from '../../api/generated'
import { send, wordsOf } from '../../api/http'
import { onTransaction } from '../../live/feed'
import { useRecord } from '../../live/record'
import { throttle } from '../../live/throttle'
import { Bytes, Cid } from '../../parts/text'
import { say } from '../../parts/toast'
import { ProblemLine } from '../../parts/trouble'
import { plural } from '../../words/amounts'
import { shown } from '../../words/shown'

const states: Record<string, string> = { queued: 'Queued', fetching: 'Fetching', failed: 'Failed' }
const maxRows = 20

/** Calls `pinned` whenever a fetch completes. */
export function Fetches({ pinned }: { pinned: () => void }) {
  const queue = useRecord<Page<Fetch>>({ path: '/fetches', params: { limit: 1000 }, concerns: () => false })
  useEffect(() => {
    const reload = throttle(500, queue.reload)
    return onTransaction((t) => {
      if (t.events.some((e) => e.kind.startsWith('fetch.'))) reload()
      if (t.events.some((e) => e.kind === 'fetch.done')) pinned()
    })
  }, [pinned])
  const open = (queue.value?.items ?? []).filter((f) => f.state !== 'done').sort((a, b) => Number(b.state === 'fetching') - Number(a.state === 'fetching'))
  if (open.length === 0) return null
  const remove = (f: Fetch) => send('DELETE', `/fetches/${f.id}?owner=${encodeURIComponent(f.owner)}`).then(queue.reload, (problem) => say(wordsOf(problem)))
  return (
    <section class="fetches" aria-label="Fetches">
      <h2>Fetches</h2>
      <table class="small stacks">
        <tbody>
          {open.slice(0, maxRows).map((f) => (
            <tr key={f.id}>
              <td class="first">{shown(f.name)} <Cid cid={f.cid} head={14} /></td>
              <td class="value">{states[f.state]} {f.state === 'fetching' && <progress aria-label="Fetching" />}<ProblemLine problem={f.problem} /></td>
              <td class="right">{plural(f.blocks, 'block')}, <Bytes n={f.bytes} /></td>
              <td class="right"><button type="button" class="text" onClick={() => void remove(f)}>{f.state === 'failed' ? 'Dismiss' : 'Cancel'}</button></td>
            </tr>
          ))}
        </tbody>
      </table>
      {open.length > maxRows && <p class="quiet">{plural(open.length - maxRows, 'more fetch is', 'more fetches are')} not shown.</p>}
    </section>
  )
}
