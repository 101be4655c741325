// Bytes per second to and from peers over the last two minutes.
import { maxSamples, rateOf, type SwarmSample } from '../../live/swarm'
import { bytes, rate } from '../../words/amounts'

const lines = [
  { counter: 'bytesReceived', name: 'Received', style: 'received' },
  { counter: 'bytesSent', name: 'Sent', style: 'sent' },
] as const

export function Traffic({ samples }: { samples: SwarmSample[] }) {
  const series = lines.map((line) => samples.map((s, i) => rateOf(samples[i - 1], s, line.counter)))
  const peak = Math.max(...series.flat())
  const newest = samples.at(-1)!
  const points = (values: number[]) => values.map((v, i) => `${maxSamples - values.length + i},${99 - (98 * v) / Math.max(1, peak)}`).join(' ')
  return (
    <section class="traffic" aria-label="Traffic">
      <header class="row plot-head">
        <h2>Block traffic</h2>
        <span class="quiet">Last two minutes, peak {rate(peak)}</span>
      </header>
      <svg viewBox={`0 0 ${maxSamples - 1} 100`} preserveAspectRatio="none" aria-hidden="true">
        {lines.map((line, i) => <polyline key={line.name} class={line.style} points={points(series[i])} />)}
      </svg>
      <p class="row">
        {lines.map((line, i) => (
          <span key={line.name}>
            <svg width="22" height="8" aria-hidden="true"><polyline class={line.style} points="0,4 22,4" /></svg> {line.name}: <b>{rate(series[i].at(-1)!)}</b>{' '}
            <span class="quiet">({bytes(newest[line.counter])} in total)</span>
          </span>
        ))}
      </p>
    </section>
  )
}
