import type { Content } from '../api/types'
import { SixInRow } from '../drawings/six'
import { useIsFolder } from '../live/folders'
import { Menu } from '../parts/menu'
import { Owner, withOwner } from '../parts/owner'
import { Bytes, Cid, When } from '../parts/text'
import { hasProblem } from '../parts/trouble'
import { link } from '../routes'
import { count } from '../words/amounts'
import { contentStates, isStaged } from '../words/names'
import { shown } from '../words/shown'
import { choicesFor } from './contentactions'

function Name({ c }: { c: Content }) {
  const folder = useIsFolder(c)
  return (
    <span class="file-name">
      <svg viewBox="0 0 16 16" class="kind" aria-hidden="true">
        <path d={folder ? 'M1.5 4h4.5l1.5 1.800h7v7.700h-13z' : 'M3.5 1.5h6l3 3v10h-9zM9.5 1.5v3h3'} />
      </svg>
      <a href={folder ? link('files', c.id) : link('contents', c.id)} title={c.name}>
        {shown(c.name)}
      </a>
    </span>
  )
}

function State({ c }: { c: Content }) {
  const wrong = hasProblem(c.problem)
  const lost = c.verdict === 'lost'
  return (
    <span class={`state-word ${c.state} ${wrong ? 'wait' : ''}`} title={wrong ? c.problem.message : isStaged(c) ? 'No deals are made until a storage config is pushed for this CID.' : undefined}>
      {lost ? <b class="loss">Lost</b> : isStaged(c) ? 'Staged' : (contentStates[c.state] ?? c.state)}
      {c.verdict === 'at-risk' && <span class="wait"> · At risk</span>}
      {wrong && !lost && (c.problem.code === 'needs-approval' ? ' · Needs approval' : ' · Blocked')}
      {c.local || lost ? '' : ' · Offloaded'}
    </span>
  )
}

export const contentColumns = withOwner<Content>([
  { key: 'name', head: 'Name', width: 'minmax(160px, 3fr)', cell: (c) => <Name c={c} />, narrow: 'main' },
  {
    key: 'six', head: 'Copies', width: '112px', narrow: 'side',
    cell: (c) => (
      <a href={link('contents', c.id)} class="plain" tabIndex={-1}>
        <SixInRow copies={isStaged(c) ? 0 : c.copies} deals={c.deals ?? []} />
      </a>
    ),
  },
  { key: 'state', head: 'Status', width: 'minmax(130px, 1.6fr)', cell: (c) => <State c={c} />, narrow: 'sub' },
  { key: 'size', head: 'Size', width: '84px', right: true, cell: (c) => <Bytes n={c.size} />, narrow: 'end' },
  { key: 'files', wide: true, head: 'Files', width: '64px', right: true, cell: (c) => count(c.files) },
  { key: 'cid', wide: true, head: 'CID', width: '132px', cell: (c) => <Cid cid={c.cid} /> },
  { key: 'created', head: 'Added', width: '212px', cell: (c) => <When ms={c.created} /> },
  { key: 'menu', head: <span class="hidden">Actions</span>, width: '36px', right: true, cell: (c) => <Menu label={`Actions for ${shown(c.name)}`} choices={() => choicesFor(c)} /> },
], (c) => <Owner owner={c.owner} />)
