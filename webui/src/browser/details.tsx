// The details pane: what an item is, whether it is safe, and which providers hold it.
import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { Content } from '../api/types'
import { SixInRow } from '../drawings/six'
import { useRecord } from '../live/record'
import { Bytes, Cid, Command, Facts, When } from '../parts/text'
import { ProblemLine } from '../parts/trouble'
import { datesText, meaningOf } from '../parts/verdict'
import { link } from '../routes'
import { count } from '../words/amounts'
import { isStaged, withShort } from '../words/names'
import { shown } from '../words/shown'
import { downloadItems } from './archive'
import { Safety } from './cells'
import { kindNames, type Item } from './item'
import { commandOf, type Selection } from './selection'
import { Thumbnail } from './thumbnail'

type Row = [string, ComponentChildren]

function Copies({ id }: { id: string }) {
  const { value: c } = useRecord<Content>({
    path: `/contents/${id}`,
    concerns: (change, now) => change.key === id || (change.table === 'deals' && !!now?.pieces?.includes(String(change.record?.piece))),
  })
  if (!c) return null
  const holders = (c.deals ?? []).filter((d) => d.state === 'active').map((d) => withShort(d.provider))
  return (
    <Facts rows={[
      ['Copies', <><SixInRow copies={isStaged(c) ? 0 : c.copies} deals={c.deals ?? []} /> <a href={link('contents', id)}>Deals</a></>],
      ['Providers', [...new Set(holders)].sort().join(', ') || 'None yet'],
      ['Local copy', c.local ? 'On this node' : 'None'],
    ]} />
  )
}

export function Details({ item, selection }: { item: Item; selection: Selection }) {
  const closer = useRef<HTMLButtonElement>(null)
  useEffect(() => {
    const before = document.activeElement as HTMLElement | null
    closer.current?.focus({ preventScroll: true })
    return () => before?.focus({ preventScroll: true })
  }, [])
  const close = () => (selection.detailed.value = '')
  const rows: (Row | false)[] = [
    ['Type', kindNames[item.kind]],
    item.size !== undefined && ['Size', <Bytes n={item.size} />],
    !!item.href && item.files !== undefined && ['Files', count(item.files)],
    !!item.linkTarget && ['Points to', shown(item.linkTarget)],
    !!item.modified && [item.owner ? 'Added' : 'Modified', <When ms={item.modified} />],
    item.mode !== undefined && ['Mode', <code>{item.mode.toString(8).padStart(4, '0')}</code>],
    !!item.cid && ['CID', <Cid cid={item.cid} />],
  ]
  return (
    <section class="details" aria-label="Details" onKeyDown={(e) => e.key === 'Escape' && (e.stopPropagation(), close())}>
      <header>
        <h2><bdi>{shown(item.name)}</bdi></h2>
        <button type="button" class="text" ref={closer} onClick={close} aria-label="Close the details">Close</button>
      </header>
      {item.more?.()}
      <Thumbnail item={item} />
      <p><b><Safety item={item} /></b>{item.files !== 0 && <span class="quiet line">{meaningOf(item.verdict)}</span>}<span class="quiet line">{datesText(item)}</span></p>
      <ProblemLine problem={item.problem} />
      <div>
        <Facts rows={rows.filter((row) => row !== false)} />
        {item.contentId && <Copies id={item.contentId} />}
      </div>
      <p class="row">
        <button type="button" onClick={() => downloadItems([item])}>Download</button>
        {item.kind === 'file' && <button type="button" onClick={() => selection.preview(item)}>Preview</button>}
      </p>
      <p><Command line={commandOf(item)} /></p>
    </section>
  )
}
