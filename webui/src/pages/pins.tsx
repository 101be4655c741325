// Pins: blocks that stay on this node whatever becomes of its contents. They
// are this node's own and not on the event stream, so they are asked for again
// when something may have changed them.
import { useCallback, useEffect } from 'preact/hooks'
import { at, send } from '../api/http'
import type { Pin } from '../api/types'
import { onNode, onTransaction } from '../live/feed'
import { useList, type LiveList } from '../live/list'
import { nameOf } from '../live/names'
import { throttle } from '../live/throttle'
import { Answer, Crumbs } from '../parts/answer'
import { Confirm } from '../parts/confirm'
import { ask } from '../parts/dialog'
import { Menu } from '../parts/menu'
import { Filter, Search } from '../parts/search'
import { Table, type Column } from '../parts/table'
import { Cid, When } from '../parts/text'
import { Empty } from '../parts/trouble'
import { copy } from '../parts/toast'
import { link, route } from '../routes'
import { bytes, count, exactBytes, plural } from '../words/amounts'
import { shortCid, shortId } from '../words/names'
import { weir } from '../words/shell'
import { shown } from '../words/shown'
import { Fetches } from './ipfs/fetches'
import { NewPin } from './newpin'

const keyOf = (p: Pin) => `${p.cid}@${p.owner}`

/// own: the node's; ffs: the hot copy that a config wants; tenant: what an instance pinned itself, whatever its configs say.
type Whose = 'own' | 'ffs' | 'tenant'
const whoseOf = (p: Pin): Whose => (p.owner.startsWith('ffs/') ? 'ffs' : p.owner.startsWith('tenant/') ? 'tenant' : 'own')

const instanceOf = (p: Pin) => (whoseOf(p) === 'own' ? '' : p.owner.slice(p.owner.indexOf('/') + 1))

function Owner({ p }: { p: Pin }) {
  const of = instanceOf(p)
  const hot = whoseOf(p) === 'ffs'
  if (of) return <a href={hot ? link('ffs', of, 'cids', p.cid) : link('ffs', of)} title={`${p.owner}: ${hot ? 'hot copy' : 'pinned by the instance'}`}>{nameOf('instance', of) || shortId(of)}</a>
  return <span title={p.owner}>{p.owner === 'local' ? 'Operator' : shortCid(p.owner, 12)}</span>
}

function Name({ p }: { p: Pin }) {
  if (p.name) return <span title={p.name}>{shown(p.name)}</span>
  const of = whoseOf(p) === 'ffs' ? instanceOf(p) : ''
  return <span class="quiet">{of ? `Hot copy for ${nameOf('instance', of) || shortId(of)}` : 'Unnamed'}</span>
}

function askUnpin(p: Pin, list: LiveList<Pin>): void {
  const owner = p.owner === 'local' ? '' : p.owner
  ask(
    <Confirm
      title={`Unpin ${p.name || shortCid(p.cid)}?`}
      lost={[`The pin on ${plural(p.blocks, 'block')} (${bytes(p.bytes)}). The next garbage collection removes the blocks that nothing else references.`]}
      kept={[
        ...(whoseOf(p) === 'ffs' ? ['The storage config of the instance. It still requests a hot copy, so a repair job would restore it.'] : []),
        'Blocks that are referenced by contents or other pins.',
        'All copies stored with providers.',
      ]}
      verb="Unpin"
      command={weir('pin rm', [p.cid], { owner })}
      run={async () => {
        await send('DELETE', `/pins/${p.cid}${owner ? `?owner=${encodeURIComponent(owner)}` : ''}`)
        list.take({ table: 'pins', key: keyOf(p), record: null })
      }}
      done="The pin was removed."
    />,
  )
}

function columnsOf(list: () => LiveList<Pin>): Column<Pin>[] {
  return [
    { key: 'name', head: 'Name', width: 'minmax(140px, 1.2fr)', narrow: 'main', cell: (p) => <Name p={p} /> },
    { key: 'cid', head: 'CID', width: 'minmax(190px, 1fr)', narrow: 'sub', cell: (p) => <Cid cid={p.cid} head={14} /> },
    { key: 'mode', head: 'Type', width: '80px', cell: (p) => (p.mode === 'recursive' ? 'Recursive' : 'Direct') },
    { key: 'blocks', wide: true, head: 'Blocks', width: '70px', right: true, cell: (p) => count(p.blocks) },
    { key: 'bytes', head: 'Size', width: '84px', right: true, narrow: 'end', cell: (p) => <span title={exactBytes(p.bytes)}>{bytes(p.bytes)}</span> },
    { key: 'owner', head: 'Owner', width: 'minmax(110px, 0.6fr)', cell: (p) => <Owner p={p} /> },
    { key: 'created', head: 'Created', width: '212px', cell: (p) => <When ms={p.created} /> },
    {
      key: 'menu', head: <span class="hidden">Actions</span>, width: '40px', right: true, narrow: 'side',
      cell: (p) => (
        <Menu
          label={`Actions for ${p.name || p.cid}`}
          choices={() => [
            { name: 'Find contents with this CID', href: `${link('files')}?q=${p.cid}` },
            { name: 'Explore', href: link('dag', p.cid) },
            { name: 'Copy CID', run: () => void copy(p.cid) },
            { name: 'Unpin…', run: () => askUnpin(p, list()), loss: true },
          ]}
        />
      ),
    },
  ]
}

const pace = 5000
const slowPace = 15_000
const tables = new Set(['ffs-cids', 'contents'])

/// Pins are not records, and the stream has no word of them: they are asked for again when
/// something came that may have made or taken some, and slowly with the news of the node.
function useFresh(list: LiveList<Pin>): void {
  useEffect(() => {
    if (at.value !== null) return
    const soon = throttle(pace, () => void list.refresh())
    const later = throttle(slowPace, () => void list.refresh())
    const releases = [onTransaction((t) => t.changes?.some((c) => tables.has(c.table)) && soon()), onNode(later)]
    return () => releases.forEach((release) => release())
  }, [list])
}

const owners: [Whose, string][] = [['own', 'Operator and users'], ['ffs', 'FFS hot copies'], ['tenant', 'FFS instances']]

export function PinsPage() {
  const { query } = route.value
  const [q, whose] = [(query.get('q') ?? '').toLowerCase(), query.get('owner') ?? '']
  const list = useList<Pin>({
    path: '/pins',
    table: '',
    key: keyOf,
    compare: (a, b) => b.created - a.created,
    keep: (p) => (!q || p.cid.startsWith(q) || p.name.toLowerCase().includes(q)) && (!whose || whose === whoseOf(p)),
    named: `${q} ${whose}`,
  })
  useFresh(list)
  const refresh = useCallback(throttle(500, () => void list.refresh()), [list])
  if (at.value !== null)
    return <Empty title="Pins are not available for past revisions."><button type="button" class="as-link" onClick={() => (at.value = null)}>Return to the present</button></Empty>
  const sum = [...list.items.values()].reduce((n, p) => n + p.bytes, 0)
  const add = () => ask(<NewPin made={(p) => list.take({ table: 'pins', key: keyOf(p), record: p as unknown as Record<string, unknown> })} />)
  return (
    <>
      <Crumbs trail={[['Files', link('files')]]} here="Pins" />
      <Answer
        big={list.unknown ? '…' : count(list.order.length) + (list.complete ? '' : '+')}
        sentence={list.order.length === 1 ? 'pin' : 'pins'}
        more={list.order.length > 0 && `The total size is ${bytes(sum)}. Shared blocks are counted once for each pin.`}
      >
        <button type="button" class="primary" onClick={add}>New pin</button>
      </Answer>
      <Fetches pinned={refresh} />
      {(list.order.length > 0 || q || whose) && (
        <div class="tools row">
          <Search label="Search names and CIDs" />
          <Filter label="Owner" field="owner" values={owners} />
        </div>
      )}
      <Table
        list={list}
        columns={columnsOf(() => list)}
        label="Pins"
        href={(p) => `${link('files')}?q=${p.cid}`}
        tone={(p) => (list.gone.has(keyOf(p)) ? 'gone' : '')}
        empty={
          q || whose ? <Empty title="No matching pins." command="weir pin ls" /> : <Empty title="No pins yet." command="weir pin add CID">
            A pin keeps a block or a whole DAG on this node even if its content is deleted or offloaded. Pins do not make deals.
          </Empty>
        }
        command="weir pin ls"
        things={['pin', 'pins']}
      />
    </>
  )
}
