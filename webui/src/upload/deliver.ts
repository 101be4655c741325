// A parcel becomes a content: an upload is opened, its files are sent, then it
// is committed. Whatever comes in between, it is stored once or not at all.
import { asError, base, escapePath, getNow, send } from '../api/http'
import type { Content } from '../api/types'
import { isAway } from '../live/again'
import { connections, onConnection } from './connections'
import { asksToWait, untilItAnswers } from './patience'
import { put } from './put'
import type { Parcel, Source } from './walk'

export interface Progress { state: 'sending' | 'closing' | 'held'; sent?: number; filesDone?: number; startedAt?: number }
type Report = (progress: Progress) => void

/// `broken` by a node that answers all the same.
/// Where it is to go: a dedicated bucket, or an instance that the operator looks at. Neither: as is usual.
export interface Target { bucket?: string; instance?: string }

interface Tries { all: number; broken: number }
const mostTries = 3
const drawEvery = 100

async function sendFiles(upload: string, files: Source[], abort: AbortSignal, report: Report): Promise<void> {
  const flying = new Map<string, number>()
  const queue = [...files].reverse()
  const failed = new AbortController()
  const stop = () => failed.abort(abort.reason)
  let [sent, filesDone, drawn] = [0, 0, 0]
  const draw = () => {
    if (performance.now() - drawn < drawEvery) return
    drawn = performance.now()
    report({ state: 'sending', filesDone, sent: [...flying.values()].reduce((a, b) => a + b, sent) })
  }
  const one = async (): Promise<void> => {
    for (let source = queue.pop(); source; source = queue.pop()) {
      const { path, file } = source
      const url = `${base}/uploads/${upload}/files/${escapePath(path)}`
      const progress = (n: number) => (flying.set(path, Math.min(n, file.size)), draw())
      await onConnection(failed.signal, () => put(url, file, failed.signal, progress))
      flying.delete(path)
      sent += file.size
      filesDone++
      draw()
    }
  }
  abort.throwIfAborted()
  abort.addEventListener('abort', stop)
  try {
    await Promise.all(Array.from({ length: Math.min(connections, files.length) }, one))
  } catch (e) {
    failed.abort(e) // the other file is not wanted any more
    throw e
  } finally {
    abort.removeEventListener('abort', stop)
  }
  report({ state: 'sending', filesDone, sent })
}

async function fill(upload: string, parcel: Parcel, abort: AbortSignal, report: Report): Promise<Content> {
  await sendFiles(upload, parcel.files, abort, report)
  for (const path of parcel.folders) {
    abort.throwIfAborted()
    await send('POST', `/uploads/${upload}/folders`, { path })
  }
  abort.throwIfAborted()
  report({ state: 'closing' })
  return send<Content>('POST', `/uploads/${upload}/commit`)
}

export function nullIfMissing(e: unknown): null {
  if (asError(e).status === 404) return null
  throw e
}

/// Takes back what was sent, unless it was committed and only the answer got lost: a content has the id of its upload.
async function takeBack(upload: string, abort: AbortSignal): Promise<Content | null> {
  for (let tries = 1; ; tries++) {
    try {
      if (await send('DELETE', `/uploads/${upload}`).then(() => true, nullIfMissing)) return null
      return await getNow<Content>(`/contents/${upload}`, {}, abort).catch(nullIfMissing)
    } catch (e) {
      const isBeingCommitted = asError(e).status === 409
      if (!isBeingCommitted && !asksToWait(e) && !isAway(asError(e))) throw e
      await untilItAnswers(abort, tries)
    }
  }
}

/// Waits until it is worth to try again; the content if it was stored after all.
async function recover(upload: string, problem: unknown, abort: AbortSignal, tries: Tries): Promise<Content | null> {
  // A node that was started anew knows nothing of uploads that were open.
  const cutOff = isAway(asError(problem)) || (!!upload && asError(problem).status === 404)
  if (abort.aborted || !(asksToWait(problem) || (cutOff && tries.broken < mostTries))) throw problem
  tries.all++
  if (await untilItAnswers(abort, tries.all)) tries.all = tries.broken = 0
  else if (cutOff) tries.broken++
  return upload ? takeBack(upload, abort) : null
}

/// Waits where waiting helps; throws what a person has to see, or the abort.
export async function deliver(parcel: Parcel, to: Target, abort: AbortSignal, report: Report): Promise<Content> {
  for (const tries: Tries = { all: 0, broken: 1 }; ; ) {
    let upload = ''
    try {
      report({ state: 'sending', sent: 0, filesDone: 0, startedAt: Date.now() })
      upload = (await send<{ id: string }>('POST', '/uploads', { name: parcel.name, ...to })).id
      abort.throwIfAborted()
      return await fill(upload, parcel, abort, report)
    } catch (e) {
      if (!abort.aborted) report({ state: 'held' })
      try {
        const stored = await recover(upload, e, abort, tries)
        if (stored) return stored
      } catch (last) {
        if (upload) await send('DELETE', `/uploads/${upload}`).catch(() => {})
        throw last
      }
    }
  }
}
