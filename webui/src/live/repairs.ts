// Follows the events that resolve alerts: first from the journal, then from the live stream.
import { signal } from '@preact/signals'
import type { Transaction } from '../api/types'
import { alertTarget, repairKinds, repairTargets, resolutions, type LoggedEvent } from '../words/repairs'
import { eventsSince } from './events'
import { onTransaction, otherSince } from './feed'

/** The time at which each resolved alert was resolved, by the alert's key. */
export const resolvedAt = signal<ReadonlyMap<string, number>>(new Map())

/** For each alert target, its alerts and repair events by key. The least recently alerted target comes first. */
const histories = new Map<string, Map<string, LoggedEvent>>()
const maxTargets = 1000
const maxEventsPerTarget = 500

export function loggedEvents(items: Transaction[]): LoggedEvent[] {
  return items.flatMap(({ revision, time, events }) => events.map((event) => ({ key: `${revision} ${event.kind} ${event.subject}`, revision, time, event })))
}

function publish(): void {
  const inOrder = (history: Map<string, LoggedEvent>) => [...history.values()].sort((a, b) => a.revision - b.revision)
  resolvedAt.value = new Map([...histories].flatMap(([target, history]) => [...resolutions(target, inOrder(history))]))
}

function record(history: Map<string, LoggedEvent>, entry: LoggedEvent): void {
  history.set(entry.key, entry)
  if (history.size > maxEventsPerTarget) history.delete(history.keys().next().value!)
}

/** Records the repair events of watched targets. Returns true if there were any. */
function recordRepairs(items: Transaction[]): boolean {
  let found = false
  for (const entry of loggedEvents(items))
    for (const target of repairTargets(entry.event)) {
      const history = histories.get(target)
      if (history) record(history, entry)
      found ||= !!history
    }
  return found
}

/** Starts watching for the repair of these alerts on the live stream. */
export function watchRepairs(alerts: LoggedEvent[]): void {
  for (const alert of alerts) {
    const target = alertTarget(alert.event)
    const history = histories.get(target) ?? new Map<string, LoggedEvent>()
    record(history, alert)
    histories.delete(target)
    histories.set(target, history)
    if (histories.size > maxTargets) histories.delete(histories.keys().next().value!)
  }
}

/** Watches these alerts and reads from the journal which of them are already resolved. */
export async function loadRepairs(alerts: LoggedEvent[]): Promise<void> {
  if (alerts.length === 0) return
  watchRepairs(alerts)
  const relevant = (t: Transaction) => t.events.some((e) => repairTargets(e).some((target) => histories.has(target)))
  const found = await eventsSince(Math.min(...alerts.map((a) => a.revision)), repairKinds, {}, relevant)
  recordRepairs(found.reverse())
  publish()
}

onTransaction((t) => histories.size > 0 && recordRepairs([t]) && publish())

otherSince.subscribe(() => {
  histories.clear()
  publish()
})
