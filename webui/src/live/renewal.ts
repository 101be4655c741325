// What a list learns of by records of the stream that do not say everything (a
// content's has not its deals): the node is asked for those, many at once where
// it tells many.
import { ApiError, get, type Params } from '../api/http'
import { hadNoAnswer, onReturn } from './again'
import { revision } from './feed'

type Take = (key: string, record: Record<string, unknown>, asked: number) => void

/// Where several are told at once, and by which parameter they are named.
/// With `filter`, the node also decides which of them belong into the list.
export interface Several { path: string; param: string; filter?: Params; keyOf: (record: Record<string, unknown>) => string }

/// As many as an address has room for.
const atOnce = 200
const maxExcluded = 200_000

export class Renewal {
  private readonly waiting = new Map<string, string>()
  /// Keys that the filter has left out. They are not asked about again.
  private readonly excluded = new Set<string>()
  private busy = false
  private error: ApiError | null = null

  /// `take` gets the answer, and the last revision that was heard of before it was asked for.
  constructor(
    private readonly take: Take,
    private readonly abort: AbortSignal,
    private readonly several: Several | null,
  ) {}

  /// Until the returned function is called, what got no answer is asked for again.
  start(): () => void {
    return onReturn(() => this.error, () => void this.run())
  }

  ask(key: string, path: string): void {
    if (this.excluded.has(key)) return
    this.waiting.set(key, path)
    void this.run()
  }

  private async run(): Promise<void> {
    if (this.busy) return
    this.busy = true
    this.error = null
    await null // for the others of the same transaction
    while (this.waiting.size > 0) {
      const some = [...this.waiting].slice(0, this.several ? atOnce : 1)
      const asked = revision.peek()
      for (const [key] of some) this.waiting.delete(key)
      try {
        for (const [key, record] of await this.answers(some)) this.take(key, record, asked)
      } catch (e) {
        if (!(e instanceof ApiError)) break // nobody shows the list any more
        if (!hadNoAnswer(e)) continue // it is gone meanwhile
        for (const [key, path] of some) this.waiting.set(key, path)
        this.error = e
        break
      }
    }
    this.busy = false
  }

  private async answers(some: [key: string, path: string][]): Promise<[string, Record<string, unknown>][]> {
    const [[key, path]] = some
    if (!this.several || (some.length === 1 && !this.several.filter)) return [[key, await get(path, {}, this.abort)]]
    const { path: list, param, filter, keyOf } = this.several
    const { items } = await get<{ items: Record<string, unknown>[] }>(list, { ...filter, [param]: some.map(([k]) => k) }, this.abort)
    if (filter) {
      if (this.excluded.size > maxExcluded) this.excluded.clear()
      const found = new Set(items.map(keyOf))
      for (const [asked] of some) if (!found.has(asked)) this.excluded.add(asked)
    }
    return items.map((record) => [keyOf(record), record])
  }
}
