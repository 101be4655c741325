// The schedulers of the configuration: what each is set up with, and what it has to do.
import type { Scheduler } from '../../api/ffs'
import { at } from '../../api/http'
import { Answer, Crumbs } from '../../parts/answer'
import { Command } from '../../parts/text'
import { Trouble, Waiting } from '../../parts/trouble'
import { link } from '../../routes'
import { bytes, count } from '../../words/amounts'
import { capWords, everyWords, layerWords, selectorWords } from '../../words/schedulers'
import { useSchedulers } from './move'
import { NoPast } from './nopast'

function Row({ s }: { s: Scheduler }) {
  return (
    <tr>
      <td class="first"><a href={`${link('ffs')}?scheduler=${encodeURIComponent(s.name)}`} title="View instances">{s.name}</a></td>
      <td class="right" data-label="Open jobs">{s.openJobs ? <span class="good">{count(s.openJobs)}</span> : <span class="quiet">0</span>}</td>
      <td class="right" data-label="Concurrency">{count(s.parallel)}</td>
      <td data-label="Hot layer">{layerWords(s.hot)}</td>
      <td data-label="Selector">{selectorWords(s)}{s.miners.length > 0 && <span class="quiet">: {s.miners.map((m) => <a key={m} class="spaced" href={link('providers', m)}>{m}</a>)}</span>}</td>
      <td class="right" data-label="Price cap">{capWords(s)}</td>
      <td class="right" data-label="Min size">{s.leastSize > 0 ? bytes(s.leastSize) : 'None'}</td>
      <td class="right" data-label="Repair interval">{everyWords(s)}</td>
    </tr>
  )
}

export function SchedulersPage() {
  const { schedulers, error, reload } = useSchedulers()
  if (at.value !== null) return <NoPast />
  if (!schedulers) return error ? <Trouble error={error} command="weir ffs schedulers" retry={reload} /> : <Waiting />
  const jobs = schedulers.reduce((n, s) => n + s.openJobs, 0)
  return (
    <article>
      <Crumbs trail={[['FFS', link('ffs')]]} here="Schedulers" />
      <Answer big={count(schedulers.length)} sentence={schedulers.length === 1 ? 'scheduler' : 'schedulers'} more={jobs ? `Open jobs: ${count(jobs)}` : 'No jobs are queued or running.'} />
      <div class="stack close">
        <table class="small stacks">
          <thead>
            <tr><th>Name</th><th class="right">Open jobs</th><th class="right">Concurrency</th><th>Hot layer</th><th>Selector</th><th class="right">Price cap</th><th class="right">Min size</th><th class="right">Repair interval</th></tr>
          </thead>
          <tbody>{schedulers.map((s) => <Row key={s.name} s={s} />)}</tbody>
        </table>
        <p class="quiet">Define schedulers in the configuration file under [schedulers.NAME]. Price caps are per GiB per epoch. To move an instance, open its Settings tab.</p>
        <p><Command line="weir ffs schedulers" /></p>
      </div>
    </article>
  )
}
