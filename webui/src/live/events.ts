// The newest transactions for the event pages: what was before this tab was
// opened is asked for once, what comes after is heard on the stream.
import { computed, effect, signal, type Signal } from '@preact/signals'
import { ApiError, asError, at, getNow, type Params } from '../api/http'
import type { Transaction } from '../api/types'
import { onReturn } from './again'
import { generation, onTransaction, otherSince, revision } from './feed'
import { redraw } from './redraw'

interface Answer { items: Transaction[]; next: number | null; oldest: number; revision: number }

/// Newest first.
export const log = signal<Transaction[]>([])
/// What led to the moment that is looked at, which may be long before the log begins.
const past = signal<Transaction[]>([])
/// Up to the moment that is looked at, newest first.
export const upToThen = computed(() => (at.value === null ? log.value : past.value.filter((t) => t.revision <= at.value!)))
export const oldest = signal(0)
export const logError = signal<ApiError | null>(null)

/// More are not held by a page.
export const keep = 5000
let following = false

async function eventsFrom(from: number, limit: number, extra: Params): Promise<Answer> {
  try {
    return await getNow<Answer>('/events', { from, limit, ...extra })
  } catch (e) {
    if (asError(e).code !== 'compacted') throw e
    return getNow<Answer>('/events', { limit, ...extra }) // from the oldest that is kept
  }
}

/// After `first` and before `end`, newest first.
async function eventsBetween(first: number, end = Infinity, extra: Params = {}, wanted = (_: Transaction) => true): Promise<Transaction[]> {
  let found: Transaction[] = []
  // The journal is read forwards, page by page.
  for (let from: number | null = Math.max(0, first); from !== null && from < end - 1; ) {
    const page: Answer = await eventsFrom(from, Math.min(1000, end - 1 - from), extra)
    oldest.value = page.oldest
    found = [...page.items.filter((t) => t.revision < end && wanted(t)).reverse(), ...found].slice(0, keep)
    from = page.next
  }
  return found
}

const firstLook = 200
const fewest = 50
const farLook = 50_000

/// The newest ones, or those before `end`. It is looked further back while few are found: a webhook that
/// fails leaves many revisions without an event, and who is no admin sees only what is theirs.
async function newest(end = Infinity): Promise<Transaction[]> {
  const start = Math.min(end, revision.peek() + 1)
  let found: Transaction[] = []
  for (let [look, to] = [firstLook, end]; ; look *= 4) {
    const first = Math.max(0, Math.min(to, start) - 1 - look)
    found = [...found, ...(await eventsBetween(first, to))]
    to = first + 1
    const tired = start - to > farLook && (found.length > 0 || end === Infinity)
    if (found.length >= fewest || to <= Math.max(1, oldest.peek()) || tired) return found
  }
}

async function fill(): Promise<void> {
  try {
    merge(log, await newest())
    logError.value = null
  } catch (e) {
    logError.value = asError(e)
  }
}

async function fillPast(to: number | null): Promise<void> {
  if (to === null) return
  try {
    const items = await newest(to + 1)
    // One step in time leaves what is shown; a leap would leave a gap in it.
    const near = past.peek().some((t) => Math.abs(t.revision - to) <= 1)
    if (at.peek() !== to) return
    if (!near) past.value = []
    merge(past, items)
    logError.value = null
  } catch (e) {
    logError.value = asError(e)
  }
}

/// Revisions that are looked through for one kind of events: further back while few are found.
const looks = [5_000, 50_000]
const enough = 200

/// Of one kind after a revision, newest first, without the others of their transactions.
export async function eventsSince(first: number, kind: string | string[], extra: Params = {}, wanted?: (t: Transaction) => boolean): Promise<Transaction[]> {
  return eventsBetween(first, Infinity, { kind, ...extra }, wanted)
}

export async function eventsOf(kind: string): Promise<Transaction[]> {
  let found: Transaction[] = []
  for (const look of looks) {
    const first = revision.peek() - look
    found = await eventsSince(first, kind)
    if (found.length >= enough || first <= 0) break
  }
  return found
}

function merge(into: Signal<Transaction[]>, items: Transaction[]): void {
  const all = new Map(into.peek().map((t) => [t.revision, t]))
  for (const t of items) all.set(t.revision, t)
  into.value = [...all.values()].sort((a, b) => b.revision - a.revision).slice(0, keep)
}

/// Loads what lies before the oldest that is shown; false when there is nothing, or no room for it.
export async function loadOlder(): Promise<boolean> {
  const into = at.peek() === null ? log : past
  const before = into.peek().length
  merge(into, await newest(into.peek().at(-1)?.revision))
  return into.peek().length > before
}

let waiting: Transaction[] = []

function show(): void {
  // An answer that was made meanwhile may have brought some of them already.
  const known = log.peek()[0]?.revision ?? 0
  log.value = [...waiting.filter((t) => t.revision > known).reverse(), ...log.peek()].slice(0, keep)
  waiting = []
}

export function followEvents(): void {
  if (following) return
  following = true
  onTransaction((t) => {
    // Without its records: many are kept, for their words alone.
    waiting.push({ revision: t.revision, time: t.time, events: t.events })
    redraw(show)
  })
  otherSince.subscribe((since) => {
    if (since) [log.value, past.value, waiting] = [[], [], []]
  })
  generation.subscribe(() => void fill())
  effect(() => void fillPast(at.value))
  onReturn(() => logError.peek(), () => void fill().then(() => fillPast(at.peek())))
}
