import type { Deal } from '../api/types'
import { useList } from '../live/list'
import { summary } from '../live/summary'
import { Answer } from '../parts/answer'
import { Filter, Search } from '../parts/search'
import { Table } from '../parts/table'
import { Empty } from '../parts/trouble'
import { link, route } from '../routes'
import { count } from '../words/amounts'
import { dealStates } from '../words/names'
import { dealColumns } from './dealtable'

const onTheWay = ['intended', 'proposed', 'published', 'activated'] as const
const ended = ['rejected', 'failed', 'slashed', 'expired'] as const

/// The digits that tell a provider, of what somebody writes: "f01003", "t01003", "1003"; "" while it is no address.
function numberOf(text: string): string {
  return /^(?:[ft]0)?(\d+)$/i.exec(text.trim())?.[1] ?? ''
}

export function DealsPage() {
  const { query } = route.value
  const state = query.get('state') ?? ''
  const typed = query.get('provider') ?? ''
  const provider = numberOf(typed)
  const list = useList<Deal>({
    path: '/deals',
    params: { state, provider: provider && `f0${provider}` },
    table: 'deals',
    key: (d) => d.uuid,
    match: (d) => (!state || d.state === state) && (!provider || numberOf(d.provider) === provider),
    compare: (a, b) => b.created - a.created || a.provider.localeCompare(b.provider),
  })
  const counts = summary.value?.deals ?? {}
  const sum = (states: readonly (keyof typeof counts)[]) => states.reduce((n, s) => n + (counts[s] ?? 0), 0)
  return (
    <>
      <Answer
        big={summary.value ? count(counts.active ?? 0) : '…'}
        sentence={counts.active === 1 ? 'active deal' : 'active deals'}
        more={summary.value && `In progress: ${count(sum(onTheWay))} · Ended or rejected: ${count(sum(ended))}`}
      />
      <div class="tools row">
        <Search label="Provider ID, such as f01000" field="provider" />
        <Filter label="Status" field="state" values={Object.entries(dealStates)} />
      </div>
      <Table
        list={list}
        columns={dealColumns.value}
        label="Deals"
        href={(d) => link('deals', d.uuid)}
        only={typed && !provider ? (d) => d.provider.includes(typed.toLowerCase().replace(/^[ft]/, '')) : undefined}
        tone={(d) => (d.state === 'slashed' || d.state === 'failed' ? 'hurt' : '')}
        empty={
          <Empty title={state || typed ? 'No matching deals.' : 'No deals yet.'} command="weir deal ls">
            A deal is a provider's on-chain commitment to store a piece. Weir proposes deals as soon as a piece is built.
          </Empty>
        }
        command="weir deal ls"
        things={['deal', 'deals']}
      />
    </>
  )
}
