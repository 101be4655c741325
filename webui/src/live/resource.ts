// A response that is loaded again after events of one group, such as `entry` or `queue`.
import { useEffect, useRef } from 'preact/hooks'
import type { Params } from '../api/http'
import { onTransaction } from './feed'
import { useRecord } from './record'
import { throttle } from './throttle'

export interface Items<T> { items: T[]; next?: string | null }

export function useResource<T>(path: string, groups: string[], params: Params = {}, paceMs = 250) {
  const loaded = useRecord<T>({ path, params, concerns: () => false })
  const reload = useRef(loaded.reload)
  reload.current = loaded.reload
  useEffect(() => {
    const soon = throttle(paceMs, () => reload.current())
    return onTransaction((t) => t.events.some((e) => groups.includes(e.kind.split('.')[0])) && soon())
  }, [groups.join()])
  return loaded
}
