// Searches the paths of all collections. The node examines a limited number for each request.
import { useEffect, useState } from 'preact/hooks'
import type { Collection, CollectionEntry } from '../../api/generated'
import { asError, getNow } from '../../api/http'
import { onTransaction } from '../../live/feed'
import type { Loaded } from '../../live/record'
import type { Items } from '../../live/resource'
import { throttle } from '../../live/throttle'
import { ask } from '../../parts/dialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { Bytes } from '../../parts/text'
import { VerdictWord } from '../../parts/verdict'
import { shown } from '../../words/shown'
import { Preview } from '../preview'
import { entryItem, type Located } from './entries'
import { folderLink } from './manage'

const maxResults = 200

async function search(collections: Collection[], q: string, signal: AbortSignal): Promise<Located[]> {
  const found: Located[] = []
  for (const parent of collections)
    for (let after: string | null | undefined = ''; after != null && found.length < maxResults; ) {
      const page: Items<CollectionEntry> = await getNow(`/collections/${parent.id}/entries`, { q, after, recursive: true, limit: maxResults }, signal)
      found.push(...page.items.filter((e) => !e.path.endsWith('/')).map((e) => ({ ...e, parent })))
      after = page.next
    }
  return found.slice(0, maxResults)
}

const folderOf = (e: Located) => e.path.replace(/[^/]*$/, '')

const columns: ListingColumn<Located>[] = [
  ['Name', (e) => {
    const item = entryItem(e, folderOf(e))
    return <button type="button" class="as-link" onClick={() => ask(<Preview files={[item]} />)}><bdi>{shown(item.name)}</bdi></button>
  }, 'name'],
  ['Folder', (e) => <a href={folderLink(e.parent.id, folderOf(e))}><bdi>{shown(`${e.parent.name}/${folderOf(e)}`)}</bdi></a>, 'value'],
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
      <Listing label="Matching files" loaded={loaded} columns={columns} keyOf={(e) => `${e.parent.id}/${e.path}`} empty={<p class="quiet">No path contains this text.</p>} />
      {loaded.value?.items.length === maxResults && <p class="quiet pager">Only the first {maxResults} matches are shown.</p>}
    </section>
  )
}
