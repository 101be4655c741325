// Plots the bytes that were added, packed, proposed and activated over a time
// range, either as running totals or as rates.
import { useEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import type { Flow } from '../api/types'
import { chosenRange, flow, flowRange, flowRanges } from '../live/summary'
import { scheme } from '../parts/theme'
import { bytes, rate } from '../words/amounts'
import { absolute } from '../words/time'

type Mode = 'total' | 'rate'

const lines = [
  { key: 'in', name: 'Added', dash: undefined, width: 1.5, colour: '--ink-2' },
  { key: 'packed', name: 'Packed', dash: [2, 3], width: 1.5, colour: '--ink-2' },
  { key: 'proposed', name: 'Proposed', dash: [7, 3], width: 1.5, colour: '--ink-2' },
  { key: 'active', name: 'Active', dash: undefined, width: 2.5, colour: '--water-fill' },
] as const

const labelRoom = 12 // widths of a letter's size
const leastWidth = 240

function colour(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim()
}

/// Seconds between the names of times, none shorter than the minute that is shown.
const timeSteps = [60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 21600]

/// Axis steps that are round numbers in binary units.
const byteSteps = [0, 1, 2, 3, 4, 5].flatMap((power) => [1, 2, 5, 10, 20, 50, 100, 200, 512].map((n) => n * 1024 ** power))

const sum = (values: number[]) => values.reduce((a, b) => a + b, 0)

/// Of a label, in pixels: it grows on a wall.
function labelSize(): number {
  return innerWidth >= 3200 ? 17 : 12
}

/// Taller on a tall screen.
const heightNow = () => Math.max(labelSize() * 15, Math.round(innerHeight * 0.16))

/// Labels the end of each line with its name and total, moved apart where they would overlap.
function drawNames(u: uPlot): void {
  const ratio = devicePixelRatio
  const last = u.data[0].length - 1
  const rows = lines.map((line, i) => {
    const total = (u.data[i + 1][last] as number) ?? 0
    return { text: `${line.name}: ${bytes(total)}`, colour: line.colour, y: u.valToPos(total, 'y', true) }
  })
  rows.sort((a, b) => a.y - b.y)
  const gap = (labelSize() + 3) * ratio
  let limit = u.bbox.top + u.bbox.height
  for (const row of [...rows].reverse()) {
    row.y = Math.min(row.y, limit)
    limit = row.y - gap
  }
  // All at the top: what was pushed out of the picture is pushed back down.
  limit = labelSize() * 0.6 * ratio
  for (const row of rows) {
    row.y = Math.max(row.y, limit)
    limit = row.y + gap
  }
  const x = u.bbox.left + u.bbox.width
  u.ctx.save()
  u.ctx.font = `${labelSize() * ratio}px system-ui, sans-serif`
  u.ctx.textBaseline = 'middle'
  u.ctx.textAlign = 'left'
  for (const row of rows) {
    u.ctx.fillStyle = row.colour === '--water-fill' ? colour('--water') : colour('--ink')
    u.ctx.fillText(row.text, x + 10 * ratio, row.y)
  }
  u.ctx.restore()
}

function options(width: number, mode: Mode): uPlot.Options {
  const axis = { stroke: () => colour('--ink-2'), grid: { show: false }, font: `${labelSize()}px system-ui, sans-serif` }
  const ticks = { stroke: () => colour('--line-2'), width: 1, size: 4 }
  const stepped = uPlot.paths.stepped!({ align: 1 })
  return {
    width,
    height: heightNow(),
    padding: [labelSize(), (mode === 'total' ? labelRoom : 2) * labelSize(), 0, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: { y: { range: (_u, _min, max) => [0, Math.max(1, max * 1.02)] } },
    axes: [
      { ...axis, ticks, size: 2.2 * labelSize(), space: 7.5 * labelSize(), incrs: timeSteps, values: (_u, times) => times.map((t) => new Date(t * 1000).toTimeString().slice(0, 5)) },
      { ...axis, ticks, grid: { stroke: () => colour('--line'), width: 1 }, size: 6.5 * labelSize(), space: 2.5 * labelSize(), incrs: byteSteps, values: (_u, values) => values.map(mode === 'total' ? bytes : rate) },
    ],
    series: [
      {},
      ...lines.map((line) => ({
        label: line.name,
        stroke: () => colour(line.colour),
        width: line.width,
        dash: line.dash ? [...line.dash] : undefined,
        points: { show: false },
        paths: stepped,
      })),
    ],
    hooks: mode === 'total' ? { draw: [drawNames] } : {},
  }
}

function dataOf(flow: Flow, mode: Mode): uPlot.AlignedData {
  const n = flow.series.in.length
  const start = flow.from > 1e11 ? flow.from / 1000 : flow.from
  const xs = Array.from({ length: n }, (_, i) => start + (i + 1) * flow.step)
  const points = (values: number[]) => {
    let total = 0
    return values.map((value) => (mode === 'total' ? (total += value) : value / flow.step))
  }
  return [xs, ...lines.map((line) => points(flow.series[line.key]))]
}

function Plot({ flow, mode }: { flow: Flow; mode: Mode }) {
  const box = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot | null>(null)
  const theme = scheme.value
  useEffect(() => {
    const element = box.current!
    const widthNow = () => Math.max(leastWidth, element.clientWidth)
    const u = new uPlot(options(widthNow(), mode), dataOf(flow, mode), element)
    plot.current = u
    const observer = new ResizeObserver(() => u.setSize({ width: widthNow(), height: heightNow() }))
    observer.observe(element)
    return () => {
      observer.disconnect()
      u.destroy()
    }
  }, [theme])
  useEffect(() => plot.current?.setData(dataOf(flow, mode)), [flow])
  const totals = lines.map((line) => `${line.name}: ${bytes(sum(flow.series[line.key]))}`).join(', ')
  return <div class="plot" ref={box} role="img" aria-label={totals} />
}

function Legend() {
  return (
    <p class="row plot-legend">
      {lines.map((line) => (
        <span key={line.key}>
          <svg width="22" height="8" aria-hidden="true"><path d="M0 4h22" stroke={`var(${line.colour})`} stroke-width={line.width} stroke-dasharray={line.dash?.join(' ')} /></svg> {line.name}
        </span>
      ))}
    </p>
  )
}

export function FlowSection({ title, mode }: { title: string; mode: Mode }) {
  const data = flow.value
  const active = !!data && Object.values(data.series).some((values) => sum(values) > 0)
  const from = data ? dataOf(data, mode)[0][0] : 0
  return (
    <section aria-label={title}>
      <header class="row plot-head">
        <h2>{title}</h2>
        {data && <span class="quiet">Since {absolute((from - data.step) * 1000)}</span>}
        <select aria-label="Time range" value={flowRange.value} onChange={(e) => (chosenRange.value = Number(e.currentTarget.value))}>
          {flowRanges.map(([seconds, label]) => <option key={seconds} value={seconds}>{label}</option>)}
        </select>
      </header>
      {active ? <><Plot flow={data} mode={mode} /><Legend /></> : <p class="quiet">There was no activity in this time range.</p>}
    </section>
  )
}
