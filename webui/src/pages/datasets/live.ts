// Reads that are repeated after certain events, and text that settles before it is sent.
import { useEffect, useState } from 'preact/hooks'
import type { Params } from '../../api/http'
import { onTransaction } from '../../live/feed'
import { useRecord } from '../../live/record'
import { throttle } from '../../live/throttle'

export const kinds = ['dataset.', 'replication.']
export const verdictKinds = [...kinds, 'content.', 'deal.checked']

/** Loads `path`, and again after each event whose kind begins with one of `kinds`. */
export function useAfterEvents<T>(path: string, kinds: string[], params?: Params) {
  const record = useRecord<T>({ path, params, concerns: () => false })
  useEffect(() => {
    const again = throttle(500, record.reload)
    return onTransaction((t) => void (t.events.some((e) => kinds.some((kind) => e.kind.startsWith(kind))) && again()))
  }, [path, JSON.stringify(params)])
  return record
}

/** The text as it was when the user last stopped typing. */
export function useSettled(text: string): string {
  const [settled, setSettled] = useState(text)
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), 200)
    return () => clearTimeout(timer)
  }, [text])
  return settled
}

export interface Paged<T> { items: T[]; next: string | null }
