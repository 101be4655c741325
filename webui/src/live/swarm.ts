// The swarm's figures, which the node streams once a second while the Peers page is open.
import { useEffect, useState } from 'preact/hooks'
import type { Swarm, SwarmPeer } from '../api/generated'
import { address, asError, errorOf, type ApiError } from '../api/http'
import { useReturn } from './again'
import { readEvents } from './sse'

export type SwarmSample = Swarm & { time: number; items: SwarmPeer[] }

/** The plot shows this many samples. */
export const maxSamples = 120

/** Returns the newest samples, oldest first. */
export function useSwarm(): { samples: SwarmSample[]; error: ApiError | null } {
  const [samples, setSamples] = useState<SwarmSample[]>([])
  const [error, setError] = useState<ApiError | null>(null)
  const [attempt, setAttempt] = useState(0)
  useEffect(() => {
    const abort = new AbortController()
    let received = false
    const watch = async () => {
      const response = await fetch(address('/swarm/watch'), { signal: abort.signal })
      if (!response.ok) throw await errorOf(response)
      await readEvents(response.body!, ({ kind, data }) => {
        if (kind !== 'swarm') return
        const restarted = !received
        received = true
        setError(null)
        // Rates need the peers of the last two samples only.
        setSamples((old) => [...(restarted ? [] : old).slice(1 - maxSamples).map((s, i, all) => (i < all.length - 1 ? { ...s, items: [] } : s)), JSON.parse(data)])
      })
    }
    const ended = (problem?: unknown) => {
      if (abort.signal.aborted) return
      if (received) setAttempt(attempt + 1)
      else setError(asError(problem ?? 'The stream ended.'))
    }
    watch().then(ended, ended)
    return () => abort.abort()
  }, [attempt, useReturn(error)])
  return { samples, error }
}

type Counter = 'bytesSent' | 'bytesReceived'

/** Bytes per second between two samples, in total or for one peer. */
export function rateOf(before: SwarmSample | undefined, after: SwarmSample, counter: Counter, peer = ''): number {
  const read = (s: SwarmSample) => (peer ? s.items.find((p) => p.id === peer) : s)?.[counter] ?? 0
  if (!before || after.time <= before.time) return 0
  return (Math.max(0, read(after) - read(before)) * 1000) / (after.time - before.time)
}
