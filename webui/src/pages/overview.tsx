// Is my data safe? One sentence and one bar; then what moves, then what waits.
import { useEffect, useState } from 'preact/hooks'
import type { Attention as AttentionItem, Bucket, Summary, WeirEvent } from '../api/types'
import { at, send } from '../api/http'
import { Course } from '../drawings/course'
import { FlowSection } from '../drawings/flowplot'
import { Lesson } from '../drawings/lesson'
import { Level } from '../drawings/level'
import { Safety } from '../drawings/safety'
import { followEvents, upToThen } from '../live/events'
import { useList } from '../live/list'
import { hasChain, tenant } from '../live/node'
import { attentionCount, recoveryWarnings } from '../live/recovery'
import { session } from '../live/session'
import { summary, summaryError } from '../live/summary'
import { Answer } from '../parts/answer'
import { agePart, dueWords } from '../parts/bucketage'
import { grouped, GroupWords } from '../parts/eventline'
import { Owner } from '../parts/owner'
import { Command, Said, When } from '../parts/text'
import { say } from '../parts/toast'
import { Empty, Trouble, Waiting } from '../parts/trouble'
import { link } from '../routes'
import { bytes, count, plural } from '../words/amounts'
import { firstSentence } from '../words/ffs'
import { bucketTitle, capitalized, shortCid, subjectRoute } from '../words/names'
import { weir } from '../words/shell'
import { shortName } from '../words/shown'
import { ApproveButton } from './approve'
import { Cost } from './cost'
import { LookAt } from './ffs/lookat'
import { CheckText, Recoverable } from './recoverable'
import { WarmFunds } from './warmfunds'
import { FirstStaged, Staged } from './staged'
import { AddButtons } from '../upload/drop'
import { absolute } from '../words/time'

function Sentence({ s }: { s: Summary }) {
  if (s.contents.count === 0) return <Answer big="No data" sentence="is stored on this node yet"><AddButtons /></Answer>
  const { replicated, underReplicated, lost } = s.health
  const has = (n: number, one: string, many: string) => n > 0 && (n === 1 ? one : `${count(n)} ${many}`)
  const sentences = [
    replicated.count === s.contents.count && 'All data is fully replicated.',
    has(lost.count, '1 content is lost.', 'contents are lost.'),
    has(underReplicated.count, '1 content is under-replicated.', 'contents are under-replicated.'),
    has(s.unrepaired, '1 content will not be repaired automatically.', 'contents will not be repaired automatically.'),
    has(s.health.unprotected.count, '1 content is only on this node.', 'contents are only on this node.'),
    has(s.health.inProgress.count, '1 content is being replicated.', 'contents are being replicated.'),
    has(attentionCount.value, '1 item needs attention.', 'items need attention.'),
    s.keptUntil > 0 && `As of ${absolute(s.asOf)}, providers keep the replicated data at least until ${absolute(s.keptUntil)}.`,
  ]
  return (
    <Answer big={bytes(s.contents.bytes)} sentence={`in ${plural(s.contents.count, 'content')}`} more={sentences.filter(Boolean).join(' ')}>
      <AddButtons />
    </Answer>
  )
}

function First() {
  if (tenant.value) return <FirstStaged />
  return (
    <>
      <Empty title="Drop files or folders anywhere on this page." command="weir add PATH…">
        A folder becomes a collection. Each file becomes a content and moves through the stages below. It is fully replicated when all its copies (six by
        default) are active with different storage providers.
      </Empty>
      <Lesson />
    </>
  )
}

function Buckets() {
  const list = useList<Bucket>({
    path: '/buckets',
    params: { state: 'init' },
    table: 'buckets',
    key: (b) => b.id,
    match: (b) => b.state === 'init',
    compare: (a, b) => a.name.localeCompare(b.name) || b.created - a.created,
  })
  const shown = list.order.slice(0, 8).map((k) => list.items.get(k)!).filter(Boolean)
  return (
    <section aria-label="Buckets">
      <h2><a href={link('buckets')}>Buckets</a></h2>
      {list.error && <Trouble error={list.error} />}
      {shown.length === 0 && list.complete && <p class="quiet">No buckets are open. {tenant.value ? 'A bucket opens when a storage config needs one.' : 'A bucket opens with the next upload.'}</p>}
      <ul class="levels">
        {shown.map((b) => (
          <li key={b.id}>
            <a class="plain" href={link('buckets', b.id)}>
              <b title={b.name}>{bucketTitle(b.name)} <span class="quiet">{plural(b.count, 'content')}</span></b>
              <Level bucket={b} age={agePart(b)} />
              <span class="quiet">{dueWords(b)}</span>
            </a>
          </li>
        ))}
      </ul>
    </section>
  )
}

/// The node's advice as a button or the command that does it.
function Remedy({ item, to }: { item: AttentionItem; to: string | null }) {
  if (item.action === 'push' && item.count === 1)
    return (
      <p class="row">
        <a class="button" href={link(...item.owner.split('/'), 'push', item.subject)}>Push config</a>
        {to && <a class="button" href={'#' + to}>View</a>}
      </p>
    )
  const restore = () =>
    send('POST', `/contents/${item.subject}/restore`).then(
      () => say('The content is being restored from a provider.'),
      (e) => say((e as Error).message, true),
    )
  const commands: Record<string, string> = {
    'add-escrow': 'weir wallet add-escrow 2FIL',
    'weir piece approve': weir('piece approve', [item.pieces === 1 ? item.subject : 'PIECE']),
  }
  const line = commands[item.action] ?? (item.action.startsWith('weir ') ? item.action : '')
  const plain = line || ['show', 'explain', 'restore', 'push', ''].includes(item.action) ? '' : item.action
  return (
    <p class="row">
      {item.kind === 'piece' && item.pieces === 1 && <ApproveButton piece={item.subject} problem={item.problem} />}
      {plain && <span class="act">{capitalized(plain)}</span>}
      {line && <Command line={line} />}
      {item.action === 'restore' && item.count === 1 && <button type="button" onClick={() => void restore()}>Restore</button>}
      {to && <a class="button" href={'#' + to}>{item.count > 1 && item.pieces !== 1 ? 'View all' : 'View details'}</a>}
    </p>
  )
}

const kindNames: Record<string, string> = { config: 'content', chain: 'content' }

/// Of many with one cause the list that they are in is shown, not the first of them.
function placeOf({ kind, subject, owner, count, pieces }: AttentionItem): string | null {
  if (kind === 'chain') return null
  if (kind === 'job' && !owner.startsWith('ffs/')) return '/jobs'
  if (pieces > 1) return '/pieces'
  if (pieces === 1 || count <= 1) return subjectRoute(`${kind}.problem`, subject, owner)
  return kind === 'config' ? `/${owner}` : kind === 'bucket' || kind === 'deal' ? `/${kind}s` : '/files'
}

function AttentionRow({ item }: { item: AttentionItem }) {
  const to = placeOf(item)
  const kind = kindNames[item.kind] ?? item.kind
  const many = item.kind === 'chain' ? plural(item.count, kind) : item.pieces > 1 ? plural(item.pieces, 'piece') : item.pieces === 0 && item.count > 1 ? plural(item.count, kind) : ''
  const [first] = firstSentence(item.problem.message)
  const facts = [!many && capitalized(kind), item.pieces > 0 && item.count > 0 && plural(item.count, 'content')].filter(Boolean)
  const name = many || (item.name ? shortName(item.name, 30) : shortCid(item.subject, 14))
  return (
    <li>
      <p>
        <b>{to ? <a href={'#' + to} title={many ? undefined : item.subject}>{name}</a> : name}</b>{' '}
        <span class="quiet">{facts.join(' · ')}</span>
        {session.value?.admin && item.count === 1 && item.owner && <span class="quiet"> · Owner: <Owner owner={item.owner} /></span>}
      </p>
      <p title={item.problem.message}><Said text={first} /></p>
      <Remedy item={item} to={to} />
    </li>
  )
}

function Nothing({ s }: { s: Summary }) {
  if (s.health.replicated.count < s.contents.count && !hasChain.value) return <p>No deals can be made until the node is connected to a chain.</p>
  if (recoveryWarnings.value.length > 0) return null
  return <p class="quiet">Nothing needs your attention.{(s.byState.degraded?.count ?? 0) > 0 && ' Missing copies are being replaced automatically.'}</p>
}

const firstShown = 12

function Attention({ s }: { s: Summary }) {
  const [all, setAll] = useState(false)
  const items = all ? s.attention : s.attention.slice(0, firstShown)
  const warnings = recoveryWarnings.value.map((check) => <li key={check.name}><p><b>Recovery</b></p><p><CheckText check={check} /></p></li>)
  const hasAny = items.length + warnings.length > 0
  return (
    <section aria-label="Needs attention" class={hasAny ? 'needs' : ''}>
      <h2>Needs attention</h2>
      {hasAny && <ul class="attention">{items.map((a) => <AttentionRow key={a.kind + a.subject + a.problem.message} item={a} />)}{warnings}</ul>}
      {items.length < s.attention.length && <p><button type="button" onClick={() => setAll(true)}>Show all {count(s.attention.length)}</button></p>}
      {all && s.needs > items.length && <p class="quiet">Showing the {count(items.length)} most serious of {count(s.needs)} items.</p>}
      <Staged summary={s} none={s.attention.length ? null : <Nothing s={s} />} />
    </section>
  )
}

const leastLines = 10
const mostLines = 40
const usedAbove = 900
const lineRoom = 36

/// As many lines as a tall screen has room for beside what is above them.
function useLines(): number {
  const fitting = () => Math.max(leastLines, Math.min(mostLines, Math.floor((innerHeight - usedAbove) / lineRoom)))
  const [lines, setLines] = useState(fitting)
  useEffect(() => {
    const measure = () => setLines(fitting())
    addEventListener('resize', measure)
    return () => removeEventListener('resize', measure)
  }, [])
  return lines
}

/// Steps in between, which come with each that is told; the page of the events has them.
const steps = new Set(['bucket.filled', 'job.progress', 'allocation.changed', 'allocation.removed', 'replica.stored', 'replica.released'])
const isNews = (e: WeirEvent) => !steps.has(e.kind)

function LastEvents() {
  useEffect(followEvents, [])
  const lines = grouped(upToThen.value, useLines(), isNews)
  return (
    <section aria-label="Recent events">
      <h2><a href={link('events')}>Recent events</a></h2>
      {lines.length === 0 && <p class="quiet">No events yet.</p>}
      <ol class="ticker">
        {lines.map((group) => (
          <li key={group.key}><GroupWords group={group} /> <When ms={group.time} /></li>
        ))}
      </ol>
    </section>
  )
}

export function OverviewPage() {
  const s = summary.value
  if (!s) return summaryError.value ? <Trouble error={summaryError.value} command="weir ls" /> : <Waiting />
  const some = s.contents.count > 0
  return (
    <div class="overview">
      <Sentence s={s} />
      {some ? <Safety summary={s} /> : <First />}
      {some && <Course summary={s} />}
      {some ? (
        <div class="halves">
          <div>
            <Buckets />
            {/* It is of now: in the past it would say what had not happened yet. */}
            {at.value === null && <FlowSection title="Data flow" mode="total" />}
          </div>
          <div>
            <Attention s={s} />
            {at.value === null && hasChain.value && <Cost s={s} />}
            {at.value === null && session.value?.admin && <Recoverable />}
            {at.value === null && session.value?.admin && hasChain.value && <WarmFunds />}
            {at.value === null && <LookAt all />}
          </div>
          <div>
            <LastEvents />
          </div>
        </div>
      ) : (
        <div class="stack">
          {s.attention.length > 0 && <Attention s={s} />}
          {at.value === null && <LookAt all />}
          <LastEvents />
        </div>
      )}
    </div>
  )
}
