// Browses and searches the index of a data set.
import { useEffect, useState } from 'preact/hooks'
import type { Dataset, DatasetEntry } from '../../api/generated'
import { base, escapePath, getNow, wordsOf } from '../../api/http'
import { Bytes } from '../../parts/text'
import { shown } from '../../words/shown'
import { useSettled, type Paged } from './live'

const pageSize = 100

/** A page of a search can be empty and still have a next one, so pages are read until `wanted` entries are found. */
function useEntries(set: Dataset, path: string, q: string, wanted: number) {
  const [found, setFound] = useState({ items: [] as DatasetEntry[], more: false, loading: true, error: '' })
  useEffect(() => {
    const abort = new AbortController()
    const read = async () => {
      let items: DatasetEntry[] = []
      let after: string | null = ''
      while (after !== null && items.length < wanted) {
        const page: Paged<DatasetEntry> = await getNow(`/datasets/${set.id}/files`, { path, q, after, limit: pageSize }, abort.signal)
        items = [...items, ...page.items]
        after = page.next
        setFound({ items, more: after !== null, loading: after !== null && items.length < wanted, error: '' })
      }
    }
    read().catch((problem) => abort.signal.aborted || setFound({ items: [], more: false, loading: false, error: wordsOf(problem) }))
    return () => abort.abort()
  }, [path, q, wanted])
  return found
}

export function FileBrowser({ set }: { set: Dataset }) {
  const [path, setPath] = useState('')
  const [text, setText] = useState('')
  const [wanted, setWanted] = useState(pageSize)
  const q = useSettled(text.trim())
  const { items, more, loading, error } = useEntries(set, path, q, wanted)
  const open = (folder: string) => () => (setPath(folder), setText(''), setWanted(pageSize))
  const names = path ? path.split('/') : []
  return (
    <section aria-label="Files">
      <h2>Files</h2>
      <input type="search" data-search aria-label="Search this folder" placeholder="Search: *.fits, or part of a path" value={text}
        spellcheck={false} onInput={(e) => (setText(e.currentTarget.value), setWanted(pageSize))} />
      <p>
        {[set.name, ...names].map((name, i) => (
          <span key={i}>{i > 0 && ' / '}<button type="button" class="as-link" onClick={open(names.slice(0, i).join('/'))}>{shown(name)}</button></span>
        ))}
      </p>
      {error && <p class="problem" role="alert">{error}</p>}
      <table class="small" aria-label="Entries">
        <tbody>
          {items.map((entry) => {
            const name = shown(path && entry.path.startsWith(`${path}/`) ? entry.path.slice(path.length + 1) : entry.path)
            return (
              <tr key={entry.path}>
                <td class="first">
                  {entry.type === 'dir' ? <button type="button" class="as-link" onClick={open(entry.path)}>{name}/</button>
                    : entry.type === 'file' ? <a download href={`${base}/datasets/${set.id}/data/${escapePath(entry.path)}`}>{name}</a>
                    : `${name} → ${shown(entry.target ?? '')}`}
                </td>
                <td class="right">{entry.type !== 'symlink' && <Bytes n={entry.size} />}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
      {loading ? <p class="quiet">Reading the index…</p>
        : more ? <button type="button" class="text" onClick={() => setWanted(wanted + pageSize)}>Show more</button>
        : items.length === 0 && !error && <p class="quiet">{q ? 'Nothing matches.' : 'The folder is empty.'}</p>}
    </section>
  )
}
