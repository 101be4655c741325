// The job queue: each job with its last run, and its history.
import { useState } from 'preact/hooks'
import type { QueueJob, QueueRun } from '../../api/generated'
import { send } from '../../api/http'
import { useResource, type Items } from '../../live/resource'
import { session } from '../../live/session'
import { Answer } from '../../parts/answer'
import { Confirm } from '../../parts/confirm'
import { ask, Dialog } from '../../parts/dialog'
import { Field, FormDialog, report, Select } from '../../parts/formdialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { Menu } from '../../parts/menu'
import { Said, When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { count, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { duration } from '../../words/time'
import { askNewBackup } from '../collections/backup'

const kinds: Record<string, string> = {
  pin: 'Pin a name', offload: 'Offload contents', folder: 'Watch a folder', rescan: 'Rescan a data set', backup: 'Back up the records', check: 'Check the store', gc: 'Collect garbage',
}

const pathOf = (job: QueueJob, action = '') => `/queue/jobs/${job.name}${action}?owner=${encodeURIComponent(job.owner)}`

const folderFlags = [
  ['delete', 'Delete what the folder no longer has'],
  ['deleteExcluded', 'Also delete excluded files'],
  ['allowEmpty', 'Also delete if the folder has no files left'],
  ['excludeCaches', 'Leave out caches'],
  ['oneFileSystem', 'Leave out other file systems'],
  ['ignoreCtime', 'Trust size and modification time'],
  ['noWatch', 'Do not run when files change'],
] as const

function FolderFields({ job }: { job?: QueueJob }) {
  return (
    <>
      <Field label="Folder on the node" name="source" value={job?.source} required />
      <Field label="Collection" name="target" value={job?.target} required />
      <label>Patterns to exclude, one on each line<textarea name="exclude" rows={3} defaultValue={job?.exclude?.join('\n')} spellcheck={false} /></label>
      {folderFlags.map(([name, label]) => <label key={name} class="check"><input type="checkbox" name={name} defaultChecked={job?.[name]} /> {label}</label>)}
    </>
  )
}

function folderSettings(fields: Record<string, string>) {
  return { exclude: fields.exclude?.split(/\r?\n/).filter(Boolean), ...Object.fromEntries(folderFlags.map(([name]) => [name, name in fields])) }
}

function JobForm({ job }: { job?: QueueJob }) {
  const [kind, setKind] = useState(job?.kind ?? 'pin')
  const offered = Object.entries(kinds).filter(([name]) => (job ? name === job.kind : session.value?.admin || name === 'pin' || name === 'offload'))
  const seconds = (n?: number) => (!n ? '' : n % 86400 === 0 ? `${n / 86400}d` : n % 3600 === 0 ? `${n / 3600}h` : `${n}s`)
  const run = async ({ name, ...fields }: Record<string, string>) =>
    void (await send('PUT', job ? pathOf(job) : `/queue/jobs/${encodeURIComponent(name)}`, { retries: job?.retries, repair: job?.repair, minSize: job?.minSize, expectEvery: job?.expectEvery, ...fields, ...(kind === 'folder' && folderSettings(fields)), ...(kind === 'rescan' && { delete: 'delete' in fields, allowEmpty: 'delete' in fields && job?.allowEmpty }) }))
  return (
    <FormDialog title={job ? `Edit ${job.name}` : 'New job'} verb="Save" run={run}>
      {!job && <Field label="Name" name="name" hint="Letters, digits and hyphens" required />}
      <Select label="Kind" name="kind" options={offered} onChange={setKind} />
      {kind === 'pin' && <Field label="IPNS name or DNSLink domain" name="source" value={job?.source} required />}
      {kind === 'rescan' && <Field label="Data set" name="source" value={job?.source} required />}
      {kind === 'rescan' && <Field label="Collect small changes for" name="maxWait" value={job?.maxWait === 0 ? '0' : seconds(job?.maxWait)} hint="14d; 0 buys at once" />}
      {kind === 'rescan' && <label class="check"><input type="checkbox" name="delete" defaultChecked={job?.delete} /> Drop the paths that the source no longer has</label>}
      {kind === 'folder' && <FolderFields job={job} />}
      {kind === 'backup' && <Field label="Folder on the node" name="target" value={job?.target} hint="backups in the data folder" />}
      {(kind === 'pin' || kind === 'backup') && <Field label="Versions to keep" name="keep" value={job?.keep ? String(job.keep) : ''} hint={kind === 'pin' ? '1' : '7'} />}
      {kind === 'offload' && <Field label="Only contents older than" name="olderThan" value={seconds(job?.olderThan)} hint="For example 30d" />}
      <Field label="Run every" name="every" value={job?.at ? '' : seconds(job?.every)} hint="For example 6h" />
      <Field label="Run daily at" name="at" value={job?.at} hint="For example 02:00" />
      <Field label="Run after the event" name="on" value={job?.on} hint="For example piece.placed" />
    </FormDialog>
  )
}

function Outcome({ run }: { run: QueueRun }) {
  return <span class={run.state}>{run.state === 'running' ? 'Running…' : <Said text={run.message} />}</span>
}

function History({ job }: { job: QueueJob }) {
  const loaded = useResource<Items<QueueRun>>(`/queue/jobs/${job.name}/runs`, ['queue'], { owner: job.owner })
  const columns: ListingColumn<QueueRun>[] = [
    ['Run', (r) => r.number, 'narrow'], ['Started', (r) => <When ms={r.started} seconds />, 'narrow wide'], ['Trigger', (r) => r.trigger, 'narrow'],
    ['State', (r) => r.state, 'narrow'], ['Result', (r) => <Outcome run={r} />],
  ]
  return <Dialog title={`Runs of ${job.name}`} wide><Listing label="Runs" loaded={loaded} columns={columns} keyOf={(r) => String(r.number)} empty={<Empty title="The job has not run yet." />} /></Dialog>
}

function Actions({ job }: { job: QueueJob }) {
  const act = (name: string, action: string, done: string, not?: string) => ({ name, not, run: () => report(send('POST', pathOf(job, action), {}), done) })
  const configured = job.origin === 'config' ? 'The job is declared in the configuration.' : undefined
  const remove = <Confirm title={`Remove ${job.name}?`} lost={['The job and its history.']} kept={['Everything that it has stored.']} name={job.name} verb="Remove" command={weir('queue rm', [job.name])} run={() => send('DELETE', pathOf(job))} done="The job was removed." />
  const choices = () => [
    job.running ? act('Cancel the run', '/cancel', 'The run was cancelled.') : act('Run now', '/run', 'The job is queued.', job.paused ? 'The job is paused.' : undefined),
    job.paused ? act('Resume', '/resume', 'The job was resumed.') : act('Pause', '/pause', 'The job was paused.'),
    { name: 'History', run: () => ask(<History job={job} />) },
    { name: 'Edit…', not: configured, run: () => ask(<JobForm job={job} />) },
    ...(job.origin === 'built-in' ? [] : [{ name: 'Remove…', not: configured, loss: true, run: () => ask(remove) }]),
  ]
  return <Menu label={`Actions for ${job.name}`} choices={choices} />
}

function triggers(job: QueueJob): string {
  const all = [job.at ? `Daily at ${job.at}` : job.every > 0 && `Every ${duration(job.every)}`, job.on && `After ${job.on}`, job.kind === 'folder' && !job.noWatch && 'When files change']
  return job.paused ? 'Paused' : all.filter(Boolean).join(', ') || 'On request'
}

const columns: ListingColumn<QueueJob>[] = [
  ['Name', (j) => <><b>{j.name}</b> {j.owner !== 'local' && <span class="quiet">{j.owner}</span>}</>, 'name'],
  ['Kind', (j) => <span title={j.source || j.target}>{j.noWatch ? 'Back up a folder' : kinds[j.kind]}</span>, 'narrow wide'],
  ['Runs', triggers, 'narrow wide'],
  ['Next run', (j) => <When ms={j.paused ? 0 : j.due} />, 'narrow wide'],
  ['Last run', (j) => (j.lastRun ? <Outcome run={j.lastRun} /> : <span class="quiet">Never</span>), 'name'],
  [<span class="hidden">Actions</span>, (j) => <Actions job={j} />, 'narrow'],
]

export function JobsPage() {
  const loaded = useResource<Items<QueueJob>>('/queue/jobs', ['queue'])
  const jobs = loaded.value?.items ?? []
  const failed = jobs.filter((j) => j.lastRun?.state === 'failed').length
  return (
    <>
      <Answer big={loaded.value ? count(jobs.length) : '…'} sentence={jobs.length === 1 ? 'job' : 'jobs'} more={failed > 0 && `The last run of ${plural(failed, 'job')} failed.`}>
        <button type="button" class="primary" onClick={() => ask(<JobForm />)}>New job</button>
        {session.value?.admin && <button type="button" onClick={askNewBackup}>New backup</button>}
      </Answer>
      <Listing label="Jobs" loaded={loaded} columns={columns} keyOf={(j) => `${j.owner}/${j.name}`} empty={
        <Empty title="No jobs yet." command="weir queue set site --kind pin --source example.org --every 1h">A job pins what a name points to, or offloads contents that providers hold.</Empty>
      } />
    </>
  )
}
