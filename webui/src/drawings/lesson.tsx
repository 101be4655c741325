// For somebody who has nothing here yet: the same line of stations, with what
// each means and the drawings that will stand for it.
import type { DealBrief, DealState } from '../api/types'
import { stationMeaning, stationNames, stations, type Station } from '../words/names'
import { Bar } from './level'
import { Six } from './six'

function six(state: DealState): DealBrief[] {
  return Array.from({ length: 6 }, (_, i) => ({ uuid: String(i), provider: '', id: 0, state }))
}

function Sign({ station }: { station: Station }) {
  switch (station) {
    case 'stored': return <Six copies={6} deals={[]} />
    case 'in_bucket': return <Bar part={0.6} label="Size" />
    case 'packed': return <Bar part={1} label="Size" />
    default: return <Six copies={6} deals={six(station)} />
  }
}

export function Lesson() {
  return (
    <ol class="life lesson" aria-label="Content lifecycle">
      {stations.map((station) => (
        <li key={station} class="later">
          <span class="dot" aria-hidden="true" />
          <span class="name">{stationNames[station]}</span>
          <span class="text">
            <span class="quiet">{stationMeaning[station]}</span>
            <span class="sign" aria-hidden="true">
              <Sign station={station} />
            </span>
          </span>
        </li>
      ))}
    </ol>
  )
}
