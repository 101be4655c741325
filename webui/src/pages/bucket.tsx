import type { ComponentChildren } from 'preact'
import { at } from '../api/http'
import type { Bucket, Content } from '../api/types'
import { Level } from '../drawings/level'
import { useList } from '../live/list'
import { useRecord } from '../live/record'
import { Answer, Crumbs } from '../parts/answer'
import { agePart, dueWords } from '../parts/bucketage'
import { ask } from '../parts/dialog'
import { Owner } from '../parts/owner'
import { Table } from '../parts/table'
import { Cid, EpochTime, Facts, When } from '../parts/text'
import { Empty, ProblemLine, Trouble, Waiting } from '../parts/trouble'
import { link } from '../routes'
import { bytes, count } from '../words/amounts'
import { bucketTitle, shortId } from '../words/names'
import { weir } from '../words/shell'
import { shown } from '../words/shown'
import { duration } from '../words/time'
import { node, tenant } from '../live/node'
import { session } from '../live/session'
import { AddButtons, useDropTarget } from '../upload/drop'
import { CloseBucket } from './closebucket'
import { contentList } from './contentlist'
import { contentColumns } from './contenttable'

type Row = [string, ComponentChildren]

function BucketFacts({ b }: { b: Bucket }) {
  const seconds = b.every * (node.value?.epochSeconds || 30)
  return (
    <Facts
      rows={[
        ['Status', dueWords(b)],
        ['Contents', count(b.count)],
        ...(session.value?.admin ? [['Owner', <Owner owner={b.owner} />] as Row] : []),
        ['Name', b.name ? shown(b.name) : 'global'],
        ['Size threshold', b.threshold ? bytes(b.threshold) : 'None'],
        ['Max contents', count(b.maxCount)],
        ['Schedule', b.every ? `Every ${duration(seconds)}` : 'None'],
        ...(b.encryption === 'on' || b.encryption === 'off' ? [['Encryption', b.encryption === 'on' ? 'On' : 'Off'] as Row] : []),
        ...(b.readyAt < 0 ? [['Closes by', <EpochTime epoch={b.dueAt} />] as Row] : []),
        ['Created', <When ms={b.created} />],
        ...(b.readyAt < 0 ? [] : [['Closed', <EpochTime epoch={b.readyAt} />] as Row]),
        ...(b.completeAt < 0 ? [] : [['Packed', <EpochTime epoch={b.completeAt} />] as Row]),
        ['Pieces', b.pieces.length ? b.pieces.map((p) => <Cid key={p} cid={p} href={link('pieces', p)} head={12} />) : 'None yet'],
      ]}
    />
  )
}

export function BucketPage({ id }: { id: string }) {
  const { value: b, error, reload } = useRecord<Bucket>({ path: `/buckets/${id}`, concerns: (c) => c.table === 'buckets' && c.key === id })
  const list = useList<Content>(contentList({ q: '', state: '', bucket: id }))
  useDropTarget(b?.name ? { bucket: b.name } : {}, b?.name ?? '')
  if (!b) return error ? <Trouble error={error} command="weir bucket ls" retry={reload} /> : <Waiting />
  const open = b.state === 'init' && b.ready === 'open' && at.value === null
  const takes = open && !tenant.value // what an instance adds is staged outside of buckets
  return (
    <article>
      <Crumbs trail={[['Buckets', link('buckets')]]} here={`${bucketTitle(b.name)} ${shortId(b.id)}`} />
      <Answer big={bytes(b.size)} sentence={`in bucket ${bucketTitle(b.name)}`}>
        {takes && <AddButtons />}
        {open && b.count > 0 && <button type="button" onClick={() => ask(<CloseBucket bucket={b} />)}>Close and pack</button>}
      </Answer>
      <ProblemLine problem={b.problem} />
      <div class="bucket-head">
        <Level bucket={b} age={agePart(b)} />
        <BucketFacts b={b} />
      </div>
      <Table
        list={list}
        columns={contentColumns.value}
        label={`Contents of ${bucketTitle(b.name)}`}
        href={(c) => link('contents', c.id)}
        empty={<Empty title="This bucket is empty." command={weir('add', ['PATH'], { bucket: b.name || 'NAME' })}>{takes && b.name ? 'Drop files on this page to add them to the bucket.' : ''}</Empty>}
        command={weir('bucket show', [b.name || b.id])}
        things={['content', 'contents']}
      />
    </article>
  )
}
