// What a search in a folder finds in the folders below it: the node looks, and
// says when that was not all.
import { useEffect, useState } from 'preact/hooks'
import { getNow } from '../api/http'
import type { FoundEntry } from '../api/types'
import { Bytes } from '../parts/text'
import { VerdictWord } from '../parts/verdict'
import { link } from '../routes'
import { shown } from '../words/shown'

interface Answer { entries: FoundEntry[]; whole: boolean; why: string }

const most = 200

export function Below({ id, path, q, verdict, open }: { id: string; path: string[]; q: string; verdict?: string; open: (path: string[], e: FoundEntry) => void }) {
  const [found, setFound] = useState<Answer | null>(null)
  const here = path.join('/')
  useEffect(() => {
    const over = new AbortController()
    setFound(null)
    getNow<Answer>(`/contents/${id}/search`, { q, path: here, limit: most }, over.signal).then(setFound, () => {})
    return () => over.abort()
  }, [id, here, q])
  const rows = found?.entries.map((e) => ({ e, names: e.path.split('/') })).filter((r) => r.names.length > path.length + 1) ?? []
  if (!found || (!rows.length && found.whole)) return null
  return (
    <section class="below" aria-label="Matches in subfolders">
      <h2>Matches in subfolders</h2>
      <table class="small">
        <tbody>
          {rows.map(({ e, names }) => (
            <tr key={e.path}>
              <td class="value">
                {e.type === 'dir' ? (
                  <a href={link('files', id, ...names)}>{names.slice(path.length).map(shown).join(' / ')}</a>
                ) : (
                  <button type="button" class="as-link" onClick={() => open(names.slice(0, -1), e)}>{names.slice(path.length).map(shown).join(' / ')}</button>
                )}
              </td>
              <td><VerdictWord of={{ verdict }} /></td>
              <td class="right">{e.type === 'dir' ? '' : <Bytes n={e.size} />}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {!found.whole && <p class="quiet">The results are incomplete. {found.why}</p>}
    </section>
  )
}
