// Where is that file? Search first; the six beside each name.
import { at } from '../api/http'
import type { Content } from '../api/types'
import { isFolder } from '../live/folders'
import { useList } from '../live/list'
import { tenant } from '../live/node'
import { summary } from '../live/summary'
import { Answer } from '../parts/answer'
import { Filter, Search } from '../parts/search'
import { Table } from '../parts/table'
import { Empty } from '../parts/trouble'
import { link, route } from '../routes'
import { bytes, count } from '../words/amounts'
import { contentStates } from '../words/names'
import { AddButtons } from '../upload/drop'
import { contentList } from './contentlist'
import { contentColumns } from './contenttable'
import { FirstStaged } from './staged'

const states = Object.entries(contentStates).filter(([s]) => s !== 'removed')

function NothingHere({ searched }: { searched: boolean }) {
  if (searched)
    return (
      <Empty title="No matching contents." command="weir ls">
        Search matches content names and CID prefixes. To search inside a folder, open it first. Deleted contents are not shown.
      </Empty>
    )
  if (tenant.value) return <FirstStaged />
  return (
    <Empty title="No files yet." command="weir add PATH…">
      Drop files or folders anywhere on this page. Weir stores each one on this node first, then replicates it to storage providers.
    </Empty>
  )
}

export function FilesPage() {
  const { query } = route.value
  const filter = { q: query.get('q') ?? '', state: query.get('state') ?? '', bucket: query.get('bucket') ?? '', sort: query.get('sort') ?? '' }
  const list = useList<Content>(contentList(filter))
  const all = summary.value?.contents
  const searched = !!(filter.q || filter.state || filter.bucket)
  return (
    <>
      <Answer
        big={all ? count(all.count) : '…'}
        sentence={all && all.count === 1 ? 'content' : 'contents'}
        more={all && `Total size: ${bytes(all.bytes)}`}
      >
        {at.value === null && <a class="button" href={link('pins')} title="Pinned blocks stay on this node when their content is deleted or offloaded">Pins</a>}
        <AddButtons />
      </Answer>
      <div class="tools row">
        <Search label="Search names and CIDs" />
        <Filter label="Status" field="state" values={states} />
        <Filter label="Sort" field="sort" values={[['size', 'Largest first'], ['name', 'Name']]} none="Newest first" />
        {filter.bucket && (
          <a class="chip" href={link('files')}>
            Filtered by bucket <span aria-hidden="true">×</span><span class="hidden">Clear filter</span>
          </a>
        )}
      </div>
      <Table
        list={list}
        columns={contentColumns.value}
        label="Contents"
        href={(c) => (isFolder(c) ? link('files', c.id) : link('contents', c.id))}
        tone={(c) => (list.gone.has(c.id) ? 'gone' : c.state === 'degraded' || c.state === 'failed' ? 'hurt' : '')}
        empty={<NothingHere searched={searched} />}
        command="weir ls"
        things={['content', 'contents']}
        total={searched ? undefined : all?.count}
      />
    </>
  )
}
