import type { Deal, Piece } from '../api/types'
import { CopiesLine } from '../drawings/copies'
import { promisedOf } from '../drawings/marks'
import { useRecord } from '../live/record'
import { Answer, Crumbs } from '../parts/answer'
import { History } from '../parts/history'
import { Rejections, Selected } from '../parts/rejections'
import { Bytes, Cid, Command, Facts, When } from '../parts/text'
import { ProblemLine, Trouble, Waiting } from '../parts/trouble'
import { link } from '../routes'
import { bytes, count } from '../words/amounts'
import { shortCid, shortId } from '../words/names'
import { weir } from '../words/shell'
import { shown } from '../words/shown'
import { ApproveButton } from './approve'
import { DealRows } from './dealtable'
import { statusOf } from './pieces'

interface Inside { content: string; name: string; size: number; part: number; parts: number; segment: number }
type Full = Piece & { contentList?: Inside[] }

function ContentsIn({ piece }: { piece: Full }) {
  const list = piece.contentList ?? []
  if (list.length === 0) return null
  return (
    <section aria-label="Contents">
      <h2>Contents</h2>
      <ul class="plain-list">
        {list.slice(0, 200).map((c) => (
          <li key={`${c.content}/${c.part}`} class="row">
            <a href={link('contents', c.content)}>{shown(c.name)}</a>
            <span class="quiet">
              {bytes(c.size)}, segment {c.segment + 1}{c.parts > 1 ? `, part ${c.part + 1} of ${c.parts}` : ''}
            </span>
          </li>
        ))}
      </ul>
      {list.length > 200 && <p class="quiet">{count(list.length - 200)} more are not shown.</p>}
    </section>
  )
}

function Chosen({ piece }: { piece: Full }) {
  const s = piece.selection
  if (!s) return null
  return (
    <section aria-label="Selection">
      <h2>Provider selection</h2>
      <Selected selection={s} />
      <Rejections rows={s.rejections} />
    </section>
  )
}

export function PiecePage({ cid }: { cid: string }) {
  const { value: p, error, reload } = useRecord<Full>({
    path: `/pieces/${cid}`,
    concerns: (c) => c.key === cid || (c.table === 'deals' && c.record?.piece === cid),
  })
  if (!p) return error ? <Trouble error={error} command="weir piece ls" retry={reload} /> : <Waiting />
  const deals = (p.deals ?? []) as Deal[]
  return (
    <article>
      <Crumbs trail={[['Pieces', link('pieces')]]} here={shortCid(cid, 12)} />
      <Answer big={bytes(p.paddedSize)} sentence="piece" more={`Status: ${statusOf(p)} · Contents: ${count(p.contents)} · Segments: ${count(p.segments)}`}>
        <ApproveButton piece={cid} problem={p.problem} />
      </Answer>
      <ProblemLine problem={p.problem} />
      <div class="halves">
        <div>
          <section aria-label="Copies">
            <h2>Copies</h2>
            <CopiesLine copies={promisedOf(p.copies, deals)} deals={deals} />
            {p.copies === 0 && <p class="quiet">This piece has no replication target of its own. Its deals follow the storage config of an FFS instance.</p>}
            {deals.length > 0 && <DealRows deals={deals} />}
          </section>
          <Chosen piece={p} />
        </div>
        <div>
          <section aria-label="Details">
            <h2>Details</h2>
            <Facts
              rows={[
                ['Piece CID', <Cid cid={p.cid} head={16} />],
                ['Root CID', <Cid cid={p.root} head={16} />],
                ['Padded size', <Bytes n={p.paddedSize} />],
                ['Encrypted', p.encrypted ? 'Yes. Providers get only ciphertext.' : 'No. Anyone can fetch its data from a provider.'],
                ['Payload size', <Bytes n={p.payloadSize} />],
                ['Local file', p.local ? 'On this node, available to providers' : 'Offloaded'],
                ['Bucket', p.bucket ? <a href={link('buckets', p.bucket)}>{shortId(p.bucket)}</a> : '—'],
                ['Built', <When ms={p.created} />],
              ]}
            />
            <p><Command line={weir('piece show', [p.cid])} /></p>
          </section>
          <ContentsIn piece={p} />
          <History subject={cid} others={deals.map((d) => d.uuid)} />
        </div>
      </div>
    </article>
  )
}
