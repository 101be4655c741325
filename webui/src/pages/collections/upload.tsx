// Uploads into a folder of a collection, one batch after another. They continue when another page is opened.
import { signal } from '@preact/signals'
import type { Collection } from '../../api/generated'
import { address, ApiError, wordsOf } from '../../api/http'
import { put } from '../../upload/put'
import { noteSecrets } from '../../upload/secrets'
import type { Parcel } from '../../upload/walk'
import { bytes, plural } from '../../words/amounts'
import { shown } from '../../words/shown'

const progress = signal<{ name: string; sent: number; total: number; abort: AbortController } | null>(null)
const problems = signal<string[]>([])
let queue = Promise.resolve()

addEventListener('beforeunload', (e) => progress.peek() && e.preventDefault())

/** A file of the same name is replaced only where the old one is kept as a version. */
async function sendAll({ id, versioning }: Collection, folder: string, parcels: Parcel[]): Promise<void> {
  const abort = new AbortController()
  for (const parcel of parcels) await parcel.read?.(() => {})
  parcels.forEach(noteSecrets)
  const files = parcels.flatMap(({ name, files, folders }) => [
    ...files.map(({ path, file }) => ({ path: path ? `${name}/${path}` : name, file })),
    ...folders.map((path) => ({ path: `${name}/${path}/`, file: new File([], path) })),
  ])
  const total = files.reduce((sum, { file }) => sum + file.size, 0)
  let done = 0
  for (const { path, file } of files) {
    const show = (sent: number) => (progress.value = { name: path, sent: done + sent, total, abort })
    show(0)
    try {
      await put(address(`/collections/${id}/data`, { path: folder + path, contentType: file.type, mtime: path.endsWith('/') ? '' : (file.lastModified / 1000).toFixed(3), overwrite: versioning === 'on' }), file, abort.signal, show)
    } catch (problem) {
      if (abort.signal.aborted) return
      const exists = problem instanceof ApiError && problem.code === 'already-exists'
      problems.value = [...problems.value, `${path}: ${exists ? 'A file of this name exists. Rename or delete it first.' : wordsOf(problem)}`]
    }
    done += file.size
  }
}

export function uploadInto(parent: Collection, folder: string, parcels: Parcel[]): void {
  queue = queue
    .then(() => sendAll(parent, folder, parcels))
    .catch((problem) => void (problems.value = [...problems.value, wordsOf(problem)]))
    .then(() => void (progress.value = null))
}

export function UploadStatus() {
  const now = progress.value
  return (
    <>
      {now && (
        <p class="row folder-upload">
          <progress value={now.sent} max={now.total || 1} aria-label="Upload progress" />
          <span>{bytes(now.sent)} of {bytes(now.total)}</span>
          <span class="quiet">{shown(now.name)}</span>
          <button type="button" class="text" onClick={() => now.abort.abort()}>Cancel</button>
        </p>
      )}
      {problems.value.length > 0 && (
        <div class="problem" role="alert">
          <b>{plural(problems.value.length, 'file')} could not be uploaded.</b>
          {problems.value.slice(0, 5).map((line, i) => <p key={i}>{shown(line)}</p>)}
          <button type="button" class="text" onClick={() => (problems.value = [])}>Dismiss</button>
        </div>
      )}
    </>
  )
}
