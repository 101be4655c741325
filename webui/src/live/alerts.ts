// Alerts: what somebody should look at, of the whole node or of one instance.
// What the journal has is asked for once, what comes after is heard on the
// stream. Those that somebody has seen are remembered in this browser.
import { computed, signal } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'
import { ApiError, asError } from '../api/http'
import type { Transaction } from '../api/types'
import { alertKinds, alertsAmong } from '../words/alerts'
import type { LoggedEvent } from '../words/repairs'
import { eventsOf, eventsSince } from './events'
import { useReturn } from './again'
import { generation, onTransaction, otherSince, revision } from './feed'
import { loadRepairs, loggedEvents, resolvedAt, watchRepairs } from './repairs'
import { throttle } from './throttle'

export type Alert = LoggedEvent

export interface FoundAlerts { found: Alert[] | null; error: ApiError | null }

const kept = 200
/// Revisions that are looked through for one instance.
const look = 20_000

function alertsIn(items: Transaction[]): Alert[] {
  return loggedEvents(items.map((t) => ({ ...t, events: alertsAmong(t.events) })))
}

/// The newest alerts of a journal page, once it is known which of them are resolved.
async function withRepairs(items: Transaction[]): Promise<Alert[]> {
  const found = merged([], alertsIn(items))
  await loadRepairs(found)
  return found
}

function merged(old: Alert[], more: Alert[]): Alert[] {
  const all = new Map([...old, ...more].map((a) => [a.key, a]))
  return [...all.values()].sort((a, b) => b.revision - a.revision || (a.key < b.key ? 1 : -1)).slice(0, kept)
}

export const alerts = signal<Alert[]>([])

/// Of the node, for the badge and the pages that show all of them.
export function followAlerts(): void {
  onTransaction((t) => {
    const more = alertsIn([t])
    watchRepairs(more)
    if (more.length) alerts.value = merged(alerts.peek(), more)
  })
  otherSince.subscribe((since) => {
    if (since) alerts.value = []
  })
  generation.subscribe((n) => {
    if (n > 0) eventsOf('alerts').then(withRepairs).then((all) => (alerts.value = merged(alerts.peek(), all))).catch(() => {})
  })
}

/// What an operator of instances looks at: without those of the node's own contents.
export function ofInstances(list: Alert[]): Alert[] {
  return list.filter((a) => a.event.owner.startsWith('ffs/') || a.event.kind === 'wallet.low')
}

/// Of one instance. Deals and addresses do not say whose they are: the node knows.
export function useAlerts(instance: string): FoundAlerts {
  const [found, setFound] = useState<Alert[] | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  useEffect(() => {
    let over = false
    let upTo = revision.peek() - look
    let all: Alert[] = []
    const take = (items: Alert[], asked: number) => {
      upTo = Math.max(upTo, asked)
      all = merged(all, items)
      if (over) return
      setFound(all)
      setError(null)
    }
    const ask = throttle(1000, () => {
      const asked = revision.peek()
      eventsSince(upTo, 'alerts', { instance }).then(withRepairs).then((items) => take(items, asked)).catch((e) => !over && setError(asError(e)))
    })
    ask()
    const release = onTransaction((t) => {
      if (t.events.some((e) => alertKinds.includes(e.kind) && (!e.owner || e.owner === `ffs/${instance}`))) ask()
    })
    return () => {
      over = true
      release()
    }
  }, [instance, generation.value, useReturn(error)])
  return { found, error }
}

const key = 'weir.alerts.seen'

function stored(): number {
  try {
    return Number(localStorage.getItem(key)) || 0
  } catch {
    return 0 // storage may be forbidden; all are then new with each page
  }
}

/// The revision up to which somebody has seen them.
const seen = signal(stored())
/// Another data folder begins anew.
const seenHere = computed(() => (seen.value > revision.value ? 0 : seen.value))
addEventListener('storage', (e) => e.key === key && (seen.value = stored()))

export function isOpen(a: Alert): boolean {
  return !resolvedAt.value.has(a.key)
}

/// Open and not yet marked as read.
export function isNew(a: Alert): boolean {
  return a.revision > seenHere.value && isOpen(a)
}

export function haveSeen(): void {
  seen.value = revision.peek()
  try {
    localStorage.setItem(key, String(seen.value))
  } catch {
    // kept for this page only
  }
}
