// One CID of an instance: what is wanted and what is, its deals, who was
// chosen and why not the others, its jobs and its log as they go.
import { at, type CidShown, type FfsSelection, type Instance, type Job } from '../../api/ffs'
import { CopiesLine } from '../../drawings/copies'
import { useList } from '../../live/list'
import { node } from '../../live/node'
import { useRecord } from '../../live/record'
import { Answer, Crumbs } from '../../parts/answer'
import { Menu } from '../../parts/menu'
import { Rejections, Selected } from '../../parts/rejections'
import { Cid, Command, When } from '../../parts/text'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { VerdictWord } from '../../parts/verdict'
import { link } from '../../routes'
import { plural } from '../../words/amounts'
import { sides, standing, standings } from '../../words/ffs'
import { shortCid } from '../../words/names'
import { weir } from '../../words/shell'
import { DealRows } from '../dealtable'
import { cidChoices } from './cidactions'
import { ContentName } from './cids'
import { JobLog } from './joblog'
import { askCancel, jobList, JobTable } from './jobs'
import { SideBySide } from './sidebyside'

function Deals({ e }: { e: CidShown }) {
  const copies = e.config.cold.enabled ? e.config.cold.repFactor : 0
  return (
    <section aria-label="Deals">
      <h2>Deals</h2>
      <p><VerdictWord of={e} dated /></p>
      {e.storageNote && <p class="quiet">{e.storageNote}</p>}
      {copies > 0 && <CopiesLine copies={copies} deals={e.proposals} />}
      {e.proposals.length > 0 ? <DealRows deals={e.proposals} /> : <p class="quiet">{copies > 0 ? 'No deals have been proposed yet.' : 'Cold storage is disabled.'}</p>}
    </section>
  )
}

function Selection({ s, open }: { s: FfsSelection; open: boolean }) {
  return (
    <details open={open}>
      <summary>
        {s.chosen.length} of {plural(s.wanted, 'provider')} selected
      </summary>
      <Selected selection={s} />
      <Rejections rows={s.rejections} />
    </details>
  )
}

function Selections({ e }: { e: CidShown }) {
  if (e.selections.length === 0) return null
  const newest = [...e.selections].sort((a, b) => b.at - a.at)
  return (
    <section aria-label="Selection">
      <h2>Provider selection</h2>
      {newest.map((s, i) => <Selection key={s.piece + i} s={s} open={i === 0} />)}
      {e.cold.content && <p><Command line={weir('explain', [e.cid])} /></p>}
    </section>
  )
}

function answerOf(e: CidShown): [big: string, sentence: string] {
  const differs = sides(e, node.value?.epochSeconds || 30).filter((s) => s.differs).length
  const now = standing(e)
  const job = now === 'running' || now === 'queued' ? standings[now] : ''
  return differs === 0 ? ['In sync', job] : ['Out of sync', [plural(differs, 'difference'), job].filter(Boolean).join(' · ')]
}

export function CidPage({ of, cid, trail }: { of: Instance; cid: string; trail: [string, string][] }) {
  const { value: e, error, reload } = useRecord<CidShown>({
    path: at(of.id, 'cids', cid),
    concerns: (c, v) =>
      (c.table === 'ffs-cids' && c.key === `${of.id}/${cid}`) || (c.table === 'contents' && c.key === v?.cold.content) || (c.table === 'deals' && !!v?.cold.content && c.record?.content === v.cold.content) || (c.table === 'deals' && !!v?.proposals.some((d) => d.uuid === c.key)) || (c.table === 'contents' && c.key === v?.cold.content),
  })
  const jobs = useList<Job>(jobList(of.id, { cid }))
  const open = [...jobs.items.values()].find((j) => j.id === e?.running || j.id === e?.queued)
  if (error?.status === 404)
    return (
      <Empty title="This instance has no storage config for this CID." command={weir('ffs push', [cid], { instance: of.id })}>
        The config was removed or never pushed. You can <a href={link('ffs', of.id, 'push', cid)}>push a config</a> or <a href={link('ffs', of.id)}>view all CIDs</a>.
      </Empty>
    )
  if (!e) return error ? <Trouble error={error} command={weir('ffs cids', [], { instance: of.id })} retry={reload} /> : <Waiting />
  const [big, sentence] = answerOf(e)
  return (
    <article>
      <Crumbs trail={trail} here={shortCid(cid)} />
      <Answer big={big} sentence={sentence} more={<><ContentName entry={e} /> <Cid cid={cid} head={16} /><span class="line">Config pushed: <When ms={e.pushed} /></span><span class="line">Status updated: <When ms={e.infoTime} /></span></>}>
        <a class="button" href={link('ffs', of.id, 'push', cid)}>Edit config</a>
        {open && <button type="button" onClick={() => askCancel(open)}>Cancel job</button>}
        <Menu label="Actions for this CID" choices={() => cidChoices(e)} text="Actions ⋯" />
      </Answer>
      <div class="halves">
        <div>
          <section aria-label="Desired and actual state">
            <h2>Desired and actual state</h2>
            <SideBySide entry={e} />
            <p><Command line={weir('ffs cid', [cid], { instance: of.id })} /></p>
          </section>
          <section aria-label="Jobs">
            <h2>Jobs</h2>
            <JobTable list={jobs} ofCid none="No jobs for this CID yet." command={weir('ffs jobs', [], { cid, instance: of.id })} />
          </section>
        </div>
        <div>
          <Deals e={e} />
          <Selections e={e} />
          <JobLog instance={of.id} cid={cid} />
        </div>
      </div>
    </article>
  )
}
