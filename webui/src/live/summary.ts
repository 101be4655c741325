// The totals that the overview and the counters show. Asked for again when
// something was committed, at most once a second. Conditions also change without a commit, so they are polled too.
import { computed, effect, signal } from '@preact/signals'
import type { Conditions } from '../api/generated'
import { ApiError, asError, at, get, getNow } from '../api/http'
import type { Flow, Summary } from '../api/types'
import { onReturn } from './again'
import { generation, onNode, onTransaction } from './feed'
import { node } from './node'
import { poll } from './poll'
import { throttle } from './throttle'

export const summary = signal<Summary | null>(null)
export const summaryError = signal<ApiError | null>(null)
export const flow = signal<Flow | null>(null)

let asked = 0
let answered = 0

const pollMs = 10_000
/** A node that hangs must not leave its last verdict on the page. A past revision may take longer. */
const timeoutMs = 60_000

/** The summary lists at most 100 causes, so one condition with many causes could hide the others. */
async function readPresent(): Promise<Summary> {
  const timeout = AbortSignal.timeout(timeoutMs)
  const found = await getNow<Summary>('/summary', {}, timeout)
  if (found.needs <= found.attention.length) return found
  const { items } = await getNow<Conditions>('/conditions', {}, timeout)
  const listed = new Set(found.attention.map((cause) => cause.id))
  return { ...found, attention: [...found.attention, ...items.filter((item) => !listed.has(item.id))] }
}

export async function loadSummary(): Promise<void> {
  const number = ++asked
  const then = at.peek()
  const overtaken = () => at.peek() !== then || number < answered
  try {
    const answer = await (then === null ? readPresent() : get<Summary>('/summary'))
    if (overtaken()) return
    answered = number
    summary.value = answer
    summaryError.value = null
  } catch (e) {
    if (!overtaken()) summaryError.value = asError(e)
  }
}

/// The time ranges of the plots, in seconds. The node keeps one day.
export const flowRanges: [seconds: number, label: string][] = [[600, 'Last 10 minutes'], [3600, 'Last hour'], [21_600, 'Last 6 hours'], [86_400, 'Last 24 hours']]
export const chosenRange = signal(0)

/// Until a range is chosen, a node that just started gets the shortest one.
export const flowRange = computed(() => chosenRange.value || flowRanges[(node.value?.uptimeSeconds ?? Infinity) < flowRanges[0][0] ? 0 : 1][0])

async function loadFlow(): Promise<void> {
  try {
    const window = flowRange.peek()
    const answer = await get<Flow>('/flow', { window })
    if (window === flowRange.peek()) flow.value = answer
  } catch {
    // the plot keeps what it has; the summary's error is what a person needs to read
  }
}

export function followSummary(): void {
  const totals = throttle(1000, () => void loadSummary())
  const plot = throttle(1500, () => void loadFlow())
  onTransaction(() => {
    if (at.peek() !== null) return
    totals()
    plot()
  })
  // Its hour goes on where nothing happens, too.
  onNode(throttle(60_000, () => at.peek() === null && void loadFlow()))
  // A change of the node's figures, such as its free space, often comes with a change of the conditions.
  onNode(throttle(pollMs, () => at.peek() === null && !document.hidden && totals()))
  poll(() => pollMs, async () => void (at.peek() === null && (await loadSummary())))
  onReturn(() => summaryError.peek(), totals)
  effect(() => {
    void at.value
    void flowRange.value
    if (generation.value === 0) return
    void loadSummary()
    void loadFlow()
  })
}
