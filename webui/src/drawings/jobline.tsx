// A job's way, in the shape of a content's life: the same six stations, the
// current one breathing, what was not needed said so.
import { isFinal, type Job } from '../api/ffs'
import { When } from '../parts/text'
import { jobStates } from '../words/ffs'
import { duration } from '../words/time'

const stations = ['Queued', 'Hot storage', 'Unfreeze', 'Deals', 'Finalizing', 'Done'] as const
const stepAt = { waiting: 0, hot: 1, unfreeze: 2, cold: 3, finish: 4 } as const

function notNeeded(j: Job, station: number): boolean {
  if (station === 1) return !j.config.hot.enabled
  if (station === 2) return isFinal(j.state) ? !j.unfroze : !j.config.hot.allowUnfreeze
  return station === 3 && !j.config.cold.enabled
}

export function JobLine({ job: j }: { job: Job }) {
  const ended = j.state === 'failed' || j.state === 'cancelled'
  const current = j.state === 'done' ? 5 : j.state === 'queued' ? 0 : stepAt[j.step]
  const tone = { done: 'active', failed: 'failed job', cancelled: 'removed', queued: '', in_progress: '' }[j.state]
  const next = stations.findIndex((_, i) => i > current && !notNeeded(j, i))
  return (
    <ol class={`life ${tone}`} aria-label={`Job progress: ${jobStates[j.state]}`}>
      {stations.map((name, i) => {
        const kind = i > current ? (i === next && !ended ? 'next' : 'later') : i === current ? 'current' : 'past'
        const time = i === 0 ? j.created : i === current && isFinal(j.state) ? j.ended : 0
        const skipped = notNeeded(j, i)
        return (
          <li key={name} class={kind} aria-current={kind === 'current' ? 'step' : undefined}>
            <span class="dot" aria-hidden="true" />
            <span class="name">{name}</span>
            <span class="when">
              {time > 0 && <When ms={time} />}
              {i === current && j.ended > 0 && j.started > 0 && <span class="took">+{duration((j.ended - j.started) / 1000)}</span>}
              {skipped && kind !== 'current' && <span class="took">Skipped</span>}
              {kind === 'next' && <span class="took">Next</span>}
              {ended && i === current && <b class="quiet">{jobStates[j.state]}</b>}
            </span>
          </li>
        )
      })}
    </ol>
  )
}
