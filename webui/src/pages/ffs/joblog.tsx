// The log of a CID or of one job: history, then live, the newest first.
import { useEffect, useState } from 'preact/hooks'
import { at, type LogLine } from '../../api/ffs'
import { asError, getNow, type ApiError } from '../../api/http'
import type { Page } from '../../api/types'
import { useReturn } from '../../live/again'
import { follow, generation } from '../../live/feed'
import { forgetRedraw, redraw } from '../../live/redraw'
import { Said, When } from '../../parts/text'
import { Trouble, Waiting } from '../../parts/trouble'
import { link } from '../../routes'
import { shortId, withShort } from '../../words/names'
import { count } from '../../words/amounts'

const kept = 2000
const firstRoom = 60
const pageSize = 1000

/// What was said until now, page by page; the revision that it is complete up to.
async function history(path: string, job: string | undefined, take: (lines: LogLine[]) => void): Promise<number> {
  let upTo = 0
  let after: string | null = null
  do {
    const page: Page<LogLine> = await getNow(path, { job, limit: pageSize, after })
    take(page.items)
    upTo ||= page.revision ?? 0
    after = page.next
  } while (after)
  return upTo
}

function useLog(instance: string, cid: string, job?: string): { lines: LogLine[] | null; error: ApiError | null } {
  const [lines, setLines] = useState<LogLine[] | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  useEffect(() => {
    let [unfollow, over] = [() => {}, false]
    const all = new Map<string, LogLine>()
    const draw = () => {
      const sorted = [...all.values()].sort((a, b) => b.time - a.time || b.number - a.number)
      for (const old of sorted.splice(kept)) all.delete(old.time + '/' + old.number)
      setLines(sorted)
    }
    const take = (some: LogLine[]) => {
      if (over) return
      for (const line of some) if (!job || line.job === job) all.set(line.time + '/' + line.number, line)
      redraw(draw)
    }
    history(at(instance, 'cids', cid, 'log'), job, take).then(
      (upTo) => {
        if (over) return
        setError(null)
        unfollow = follow('log', `${instance}/${cid}`, upTo, (line) => take([line as LogLine]))
      },
      (e) => !over && setError(asError(e)),
    )
    return () => {
      over = true
      unfollow()
      forgetRedraw(draw)
    }
  }, [instance, cid, job, generation.value, useReturn(error)])
  return { lines, error }
}

export function JobLog({ instance, cid, job }: { instance: string; cid: string; job?: string }) {
  const { lines: known, error } = useLog(instance, cid, job)
  const lines = known ?? []
  const [room, setRoom] = useState(firstRoom)
  return (
    <section aria-label="Log">
      <h2>Log</h2>
      {error ? <Trouble error={error} /> : !known ? <Waiting /> : lines.length === 0 && <p class="quiet">No log entries yet.</p>}
      <ol class="ticker log">
        {lines.slice(0, room).map((l) => (
          <li key={l.time + '/' + l.number}>
            <span class="event">
              {!job && <a class="quiet" href={link('ffs', instance, 'jobs', l.job)} title={`job ${l.job}`}>{shortId(l.job)}</a>} <span title={l.message}><Said text={withShort(l.message.replaceAll(l.job, shortId(l.job)))} /></span>
            </span>
            <When ms={l.time} seconds />
          </li>
        ))}
      </ol>
      {lines.length > room && <p><button type="button" onClick={() => setRoom(room + 200)}>Show older entries ({count(lines.length - room)})</button></p>}
    </section>
  )
}
