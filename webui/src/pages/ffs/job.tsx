// One job: how far it has come, why it ended, each step of its log as it happens.
import { useEffect, useState } from 'preact/hooks'
import { at, isFinal, type Instance, type Job } from '../../api/ffs'
import { ApiError, asError, getNow } from '../../api/http'
import { JobLine } from '../../drawings/jobline'
import { useReturn } from '../../live/again'
import { follow, generation, revision } from '../../live/feed'
import { Answer, Crumbs } from '../../parts/answer'
import { ProviderLink } from '../../parts/providerlink'
import { Cid, Command, Facts, When } from '../../parts/text'
import { Trouble, Waiting } from '../../parts/trouble'
import { link } from '../../routes'
import { plural } from '../../words/amounts'
import { firstSentence, jobCauses, jobStates, jobSteps } from '../../words/ffs'
import { shortCid, shortId } from '../../words/names'
import { weir } from '../../words/shell'
import { JobLog } from './joblog'
import { askCancel, JobTime } from './jobs'

/// Asked for once, then followed: what comes is newer.
function useJob(of: string, id: string): { job: Job | null; error: ApiError | null } {
  const [job, setJob] = useState<Job | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  useEffect(() => {
    let [unfollow, over] = [() => {}, false]
    const since = revision.peek()
    getNow<Job>(at(of, 'jobs', id))
      .then((j) => {
        if (over) return
        setError(null)
        setJob(j)
        if (!isFinal(j.state)) unfollow = follow('jobs', `${of}/${j.cid}`, since, (record) => (record as Job).id === id && setJob(record as Job))
      })
      .catch((e) => !over && setError(asError(e)))
    return () => {
      over = true
      unfollow()
    }
  }, [of, id, generation.value, useReturn(error)])
  return { job, error }
}

function Ended({ j }: { j: Job }) {
  if (j.err.code === 'none') return null
  const [first, rest] = firstSentence(j.err.message)
  return (
    <div class="words">
      <p>{first}</p>
      {rest && <details><summary>Full message</summary><p>{rest}</p></details>}
      {(j.err.value || j.err.limit) && <p class="quiet">{[j.err.value && `Value: ${j.err.value}.`, j.err.limit && `Limit: ${j.err.limit}.`].filter(Boolean).join(' ')}</p>}
      {j.state === 'failed' && <p class="quiet">Completed steps are kept. Push the config again to retry. The <a href={link('ffs', j.instance, 'cids', j.cid)}>CID page</a> shows why providers were not selected.</p>}
    </div>
  )
}

function DealErrors({ j }: { j: Job }) {
  if (j.dealErrors.length === 0) return null
  return (
    <section aria-label="Failed deals">
      <h2>{plural(j.dealErrors.length, 'failed deal')}</h2>
      <table class="small">
        <thead><tr><th>Provider</th><th>Error</th><th class="n-out">Deal</th></tr></thead>
        <tbody>
          {j.dealErrors.map((d) => (
            <tr key={d.deal + d.provider}>
              <td><ProviderLink id={d.provider} /></td>
              <td>{d.message}</td>
              <td class="n-out">{d.deal ? <a href={link('deals', d.deal)}>{shortId(d.deal)}</a> : '—'}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}

export function JobPage({ of, job: id, trail }: { of: Instance; job: string; trail: [string, string][] }) {
  const { job: j, error } = useJob(of.id, id)
  if (!j) return error ? <Trouble error={error} command={weir('ffs jobs', [], { instance: of.id })} /> : <Waiting />
  const more = j.state === 'in_progress' ? `Current step: ${jobSteps[j.step]}` : j.state === 'queued' ? 'The job starts when the scheduler has a free slot for this instance.' : undefined
  return (
    <article>
      <Crumbs trail={trail} here={shortId(j.id)} />
      <Answer big={jobStates[j.state]} sentence={`${jobCauses[j.why]} job for ${shortCid(j.cid)}`} more={more}>
        <a class="button" href={link('ffs', of.id, 'cids', j.cid)}>View CID</a>
        {!isFinal(j.state) && <button type="button" onClick={() => askCancel(j)}>Cancel job</button>}
      </Answer>
      <JobLine job={j} />
      <Ended j={j} />
      <div class="halves">
        <div>
          <DealErrors j={j} />
          <JobLog instance={of.id} cid={j.cid} job={j.id} />
        </div>
        <div>
          <section aria-label="Details">
            <h2>Details</h2>
            <Facts
              rows={[
                ['Job ID', <code>{j.id}</code>],
                ['CID', <Cid cid={j.cid} href={link('ffs', of.id, 'cids', j.cid)} head={16} />],
                ...(j.replaces ? [['Replaces', <Cid cid={j.replaces} head={16} />] as [string, preact.ComponentChildren]] : []),
                ['Queued', <When ms={j.created} />],
                ['Started', <When ms={j.started} />],
                ['Ended', <When ms={j.ended} />],
                ['Duration', <JobTime job={j} />],
                ['Scheduler', j.scheduler],
              ]}
            />
            <p><Command line={weir('ffs job', [j.id], { watch: true, instance: of.id })} /></p>
            <details><summary>Storage config</summary><pre tabIndex={0}>{JSON.stringify(j.config, null, 2)}</pre></details>
          </section>
        </div>
      </div>
    </article>
  )
}
