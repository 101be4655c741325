// The first question to the node, and again after a login or while it is away.
import { signal } from '@preact/signals'
import { ApiError, asError, at, locked } from '../api/http'
import { generation, listen, onTransaction, otherSince, retry, status } from '../live/feed'
import { loadNode, node } from '../live/node'
import { identityOf, loadSession, session } from '../live/session'
import { throttle } from '../live/throttle'

export const startError = signal<ApiError | null>(null)

const pause = 2000
let listening = false
let timer = 0

export async function begin(): Promise<void> {
  try {
    await loadSession()
    const info = await loadNode()
    startError.value = null
    locked.value = false
    if (listening) {
      generation.value++
      return retry()
    }
    listening = true
    listen(info.revision, identityOf(session.peek()))
    generation.value++
  } catch (e) {
    const error = asError(e)
    startError.value = error
    // One at a time, however often somebody asks for it.
    clearTimeout(timer)
    if (error.status !== 401 && error.status !== 403) timer = setTimeout(() => void begin(), pause) as unknown as number
  }
}

// The node's totals (its store, its queues) move with what is committed.
const refresh = throttle(2000, () => void loadNode().catch(() => {}))
onTransaction(refresh)

otherSince.subscribe((since) => {
  if (!since) return
  at.value = null
  void loadSession().then(loadNode).catch(() => {})
})

// A node that came back may be another version of itself.
let broken = false
status.subscribe((s) => {
  if (s.state === 'live' && broken && node.peek()) void loadNode().catch(() => {})
  broken = s.state === 'broken'
})
