// This tab's end of the event stream: the SharedWorker's where there is one,
// its own otherwise. Everybody in the page listens here.
import { signal } from '@preact/signals'
import { locked } from '../api/http'
import type { NodeInfo, Transaction } from '../api/types'
import { returns } from './again'
import type { News, Wish } from './follower'
import { join, type FromTab, type ToTab } from './hub'
import { redraw } from './redraw'
import type { Message, Status } from './stream'

declare const WORKER_URL: string

export const status = signal<Status>({ state: 'connecting' })
/// The last revision that this tab has heard of, as of the last frame.
export const revision = signal(0)
let heard = 0
const tell = () => void (revision.value = heard)
/// Counts up when lists must be loaded again: what came in between is gone.
export const generation = signal(0)
/// When another store was met at this address: what was kept of the one before is forgotten. 0: never.
export const otherSince = signal(0)

/// The newest transactions, oldest first, for lists that were asked for while these came.
export const recent: Transaction[] = []
const keep = 2000

type Listener = (t: Transaction) => void
const listeners = new Set<Listener>()
const nodeListeners = new Set<(n: Partial<NodeInfo>) => void>()

export function onTransaction(listener: Listener): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

export function onNode(listener: (n: Partial<NodeInfo>) => void): () => void {
  nodeListeners.add(listener)
  return () => nodeListeners.delete(listener)
}

function take(message: Message): void {
  switch (message.type) {
    case 'transaction':
      heard = message.data.revision
      redraw(tell)
      recent.push(message.data)
      if (recent.length > keep) recent.splice(0, recent.length - keep)
      for (const listener of [...listeners]) listener(message.data)
      break
    case 'node':
      for (const listener of nodeListeners) listener(message.data)
      break
    case 'status':
      if (message.data.state === 'live' && status.peek().state !== 'live') returns.value++
      status.value = message.data
      if (message.data.state === 'locked') locked.value = true
      break
    case 'reload':
      recent.length = 0
      if (message.other) {
        revision.value = heard = message.other.revision
        otherSince.value = Date.now()
      }
      generation.value++
      break
  }
}

let port: MessagePort | null = null

function post(message: FromTab): void {
  port?.postMessage(message)
}

export function retry(): void {
  post({ type: 'retry' })
}

interface Following extends Wish { hear: (record: unknown) => void }
const following = new Map<number, Following>()
let nextId = 1

/// Calls `hear` with each job (`of` an INSTANCE, or of INSTANCE/CID) or line of a log that changes after revision
/// `from`, until the returned function is called. It may be told of what it knows already.
export function follow(what: Wish['what'], of: string, from: number, hear: (record: unknown) => void): () => void {
  const id = nextId++
  following.set(id, { what, of, from, hear })
  post({ type: 'follow', id, wish: { what, of, from } })
  return () => following.delete(id) && post({ type: 'leave', id })
}

/// What was followed is not told any more: it is loaded again, and followed from there.
function lose(): void {
  if (following.size === 0) return
  following.clear()
  generation.value++
}

function hearNews(id: number, news: News): void {
  if ('lost' in news) lose()
  else following.get(id)?.hear(news.record)
}

function connect(to: MessagePort): void {
  port = to
  port.onmessage = ({ data }: MessageEvent<ToTab>) => (data.type === 'news' ? hearNews(data.id, data.news) : take(data))
  post({ type: 'hello', revision: heard })
}

/// Hidden pages leave the browser's few connections to those that are looked at.
function useOwn(): void {
  const { port1, port2 } = new MessageChannel()
  join(port1)
  connect(port2)
  lose()
  document.addEventListener('visibilitychange', () => post({ type: document.hidden ? 'rest' : 'wake' }))
}

function useWorker(identity: string): void {
  const worker = new SharedWorker(WORKER_URL, { type: 'module', name: `stream:${identity}` })
  worker.onerror = useOwn
  connect(worker.port)
}

/// Begins to listen after revision `from`. Lists are loaded after this call.
/// Each identity has its own worker, because an open stream keeps the rights that it started with.
export function listen(from: number, identity: string): void {
  revision.value = heard = from
  if (typeof SharedWorker === 'undefined') useOwn()
  else useWorker(identity)
  addEventListener('pagehide', () => post({ type: 'bye' }))
  addEventListener('pageshow', (e) => {
    if (!e.persisted) return
    post({ type: 'hello', revision: heard })
    lose()
  })
}
