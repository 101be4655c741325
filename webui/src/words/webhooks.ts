// How a webhook stands, and what it is told of, in words. Plain logic, so that
// it can be tested without a page.
import type { Webhook } from '../api/ffs'
import { count } from './amounts'
import { duration } from './time'

export type HookState = 'new' | 'delivering' | 'failing'

/// As the API has it: of the record alone, which is what the stream tells.
export function hookState(h: Webhook): HookState {
  return h.failures > 0 ? 'failing' : h.lastSuccess === 0 ? 'new' : 'delivering'
}

/// All events of a thing go by the thing's name.
export const hookGroups = ['job', 'deal', 'content', 'config', 'retrieval', 'wallet', 'token', 'instance']

export function toldOf(events: string[]): string {
  if (events.length === 0) return 'all'
  return events.map((e) => (e === 'alerts' || e.includes('.') ? e : `all ${e} events`)).join(', ')
}

/// Names as somebody writes them: job.done, deal wallet.low
export function namesIn(text: string): string[] {
  return [...new Set(text.split(/[\s,;]+/).filter(Boolean))]
}

/// When it is tried again, as seen now.
export function nextWords(h: Webhook, now: number): string {
  const left = Math.ceil((h.nextTry - now) / 1000)
  return h.nextTry > 0 && left > 0 ? `in ${duration(left)}` : 'now'
}

export function upToWords(h: Webhook): string {
  if (hookState(h) === 'new') return `No deliveries yet. Events after r${count(h.told)} will be sent.`
  return `All events up to r${count(h.told)} were delivered.`
}
