// What the instance wants of its CIDs, and whether it is so.
import { at, type CidEntry, type CidShown, type FfsDeal, type Instance } from '../../api/ffs'
import type { Change } from '../../api/types'
import { SixInRow } from '../../drawings/six'
import { useList, type LiveList } from '../../live/list'
import { nameOf } from '../../live/names'
import { Answer } from '../../parts/answer'
import { Filter, Search } from '../../parts/search'
import { Table, type Column } from '../../parts/table'
import { Cid, When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { link, route } from '../../routes'
import { bytes, count, plural } from '../../words/amounts'
import { activeOf, standing, standings, type Standing } from '../../words/ffs'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'

const tones: Record<Standing, string> = { running: 'good', queued: 'quiet', wanted: '', stored: 'quiet', behind: 'wait', short: 'wait', lost: 'loss' }

export function StandingWords({ entry }: { entry: CidEntry }) {
  const s = standing(entry)
  return <span class={tones[s]}>{standings[s]}</span>
}

function hotWords(e: CidEntry): string {
  if (e.config.hot.enabled) return e.hot.enabled ? bytes(e.hot.size) : 'Missing'
  return e.hot.enabled ? `${bytes(e.hot.size)} (disabled)` : 'Disabled'
}

/// What its bytes were called when they came; known once deals were wanted of it.
export function ContentName({ entry: e }: { entry: CidEntry }) {
  const name = nameOf('content', e.cold.content)
  return name ? <span class="name" title={name}>{shown(name)}</span> : null
}

function Cold({ entry: e }: { entry: CidEntry }) {
  const n = e.config.cold.repFactor
  if (e.config.cold.enabled) return <SixInRow copies={n} deals={e.deals ?? []} />
  return <span class="quiet">{activeOf(e.deals ?? []) ? 'Disabled, deals remain' : 'Disabled'}</span>
}

/// The deals of its content, as the stream tells of them.
function absorb({ table, record }: Change, list: LiveList<CidEntry>): void {
  if (table !== 'deals' || !record) return
  const deal = record as unknown as FfsDeal
  for (const [key, e] of list.items) {
    const known = e.deals?.some((d) => d.uuid === deal.uuid)
    if (!known && (!deal.content || deal.content !== e.cold.content)) continue
    list.take({ table, key, record: { ...e, deals: [...(e.deals ?? []).filter((d) => d.uuid !== deal.uuid), deal] } })
  }
}

function columnsOf(id: string): Column<CidEntry>[] {
  return [
    { key: 'cid', head: 'CID', width: 'minmax(190px, 2fr)', narrow: 'main', cell: (e) => <span class="file-name"><Cid cid={e.cid} href={link('ffs', id, 'cids', e.cid)} head={10} /> <ContentName entry={e} /></span> },
    { key: 'standing', head: 'Status', width: 'minmax(200px, 1.5fr)', narrow: 'sub', cell: (e) => <StandingWords entry={e} /> },
    { key: 'hot', head: 'Hot', width: 'minmax(110px, 0.6fr)', narrow: 'side', cell: (e) => <><span class="n-in quiet">Hot: </span>{hotWords(e)}</> },
    { key: 'cold', head: 'Cold', width: 'minmax(130px, 0.8fr)', narrow: 'end', cell: (e) => <Cold entry={e} /> },
    { key: 'pushed', head: 'Config pushed', width: '212px', cell: (e) => <When ms={e.pushed} /> },
    { key: 'info', wide: true, head: 'Status updated', width: '212px', cell: (e) => <When ms={e.infoTime} /> },
  ]
}

export function CidsTab({ of }: { of: Instance }) {
  const { query } = route.value
  const q = query.get('q') ?? ''
  const wanted = query.get('stands') ?? ''
  const list = useList<CidEntry>({
    path: at(of.id, 'cids'),
    params: { q },
    table: 'ffs-cids',
    key: (e) => `${e.instance}/${e.cid}`,
    match: (e) => e.instance === of.id && e.cid.startsWith(q),
    keep: (e) => !wanted || standing(e) === wanted,
    named: wanted,
    compare: (a, b) => b.pushed - a.pushed,
    absorb,
    // How it stands is a matter of its deals, too.
    whole: (e) => (wanted ? at(of.id, 'cids', e.cid) : ''),
    // A CID that is new has no deal yet; those that it gets are heard of.
    merge: (old, e: CidEntry & Partial<CidShown>) => ({ ...e, deals: e.deals ?? e.proposals ?? old?.deals ?? [] }),
  })
  const items = [...list.items.values()]
  const number = (s: Standing) => items.filter((e) => standing(e) === s).length
  const rest = (Object.keys(standings) as Standing[]).filter((s) => s !== 'wanted' && number(s) > 0).map((s) => `${standings[s]}: ${count(number(s))}`)
  return (
    <>
      <Answer
        big={list.unknown ? '…' : count(wanted ? list.order.length : number('wanted'))}
        sentence={list.order.length === 0 ? 'CIDs' : wanted ? (list.order.length === 1 ? 'matching CID' : 'matching CIDs') : `of ${list.complete ? '' : 'at least '}${plural(list.order.length, 'CID')} in sync`}
        more={!wanted && rest.join(' · ')}
      >
        <a class="button primary" href={link('ffs', of.id, 'push')}>Push config</a>
      </Answer>
      <div class="tools row">
        <Search label="CID prefix" />
        <Filter label="Status" field="stands" values={Object.entries(standings)} />
      </div>
      <Table
        list={list}
        columns={columnsOf(of.id)}
        label="CIDs"
        href={(e) => link('ffs', of.id, 'cids', e.cid)}
        tone={(e) => (['wait', 'loss'].includes(tones[standing(e)]) ? 'waits' : '')}
        empty={
          <Empty title={q || wanted ? 'No matching CIDs.' : 'No storage configs yet.'} command={weir('ffs push', ['CID'], { instance: of.id })}>
            A storage config declares the desired state of a CID: a hot copy, deals with providers, or both. A job then applies it.
          </Empty>
        }
        command={weir('ffs cids', [], { instance: of.id })}
        things={['CID', 'CIDs']}
      />
    </>
  )
}
