// A content's life: always the same line of stations, with the time at each,
// the current one breathing, the next one named.
import type { ContentState, Moment } from '../api/types'
import { When } from '../parts/text'
import { contentStates, stationMeaning, stationNames, stationOf, stations } from '../words/names'
import { duration } from '../words/time'

/// `staged`: it stays where it is, so no station is the next.
export interface LifeProps { state: ContentState; life: Moment[]; staged?: boolean; lost?: boolean }

export function LifeLine({ state, life, staged = false, lost = false }: LifeProps) {
  const times = new Map(life.map((m) => [m.state, m]))
  // What failed or was removed stopped at the last station it had reached.
  const known = stationOf(state)
  const current = known >= 0 ? known : lastReached(times)
  const ended = state === 'failed' || state === 'removed'
  const goesOn = !ended && !staged
  let before: number | null = null
  return (
    <ol class={`life ${state}`} aria-label={`Lifecycle: ${staged ? 'Staged' : contentStates[state]}`}>
      {stations.map((station, i) => {
        const reached = i <= current
        const time = times.get(station)?.time ?? null
        const took = time !== null && before !== null && time - before >= 1000 ? time - before : null
        if (time !== null) before = time
        const hurt = state === 'degraded' && i === current
        const kind = !reached ? (i === current + 1 && goesOn ? 'next' : 'later') : i === current ? 'current' : 'past'
        return (
          <li key={station} class={kind} aria-current={kind === 'current' ? 'step' : undefined} title={staged && i === 0 ? 'The data stays on this node until the next cleanup.' : stationMeaning[station]}>
            <span class="dot" aria-hidden="true" />
            <span class="name">{staged && i === 0 ? 'Staged' : stationNames[station]}</span>
            <span class="when">
              {reached && time !== null && <When ms={time} />}
              {reached && took !== null && <span class="took">+{duration(took / 1000)}</span>}
              {kind === 'next' && <span class="took">Next</span>}
              {hurt && <b class="loss">{lost ? 'Lost' : 'Under-replicated'}</b>}
              {ended && i === current && <b class={state === 'failed' ? 'loss' : ''}>{contentStates[state]}</b>}
            </span>
          </li>
        )
      })}
    </ol>
  )
}

function lastReached(times: Map<string, Moment>): number {
  let last = 0
  stations.forEach((station, i) => {
    if (times.has(station)) last = i
  })
  return last
}
