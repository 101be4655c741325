// Searches the present, renamed and deleted paths of all collections. The node examines a limited number for each request.
import { useEffect, useState } from 'preact/hooks'
import type { Collection, FoundPath } from '../../api/generated'
import { asError, getNow } from '../../api/http'
import { onTransaction } from '../../live/feed'
import type { Loaded } from '../../live/record'
import type { Items } from '../../live/resource'
import { throttle } from '../../live/throttle'
import { ask, Dialog } from '../../parts/dialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { Bytes, When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { VerdictWord } from '../../parts/verdict'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { Preview } from '../preview'
import { entryItem } from './entries'
import { folderLink } from './manage'
import { Versions } from './versions'

interface Located extends FoundPath { parent: Collection }

const maxResults = 200

async function search(collections: Collection[], q: string, signal: AbortSignal): Promise<Located[]> {
  const found: Located[] = []
  for (const parent of collections)
    for (let after: string | null | undefined = ''; after != null && found.length < maxResults; ) {
      const page: Items<FoundPath> = await getNow(`/collections/${parent.id}/find`, { q, after, limit: maxResults }, signal)
      found.push(...page.items.map((e) => ({ ...e, parent })))
      after = page.next
    }
  return found.slice(0, maxResults)
}

const folderOf = (path: string) => path.replace(/[^/]*$/, '')

/** A deleted file opens its versions, from which it can be downloaded or restored. */
function open(e: Located): void {
  const path = e.renamedTo ?? e.path
  if (e.state === 'deleted') ask(<Dialog title={shown(path)} wide><Versions parent={e.parent} path={path} /></Dialog>)
  else ask(<Preview files={[entryItem({ ...e, path }, folderOf(path))]} />)
}

function Status({ e }: { e: Located }) {
  if (e.state === 'present') return <span class="quiet">Present</span>
  return e.renamedTo ? <>Renamed to <bdi>{shown(e.renamedTo)}</bdi></> : <>Deleted <When ms={e.removed} /></>
}

const columns: ListingColumn<Located>[] = [
  ['Name', (e) => <button type="button" class="as-link" onClick={() => open(e)}><bdi>{shown(e.path.slice(folderOf(e.path).length))}</bdi></button>, 'name'],
  ['Folder', (e) => {
    const asOf = e.state !== 'present' && e.removed ? e.modified : 0
    return <a href={folderLink(e.parent.id, folderOf(e.path), asOf)}><bdi>{shown(`${e.parent.name}/${folderOf(e.path)}`)}</bdi></a>
  }, 'value wide'],
  ['Status', (e) => <Status e={e} />, 'value'],
  ['Safety', (e) => <VerdictWord of={e} />, 'narrow'],
  ['Size', (e) => <Bytes n={e.size} />, 'right narrow wide'],
]

export function MatchesInCollections({ collections, q }: { collections: Collection[]; q: string }) {
  const [loaded, setLoaded] = useState<Loaded<Items<Located>>>({ value: null, error: null, loading: true })
  useEffect(() => {
    const abort = new AbortController()
    const load = () => search(collections, q, abort.signal).then(
      (items) => setLoaded({ value: { items }, error: null, loading: false }),
      (problem) => abort.signal.aborted || setLoaded({ value: null, error: asError(problem), loading: false }),
    )
    void load()
    const again = throttle(2000, () => void load())
    const release = onTransaction((t) => t.events.some((e) => e.kind.startsWith('entry.')) && again())
    return () => (abort.abort(), release())
  }, [q, collections.map((c) => c.id).join()])
  return (
    <section class="below" aria-label="Matches in collections">
      <h2>Matches in collections</h2>
      <Listing label="Matching files" loaded={loaded} columns={columns} keyOf={(e) => `${e.parent.id}/${e.path}/${e.renamedTo}`} empty={<Empty title="No present or former path matches." command={weir('find', [q])}>Give a part of a path, or a pattern such as *.jpg.</Empty>} />
      {loaded.value?.items.length === maxResults && <p class="quiet pager">Only the first {maxResults} matches are shown.</p>}
    </section>
  )
}
