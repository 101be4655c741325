// The one event stream: reads GET /watch as server-sent events, knows the
// last revision that it delivered, and after a break goes on from there.
// EventSource is not used: it hides why a connection ended, and the page
// must know whether it is asked for a token or its revision is gone.
import type { NodeInfo, Transaction } from '../api/types'
import { readEvents, type ServerEvent } from './sse'

export type Status =
  | { state: 'connecting' }
  | { state: 'live' }
  | { state: 'broken'; since: number; retryAt: number; why: string }
  | { state: 'locked' }

export type Message =
  | { type: 'transaction'; data: Transaction }
  | { type: 'node'; data: Partial<NodeInfo> }
  | { type: 'status'; data: Status }
  /// What came in between is gone; with `other` it is not the store that was listened to.
  | { type: 'reload'; other?: { revision: number } }

const firstPause = 500
const longestPause = 10_000
/// Revisions among which one with events is looked for at the start.
const lookBack = 50

function newestOf(response: Response): number {
  return Number(response.headers.get('Weir-Revision') ?? 0)
}

export class Stream {
  status: Status = { state: 'connecting' }
  private abort: AbortController | null = null
  private pause = firstPause
  private timer = 0
  private brokenSince = 0
  /// The last transaction with events that was heard. Revisions alone tell no store from another: this one does.
  private mark: Pick<Transaction, 'revision' | 'time'> | null = null

  constructor(
    public revision: number,
    private readonly api: string,
    private readonly deliver: (message: Message) => void,
  ) {}

  start(): void {
    void this.run()
  }

  stop(): void {
    clearTimeout(this.timer)
    this.abort?.abort()
    this.abort = null
  }

  /// Tries at once: after a login, or because somebody pressed the button.
  retry(): void {
    this.stop()
    this.pause = firstPause
    this.start()
  }

  private say(status: Status): void {
    this.status = status
    this.deliver({ type: 'status', data: status })
  }

  private async run(): Promise<void> {
    const abort = new AbortController()
    this.abort = abort
    const options: RequestInit = { credentials: 'same-origin', cache: 'no-store', signal: abort.signal }
    try {
      await this.lookForMark(options)
      const response = await fetch(`${this.api}/watch?from=${this.revision}&records=1`, { headers: { Accept: 'text/event-stream' }, ...options })
      if (response.status === 401) return this.lock()
      if (response.status === 410) return this.compacted(response)
      if (response.status === 400) this.meetOther(newestOf(response)) // it has not come so far
      if (!response.ok || !response.body) throw new Error(`The node returned HTTP ${response.status}.`)
      this.pause = firstPause
      this.brokenSince = 0
      this.say({ state: 'live' })
      if (!this.mark) void this.learnMark(options).catch(() => {})
      await readEvents(response.body, (e) => this.take(e))
      throw new Error('The node closed the connection.')
    } catch (e) {
      if (this.abort === abort) this.broken(e instanceof TypeError ? 'The node is unreachable.' : String((e as Error).message))
    }
  }

  /// Somebody else may log in, who sees other events.
  private lock(): void {
    this.mark = null
    this.say({ state: 'locked' })
  }

  private async eventsFrom(from: number, limit: number, options: RequestInit): Promise<{ items: Transaction[]; revision: number } | null> {
    const response = await fetch(`${this.api}/events?from=${Math.max(0, from)}&limit=${limit}`, options)
    return response.ok ? response.json() : null // the watch is told the same, and knows what to do
  }

  /// After a break another data folder may have been started at this address, or a backup.
  private async lookForMark(options: RequestInit): Promise<void> {
    const { mark } = this
    const found = mark && (await this.eventsFrom(mark.revision - 1, 1, options))
    if (found && (found.items[0]?.revision !== mark.revision || found.items[0].time !== mark.time)) this.meetOther(found.revision)
  }

  /// Where nothing has happened yet since the page was opened.
  private async learnMark(options: RequestInit): Promise<void> {
    const found = await this.eventsFrom(this.revision - lookBack, lookBack, options)
    this.mark ??= found?.items.filter((t) => t.revision <= this.revision).at(-1) ?? null
  }

  private meetOther(revision: number): void {
    this.revision = revision
    this.mark = null
    this.deliver({ type: 'reload', other: { revision } })
  }

  private broken(why: string): void {
    if (!this.brokenSince) this.brokenSince = Date.now()
    this.say({ state: 'broken', since: this.brokenSince, retryAt: Date.now() + this.pause, why })
    this.timer = setTimeout(() => this.run(), this.pause) as unknown as number
    this.pause = Math.min(this.pause * 2, longestPause)
  }

  private compacted(response: Response): void {
    const newest = newestOf(response)
    if (newest > 0) this.revision = newest
    this.deliver({ type: 'reload' })
    this.broken('The last received revision has been compacted.')
  }

  private take({ kind, data }: ServerEvent): void {
    if (kind === 'compacted') return this.onCompacted(data)
    if (!data) return
    const parsed = JSON.parse(data)
    if (kind === 'node') this.deliver({ type: 'node', data: parsed })
    else if (kind === 'transaction') this.onTransaction(parsed)
  }

  private onTransaction(t: Transaction): void {
    if (t.revision <= this.revision) return // seen before a break
    if (t.previous !== undefined && t.previous > this.revision) throw new Error('Some events were missed.')
    this.revision = t.revision
    if (t.events.length) this.mark = { revision: t.revision, time: t.time }
    this.deliver({ type: 'transaction', data: t })
  }

  private onCompacted(data: string): void {
    const said = data ? JSON.parse(data) : {}
    if (said.revision > 0) this.revision = said.revision
    this.deliver({ type: 'reload' })
  }
}
