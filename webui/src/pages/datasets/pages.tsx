// Data sets: the list, and one data set with its preparation and replication.
import { useState } from 'preact/hooks'
import type { Dataset, DatasetDefaults, DatasetDetails, DatasetWithVerdict, Replication } from '../../api/generated'
import { at, send, wordsOf } from '../../api/http'
import { session } from '../../live/session'
import { Answer, Crumbs } from '../../parts/answer'
import { Confirm } from '../../parts/confirm'
import { ask, closeDialog, Dialog } from '../../parts/dialog'
import { useSubmit } from '../../parts/submit'
import { Bytes, Cid, Command, Facts, When } from '../../parts/text'
import { say } from '../../parts/toast'
import { Empty, ProblemLine, Trouble, Waiting } from '../../parts/trouble'
import { VerdictWord } from '../../parts/verdict'
import { go, link } from '../../routes'
import { bytes, count, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { kinds, useAfterEvents, useSettled, verdictKinds, type Paged } from './live'
import { ReplicationSection } from './replication'

function stepOf(set: Dataset): string {
  if (set.state === 'completed' && set.skipped) return `Prepared, ${plural(set.skipped, 'path')} skipped`
  if (set.state === 'active' && set.problem.code !== 'none') return 'Stalled'
  if (set.state !== 'active') return { paused: 'Paused', failed: 'Failed', completed: 'Prepared', removed: 'Removed' }[set.state]
  return !set.scanned ? 'Scanning' : set.generated < set.generations ? 'Generating CARs' : 'Indexing'
}

function Progress({ set }: { set: Dataset }) {
  return (
    <>
      <progress max={set.generations || 1} value={set.generated} aria-label="CARs generated" />{' '}
      {count(set.generated)} of {count(set.generations)}{!set.scanned && '+'}
    </>
  )
}

function NewDataset() {
  const [form, setForm] = useState({ name: '', path: '', dealSize: '', public: false })
  const defaults = useAfterEvents<DatasetDefaults>('/dataset-defaults', [], { dealSize: useSettled(form.dealSize) || undefined }).value
  const dealSize = form.dealSize || undefined
  const [error, setError] = useState('')
  const { busy, submit } = useSubmit(async () => {
    try {
      const made = await send<Dataset>('POST', '/datasets', { ...form, dealSize })
      closeDialog()
      go(link('datasets', made.id))
    } catch (problem) {
      setError(wordsOf(problem))
    }
  })
  const field = (name: 'name' | 'path' | 'dealSize', placeholder?: string) => (
    <input type="text" required={name !== 'dealSize'} placeholder={placeholder} spellcheck={false} value={form[name]}
      onInput={(e) => setForm({ ...form, [name]: e.currentTarget.value })} />
  )
  return (
    <Dialog title="New data set">
      <form onSubmit={submit}>
        <label>Name {field('name')}</label>
        <label>Source <span class="quiet">A folder under --reference-root, or s3://BUCKET/PREFIX</span> {field('path')}</label>
        <label>
          Deal size {defaults && <span class="quiet">For {defaults.storage} storage</span>} {field('dealSize', defaults ? bytes(defaults.dealSize) : undefined)}
        </label>
        {defaults?.warning && <p class="problem" role="alert">{defaults.warning}</p>}
        <label class="check">
          <input type="checkbox" checked={form.public} onChange={(e) => setForm({ ...form, public: e.currentTarget.checked })} /> Public (anyone can read the files and their names)
        </label>
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <Command line={weir('prep start', [], { name: form.name || 'NAME', path: form.path || 'DIR', 'deal-size': dealSize, public: form.public })} />
          <button type="submit" class="primary" disabled={busy}>Prepare</button>
        </footer>
      </form>
    </Dialog>
  )
}

function List() {
  const sets = useAfterEvents<Paged<DatasetWithVerdict>>('/datasets', verdictKinds, { limit: 500 })
  const replications = useAfterEvents<Paged<Replication>>('/replications', kinds).value?.items ?? []
  if (!sets.value) return sets.error ? <Trouble error={sets.error} command="weir prep list" retry={sets.reload} /> : <Waiting />
  const items = [...sets.value.items].sort((a, b) => b.created - a.created)
  return (
    <>
      <Answer big={bytes(items.reduce((sum, set) => sum + set.bytes, 0))} sentence={`in ${plural(items.length, 'data set')}`}>
        {session.value?.admin && <button type="button" class="primary" onClick={() => ask(<NewDataset />)}>New data set</button>}
      </Answer>
      {items.length === 0 ? (
        <Empty title="No data sets yet." command="weir prep start --name NAME --path DIR">
          A data set is a large folder that the node divides into CARs, replicates by rule and retrieves by path.
        </Empty>
      ) : (
        <table class="small stacks datasets" aria-label="Data sets">
          <thead><tr><th>Name</th><th>Status</th><th>Verdict</th><th>CARs</th><th>Replication</th><th class="right">Files</th><th class="right">Size</th></tr></thead>
          <tbody>
            {items.map((set) => {
              const r = replications.find((each) => each.datasetId === set.id)
              return (
                <tr key={set.id}>
                  <td class="first"><a href={link('datasets', set.id)}>{shown(set.name)}</a></td>
                  <td data-label="Status">{stepOf(set)}</td>
                  <td data-label="Verdict"><VerdictWord of={set} /></td>
                  <td data-label="CARs"><Progress set={set} /></td>
                  <td data-label="Replication">{r ? `${count(r.completed)} of ${count(r.total)} at ${plural(r.minReplicas, 'replica')}` : <span class="quiet">None</span>}</td>
                  <td class="right" data-label="Files">{count(set.files)}</td>
                  <td class="right" data-label="Size"><Bytes n={set.bytes} /></td>
                </tr>
              )
            })}
          </tbody>
        </table>
      )}
    </>
  )
}

function Actions({ set }: { set: Dataset }) {
  const path = `/datasets/${set.id}`
  const act = (method: 'PATCH' | 'POST', to: string, body = {}) => () => send(method, to, body).catch((problem) => say(wordsOf(problem)))
  const remove = () => ask(
    <Confirm title="Remove this data set?" verb="Remove" name={set.name} command={weir('prep remove', [set.name])} done="The data set is being removed."
      lost={['Its index, its local CARs and its replication']} kept={['What is left of the source', 'Its deals, until they end']}
      run={async () => (await send('DELETE', path), go(link('datasets')))} />,
  )
  const prune = () => ask(
    <Confirm title="Prune this data set?" verb="Prune" name={set.name} command={weir('prep prune', [set.name])} done="The data set is being pruned."
      lost={['The CARs that no kept path needs, with the dropped paths and old versions in them']} kept={['Every path of the current index']}
      run={() => send('POST', `${path}/prune`, {})} />,
  )
  return (
    <>
      {set.index && <a class="button" href={link('datasets', set.id, 'files')}>Browse files</a>}
      {set.state === 'active' && <button type="button" onClick={act('PATCH', path, { state: 'paused' })}>Pause</button>}
      {(set.state === 'paused' || set.state === 'failed') && <button type="button" onClick={act('PATCH', path, { state: 'active' })}>Resume</button>}
      {set.state !== 'active' && session.value?.admin && <button type="button" onClick={act('POST', `${path}/rescan`)}>Rescan</button>}
      {set.state === 'completed' && session.value?.admin && <button type="button" onClick={prune}>Prune…</button>}
      <button type="button" onClick={remove}>Remove…</button>
    </>
  )
}

function One({ id }: { id: string }) {
  const { value: set, error, reload } = useAfterEvents<DatasetDetails>(`/datasets/${encodeURIComponent(id)}`, verdictKinds)
  if (error && (!set || error.status === 404)) return <Trouble error={error} command={weir('prep status', [id])} retry={reload} />
  if (!set) return <Waiting />
  return (
    <div class="datasets">
      <Crumbs trail={[['Data sets', link('datasets')]]} here={set.name} />
      <Answer big={bytes(set.bytes)} sentence={`in ${plural(set.files, 'file')}`} more={<>{stepOf(set)}. <VerdictWord of={set} dated /></>}><Actions set={set} /></Answer>
      <ProblemLine problem={set.problem} />
      {set.publicationProblem && <p class="problem" role="alert">{set.publicationProblem}</p>}
      <div class="halves">
        <ReplicationSection set={set} />
        <div>
          <section aria-label="Preparation">
            <h2>Preparation</h2>
            <Facts rows={[
              ['Source', shown(set.path)],
              ['CARs', <Progress set={set} />],
              ['Deal size', <Bytes n={set.dealSize} />],
              ['Storage', set.storage === 'warm' ? 'Warm storage' : 'Market deals'],
              ['Newest safe scan', !set.safeScan ? 'None yet' : set.safeScan.current ? 'The latest' : <When ms={set.safeScan.time} />],
              ['Excluded', set.exclude?.length ? shown(set.exclude.join(', ')) : 'Nothing'],
              ['Skipped', set.skipped ? <Command line={weir('prep skipped', [set.name])} /> : 'Nothing'],
              ['Index', set.index ? <Cid cid={set.index} href={link('dag', set.index)} /> : 'Not written yet'],
              ['IPNS name', set.ipns ? <Cid cid={set.ipns} /> : set.public ? 'Not published yet' : 'None, because the data set is not published. Its deals are public unless they are encrypted.'],
            ]} />
          </section>
        </div>
      </div>
    </div>
  )
}

export function DatasetsPage({ id }: { id?: string }) {
  if (at.value === null) return id ? <One key={id} id={id} /> : <List />
  return <Empty title="Data sets are not available for past revisions."><button type="button" class="as-link" onClick={() => (at.value = null)}>Return to the present</button></Empty>
}
