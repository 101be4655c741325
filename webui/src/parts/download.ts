// Bytes from the node into the browser's downloads, folders as an archive.
import { ApiError, at, base, escapePath, getNow, wordsOf } from '../api/http'
import { say } from './toast'

/// Looked for first: of what is not there the browser would save the error.
export async function download(content: string, path: string[] = []): Promise<void> {
  const inside = path.join('/')
  try {
    await getNow(`/contents/${content}/files`, { path: inside, limit: 1 })
  } catch (e) {
    const gone = at.value !== null && e instanceof ApiError && e.status === 404
    return say(gone ? 'This content was deleted after the revision that you are viewing and cannot be downloaded.' : wordsOf(e), true)
  }
  const link = document.createElement('a')
  link.href = `${base}/contents/${content}/data/${escapePath(inside)}?folder=tar`
  link.download = ''
  link.click()
}
