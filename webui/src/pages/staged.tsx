// What an instance uploads is staged: no bucket takes it, and a cleanup deletes
// it unless a config that is pushed for its CID says what becomes of it.
import type { VNode } from 'preact'
import { useRef } from 'preact/hooks'
import { at as below, type CidEntry } from '../api/ffs'
import { at } from '../api/http'
import type { Content, Summary } from '../api/types'
import { useList } from '../live/list'
import { useRecord } from '../live/record'
import { Empty } from '../parts/trouble'
import { link } from '../routes'
import { count } from '../words/amounts'
import { isStaged } from '../words/names'
import { shortName } from '../words/shown'
import { contentList } from './contentlist'

export function instanceOf(c: Content): string {
  return c.owner.startsWith('ffs/') ? c.owner.slice(4) : ''
}

export function pushLink(c: Content): string {
  return link('ffs', instanceOf(c), 'push', c.cid)
}

function Push({ c }: { c: Content }) {
  return at.value === null ? <a class="button" href={pushLink(c)}>Push config</a> : null
}

/// On its own page: a config may be there already, whose job has not come to it.
export function StagedLine({ c }: { c: Content }) {
  const of = instanceOf(c)
  const { value: entry } = useRecord<CidEntry>({ path: below(of, 'cids', c.cid), concerns: (x) => x.table === 'ffs-cids' && x.key === `${of}/${c.cid}` })
  if (!entry || at.value !== null)
    return (
      <p class="row staged">
        <span><b>This content is staged.</b> Push a storage config to keep it. Otherwise the next cleanup deletes it.</span>
        <Push c={c} />
      </p>
    )
  const kept = entry.running || entry.queued
  return (
    <p class="row staged">
      <span><b>This content is staged and has a storage config.</b> {kept ? 'A job is queued or running to apply it.' : 'Until a job succeeds, a cleanup can delete the content.'}</span>
      <a class="button" href={link('ffs', of, 'cids', c.cid)}>View storage config</a>
    </p>
  )
}

/// More are in the list of files.
const most = 5

function StagedOnes({ none }: { none: VNode | null }) {
  const list = useList<Content>({ ...contentList({ q: '', state: 'stored', bucket: '' }), keep: isStaged, named: 'staged' })
  const all = list.order.map((k) => list.items.get(k)).filter((c): c is Content => !!c)
  if (all.length === 0) return list.complete || list.error ? none : null
  return (
    <>
      <p><b>Staged contents ({count(all.length)}{list.complete ? '' : '+'})</b></p>
      <p>Staged contents get no deals until you push a storage config.</p>
      <ul class="attention">
        {all.slice(0, most).map((c) => (
          <li key={c.id}>
            <p class="row"><a href={link('contents', c.id)} title={c.name}>{shortName(c.name, 30)}</a> <Push c={c} /></p>
          </li>
        ))}
      </ul>
      {all.length > most && <p><a href={`${link('files')}?state=stored`}>View all</a></p>}
    </>
  )
}

/// What is staged, or `none`. Asked for when something is stored and in no bucket, which is rare but for that.
export function Staged({ summary, none }: { summary: Summary; none: VNode | null }) {
  const some = useRef(false)
  some.current ||= (summary.byState.stored?.count ?? 0) > 0
  return some.current ? <StagedOnes none={none} /> : none
}

/// Of an instance that has nothing here yet.
export function FirstStaged() {
  return (
    <Empty title="Drop files or folders anywhere on this page." command="weir ffs stage FILE">
      Uploads are staged until you push a storage config. The config requests a hot copy on this node, deals with providers, or both.
    </Empty>
  )
}
