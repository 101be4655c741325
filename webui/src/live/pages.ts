// A list whose records do not arrive in the event stream. It is loaded page by page, and again after certain events.
import { signal } from '@preact/signals'
import { useEffect, useMemo } from 'preact/hooks'
import { asError, getNow, type ApiError, type Params } from '../api/http'
import type { Rows } from '../parts/table'
import { onReturn } from './again'
import { generation, onTransaction } from './feed'
import type { Items } from './resource'

export interface PagesSpec<T> {
  /** Empty for a list without rows. */
  path: string
  params?: Params
  key: (record: T) => string
  /** The list is loaded again after an event whose kind starts with one of these. */
  events: string[]
  keep?: (record: T) => boolean
  compare?: (a: T, b: T) => number
}

const pageSize = 1000
/** The number of rows that are loaded at first, and with each `load`. */
const batch = 5000
const minPauseMs = 300

class PagedList<T> implements Rows<T> {
  readonly version = signal(0)
  readonly fresh = []
  items = new Map<string, T>()
  order: string[] = []
  complete = false
  error: ApiError | null = null
  private wanted = 0
  private busy = false
  private stale = false
  private readonly abort = new AbortController()

  constructor(readonly spec: PagesSpec<T>) {
    this.complete = !spec.path
  }

  /** Returns the function that stops it. */
  start(): () => void {
    if (!this.spec.path) return () => {}
    const releases = [
      onTransaction((t) => void (t.events.some((e) => this.spec.events.some((kind) => e.kind.startsWith(kind))) && this.refresh())),
      onReturn(() => this.error, () => void this.refresh()),
    ]
    void this.load()
    return () => (this.abort.abort(), releases.forEach((release) => release()))
  }

  async load(rows = batch): Promise<void> {
    if (this.wanted <= this.order.length || rows > batch) this.wanted = this.order.length + rows
    else if (!this.error) return
    await this.refresh()
  }

  hold(): void {}
  showFresh(): void {}

  /** After each pass it pauses for four times as long, so that a busy folder costs the node little. */
  private async refresh(): Promise<void> {
    this.stale = true
    if (this.busy) return
    this.busy = true
    while (this.stale && !this.abort.signal.aborted) {
      this.stale = false
      const began = performance.now()
      try {
        await this.read()
      } catch (problem) {
        this.error = asError(problem)
        this.version.value++
      }
      await new Promise((resume) => setTimeout(resume, Math.max(minPauseMs, 4 * (performance.now() - began))))
    }
    this.busy = false
  }

  private async read(): Promise<void> {
    const { path, params, keep = () => true, compare } = this.spec
    const records: T[] = []
    let after: string | null | undefined
    do {
      const page: Items<T> = await getNow(path, { ...params, limit: pageSize, after }, this.abort.signal)
      records.push(...page.items.filter(keep))
      after = page.next
    } while (after && records.length < this.wanted)
    if (compare) records.sort(compare)
    this.items = new Map(records.map((record) => [this.spec.key(record), record]))
    this.order = [...this.items.keys()]
    this.complete = !after
    this.error = null
    this.version.value++
  }
}

export function usePages<T>(spec: PagesSpec<T>): Rows<T> {
  const list = useMemo(() => new PagedList(spec), [JSON.stringify([spec.path, spec.params]), generation.value])
  useEffect(() => list.start(), [list])
  list.version.value // subscribes the caller
  return list
}
