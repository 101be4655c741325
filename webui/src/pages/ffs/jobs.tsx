// The jobs of an instance, told as they go by its watch.
import { at, isFinal, type Instance, type Job } from '../../api/ffs'
import { send } from '../../api/http'
import { useList, type LiveList, type ListSpec } from '../../live/list'
import { Answer } from '../../parts/answer'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Menu, type Choice } from '../../parts/menu'
import { Filter } from '../../parts/search'
import { Table, type Column } from '../../parts/table'
import { Cid, When } from '../../parts/text'
import { copy } from '../../parts/toast'
import { Empty } from '../../parts/trouble'
import { link, route } from '../../routes'
import { count } from '../../words/amounts'
import { firstSentence, jobCauses, jobStates, jobSteps } from '../../words/ffs'
import { shortId, withShort } from '../../words/names'
import { weir } from '../../words/shell'
import { duration, now } from '../../words/time'

export function askCancel(j: Job): void {
  ask(
    <Confirm
      title="Cancel this job?"
      lost={['The remaining steps of the job. No further deals are proposed.']}
      kept={['Completed steps, including the hot copy and every deal that a provider accepted.', 'The storage config. Push it again to start a new job.']}
      verb="Cancel job"
      command={weir('ffs cancel', [j.id], { instance: j.instance })}
      run={() => send('POST', at(j.instance, 'jobs', j.id, 'cancel'))}
      done="The job was cancelled."
    />,
  )
}

/// A job's state with what it does right now, or why it ended.
export function JobWords({ job: j }: { job: Job }) {
  const waits = j.state === 'in_progress' && j.err.code !== 'none'
  const tone = { queued: 'quiet', in_progress: waits ? 'wait' : 'good', failed: 'wait', cancelled: 'quiet', done: '' }[j.state]
  const more = waits || j.state === 'failed' ? withShort(firstSentence(j.err.message)[0]) : j.state === 'in_progress' ? jobSteps[j.step] : ''
  return <span class={tone} title={j.err.message}>{jobStates[j.state]}{more && `: ${more}`}</span>
}

/// How long it waited or ran.
export function JobTime({ job: j }: { job: Job }) {
  if (!j.started) return <span class="quiet">{isFinal(j.state) ? 'Not started' : `${duration((now.value - j.created) / 1000)} so far`}</span>
  const end = j.ended || now.value
  return <>{duration((end - j.started) / 1000)}{j.ended ? '' : <span class="quiet"> so far</span>}</>
}

export function jobList(of: string, filter: { cid?: string; state?: string }): ListSpec<Job> {
  const { cid = '', state = '' } = filter
  return {
    path: at(of, 'jobs'),
    params: { cid, state },
    table: '',
    jobs: cid ? `${of}/${cid}` : of,
    key: (j) => j.id,
    match: (j) => (!state || (state === 'final' ? isFinal(j.state) : j.state === state)) && (!cid || j.cid === cid),
    compare: (a, b) => (a.id < b.id ? 1 : -1),
  }
}

function choices(j: Job): Choice[] {
  return [
    { name: 'Details and log', href: link('ffs', j.instance, 'jobs', j.id) },
    { name: 'View CID', href: link('ffs', j.instance, 'cids', j.cid) },
    { name: 'Copy ID', run: () => void copy(j.id) },
    { name: 'Cancel…', run: () => askCancel(j), loss: true, not: isFinal(j.state) ? 'The job has already finished.' : undefined },
  ]
}

function columnsOf(ofCid: boolean): Column<Job>[] {
  const all: (Column<Job> | null)[] = [
    { key: 'state', head: 'Status', width: ofCid ? 'minmax(96px, 2fr)' : 'minmax(220px, 2fr)', narrow: 'main', cell: (j) => <a class="plain" href={link('ffs', j.instance, 'jobs', j.id)}><JobWords job={j} /></a> },
    ofCid ? null : { key: 'cid', head: 'CID', width: 'minmax(160px, 1fr)', narrow: 'sub', cell: (j) => <Cid cid={j.cid} href={link('ffs', j.instance, 'cids', j.cid)} head={10} /> },
    { key: 'why', head: 'Type', width: 'minmax(64px, 0.6fr)', narrow: ofCid ? 'sub' : undefined, cell: (j) => jobCauses[j.why] },
    { key: 'took', head: 'Duration', width: '96px', right: true, narrow: 'end', cell: (j) => <JobTime job={j} /> },
    { key: 'created', head: 'Queued', width: '212px', cell: (j) => <When ms={j.created} /> },
    ofCid ? null : { key: 'id', wide: true, head: 'Job', width: '110px', cell: (j) => <code title={j.id}>{shortId(j.id)}</code> },
    { key: 'menu', head: <span class="hidden">Actions</span>, width: '32px', narrow: 'side', cell: (j) => <Menu label={`Actions for job ${shortId(j.id)}`} choices={() => choices(j)} /> },
  ]
  return all.filter((c): c is Column<Job> => c !== null)
}

export function JobTable({ list, ofCid = false, none, command }: { list: LiveList<Job>; ofCid?: boolean; none: string; command: string }) {
  return (
    <Table
      list={list}
      columns={columnsOf(ofCid)}
      label="Jobs"
      href={(j) => link('ffs', j.instance, 'jobs', j.id)}
      tone={(j) => (j.state === 'failed' ? 'waits' : isFinal(j.state) ? 'done' : '')}
      empty={<Empty title={none} command={command}>A job applies the storage config of a CID: first the hot copy, then the deals. Its progress appears here.</Empty>}
      command={command}
      things={['job', 'jobs']}
    />
  )
}

const states: [string, string][] = [...Object.entries(jobStates), ['final', 'Finished']]

export function JobsTab({ of }: { of: Instance }) {
  const state = route.value.query.get('state') ?? ''
  const list = useList<Job>(jobList(of.id, { state }))
  const items = [...list.items.values()]
  const number = (s: Job['state']) => items.filter((j) => j.state === s).length
  const more = [`Queued: ${count(number('queued'))}`, `Failed: ${count(number('failed'))}`, of.limits.jobs > 0 && `Queue limit: ${count(of.limits.jobs)}`].filter(Boolean)
  return (
    <>
      <Answer
        big={list.unknown ? '…' : count(number('in_progress'))}
        sentence={number('in_progress') === 1 ? 'running job' : 'running jobs'}
        more={!list.unknown && more.join(' · ')}
      />
      <div class="tools row">
        <Filter label="Status" field="state" values={states} />
      </div>
      <JobTable list={list} none={state ? 'No matching jobs.' : 'No jobs yet.'} command={weir('ffs jobs', [], { instance: of.id })} />
    </>
  )
}
