// Searches the paths of one or more collections. The node examines a limited number for each request.
import { useEffect, useState } from 'preact/hooks'
import type { Collection, CollectionEntry } from '../../api/generated'
import { asError, getNow } from '../../api/http'
import { onTransaction } from '../../live/feed'
import type { Loaded } from '../../live/record'
import type { Items } from '../../live/resource'
import { throttle } from '../../live/throttle'
import { Listing } from '../../parts/listing'
import { Empty } from '../../parts/trouble'
import { entryColumns, keyOf, type Located } from './entries'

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

export function SearchResults({ collections, q }: { collections: Collection[]; q: string }) {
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
    <>
      <Listing label="Search results" loaded={loaded} columns={entryColumns(true)} keyOf={keyOf} empty={<Empty title="No path contains this text." />} />
      {loaded.value?.items.length === maxResults && <p class="quiet pager">Only the first {maxResults} matches are shown.</p>}
    </>
  )
}
