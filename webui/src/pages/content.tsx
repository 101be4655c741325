// One content: its life line and its six; then explain in words, where it
// lies, its events.
import type { ComponentChildren } from 'preact'
import { at, base } from '../api/http'
import type { Content, Deal, Explain } from '../api/types'
import { CopiesLine } from '../drawings/copies'
import { LifeLine } from '../drawings/lifeline'
import { promisedOf } from '../drawings/marks'
import { useIsFolder } from '../live/folders'
import { nameOf } from '../live/names'
import { useRecord } from '../live/record'
import { Answer, Crumbs } from '../parts/answer'
import { Menu } from '../parts/menu'
import { Owner } from '../parts/owner'
import { Rejections } from '../parts/rejections'
import { History } from '../parts/history'
import { Bytes, Cid, Command, EpochTime, Facts, Said, When } from '../parts/text'
import { Empty, ProblemLine, Trouble, Waiting } from '../parts/trouble'
import { VerdictWord } from '../parts/verdict'
import { go, link } from '../routes'
import { count, plural } from '../words/amounts'
import { bucketTitle, isRemoved, isStaged, shortId } from '../words/names'
import { weir } from '../words/shell'
import { shown } from '../words/shown'
import { ApproveButton } from './approve'
import { choicesFor } from './contentactions'
import { DealRows } from './dealtable'
import { Pinned } from './pinned'
import { RemovedLine } from './removed'
import { StagedLine } from './staged'

function concerns(id: string) {
  return (c: { table: string; key: string; record: Record<string, unknown> | null }, v: Content | null) =>
    c.key === id ||
    (c.table === 'deals' && !!v?.pieces?.includes(String(c.record?.piece))) ||
    (c.table === 'placements' && c.record?.content === id) ||
    (c.table === 'buckets' && !!v && c.key === v.bucket)
}

function Explained({ content }: { content: Content }) {
  const { value, error } = useRecord<Explain>({
    path: `/contents/${content.id}/explain`,
    concerns: (c) => concerns(content.id)(c, content) || c.table === 'selections',
    pace: 400,
  })
  return (
    <section aria-label="Status details">
      <h2>Status details</h2>
      {error && <p class="quiet">{error.message}</p>}
      {value && <ul class="sentences">{value.sentences.map((s) => <li key={s}><Told text={s} /></li>)}</ul>}
      {value?.next?.what && (
        <p class="next-step">
          <b>Next step:</b> <Told text={value.next.what} />
          {(value.next.atEpoch > 0 || value.next.when) && <span class="quiet line">When: {value.next.atEpoch > 0 ? <EpochTime epoch={value.next.atEpoch} /> : value.next.when}</span>}
        </p>
      )}
      {value && value.rejections.length > 0 && (
        <details open={!value.safe}>
          <summary>Providers not selected ({count(value.rejections.length)})</summary>
          <Rejections rows={value.rejections} />
        </details>
      )}
      <p><Command line={weir('explain', [content.cid])} /></p>
    </section>
  )
}

/// A sentence of the node with its piece CIDs as short links, and its sizes as they are read.
function Told({ text }: { text: string }) {
  return <>{text.split(/(baga[a-z2-7]{40,})/).map((part, i) => (i % 2 ? <Cid key={i} cid={part} href={link('pieces', part)} /> : <Said key={i} text={part} />))}</>
}

function Copies({ content }: { content: Content }) {
  const deals = (content.deals ?? []) as (Deal | (typeof content.deals & object)[number])[]
  if (isStaged(content)) return <section aria-label="Copies"><h2>Copies</h2><Empty title="No copies requested.">Push a storage config for this CID to set the number of copies.</Empty></section>
  if (isRemoved(content)) return deals.length > 0 ? <section aria-label="Copies"><h2>Deals</h2><DealRows deals={deals} /></section> : null
  return (
    <section aria-label="Copies">
      <h2>Copies</h2>
      <CopiesLine copies={promisedOf(content.copies, deals)} deals={deals} />
      {deals.length > 0 ? <DealRows deals={deals} /> : <Empty title="No deals yet.">{content.pieces?.length ? 'The content is packed. The status details below explain why no provider has it yet.' : 'Deals are proposed after the content is packed into a piece.'}</Empty>}
    </section>
  )
}

/// That it lies in its pieces, for anyone to check without this node.
function ProofLink({ c }: { c: Content }) {
  return <a href={`${base}/contents/${c.id}/proof`} download={`${c.cid}.proof.json`} title="Anyone can verify the proof with weir piece verify, given only the piece CID">Download inclusion proof</a>
}

/// Whether it could be had again without this node: a content in several pieces needs a deal of each.
function whereItIs(c: Content): string {
  if (isRemoved(c)) return 'Deleted'
  if (c.verdict === 'lost') return 'Lost: neither this node nor any provider has a copy'
  if (c.local) return 'On this node'
  const held = (piece: string) => c.deals?.some((d) => d.state === 'active' && (d.piece ?? piece) === piece)
  return c.pieces?.length && c.pieces.every(held) ? 'Offloaded to providers' : 'Offloaded, and some parts have no active deal'
}

function Place({ c }: { c: Content }) {
  const pieces = c.pieces ?? []
  const none = isStaged(c) || isRemoved(c) ? 'None' : 'None yet'
  return (
    <section aria-label="Details">
      <h2>Details</h2>
      <Facts
        rows={[
          ['CID', <><Cid cid={c.cid} head={16} /> <a href={link('dag', c.cid)}>Explore</a></>],
          ['Size', <><Bytes n={c.size} /> in {isRemoved(c) ? plural(c.files, 'file') : <a href={link('files', c.id)}>{plural(c.files, 'file')}</a>}</>],
          ['Blocks', <>{count(c.blocks)} (<Bytes n={c.dagSize} /> deduplicated)</>],
          ['Verdict', isRemoved(c) ? 'Deleted' : <VerdictWord of={c} dated />],
          ['Local copy', whereItIs(c)],
          ...(at.value === null ? [['Pins', <Pinned cid={c.cid} />] as [string, ComponentChildren]] : []),
          ['Desired copies', isStaged(c) ? 'None (staged)' : isRemoved(c) ? 'None (deleted)' : c.copies === 0 ? 'None (cold storage disabled)' : count(c.copies)],
          ['Bucket', c.bucket ? <a href={link('buckets', c.bucket)}>{bucketTitle(c.bucketName || nameOf('bucket', c.bucket))} <span class="quiet">{shortId(c.bucket)}</span></a> : none],
          [pieces.length > 1 ? 'Pieces' : 'Piece', pieces.length ? pieces.map((p) => <Cid key={p} cid={p} href={link('pieces', p)} head={12} />) : none],
          ...(pieces.length ? [['Proof', <ProofLink c={c} />] as [string, ComponentChildren]] : []),
          ['Owner', <Owner owner={c.owner} />],
          ['Added', <When ms={c.created} />],
        ]}
      />
    </section>
  )
}

function OpenButton({ c }: { c: Content }) {
  return <a class="button" href={link('files', c.id)}>{useIsFolder(c) ? 'Browse files' : 'View file'}</a>
}

export function ContentPage({ id }: { id: string }) {
  const { value: c, error, reload } = useRecord<Content>({ path: `/contents/${id}`, concerns: concerns(id) })
  if (!c && error?.status === 404 && /^(baf|Qm)/.test(id))
    return <Empty title="Several contents can share this CID."><a href={`${link('files')}?q=${id}`}>Search for this CID</a></Empty>
  if (!c) return error ? <Trouble error={error} command="weir ls" retry={reload} /> : <Waiting />
  return (
    <article>
      <Crumbs trail={[['Files', link('files')]]} here={shown(c.name)} />
      <Answer big={shown(c.name)} sentence="">
        {c.pieces?.length === 1 && <ApproveButton piece={c.pieces[0]} problem={c.problem} />}
        {!isRemoved(c) && <OpenButton c={c} />}
        <Menu label={`Actions for ${shown(c.name)}`} choices={() => choicesFor(c, () => go('/files'))} text="Actions ⋯" />
      </Answer>
      <LifeLine state={c.state} life={c.life} staged={isStaged(c)} lost={c.verdict === 'lost'} />
      {isStaged(c) && <StagedLine c={c} />}
      {isRemoved(c) && <RemovedLine c={c} />}
      <ProblemLine problem={c.problem} />
      <div class="halves">
        <div>
          <Copies content={c} />
          <Explained content={c} />
        </div>
        <div>
          <Place c={c} />
          <History subject={id} others={[...(c.pieces ?? []), ...(c.deals ?? []).map((d) => d.uuid)]} />
        </div>
      </div>
    </article>
  )
}
