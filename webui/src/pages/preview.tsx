// A look at a file without leaving the page. The node hands out what
// strangers stored only as an attachment, so the page reads the bytes itself
// and shows nothing but plain text, and the pictures, videos and PDFs that a browser decodes safely.
import { useEffect, useState } from 'preact/hooks'
import { base, getBytes } from '../api/http'
import { Dialog } from '../parts/dialog'
import { bytes, count } from '../words/amounts'
import { shown as asShown } from '../words/shown'

const textLimit = 64 * 1024
const pictureLimit = 16 * 1024 * 1024
const pdfLimit = 64 * 1024 * 1024
const pictures = new Map(Object.entries({
  png: 'image/png', jpg: 'image/jpeg', jpeg: 'image/jpeg', gif: 'image/gif', webp: 'image/webp', avif: 'image/avif',
}))

type Shown = { kind: 'text'; text: string } | { kind: 'picture' | 'video' | 'pdf'; url: string } | { kind: 'none'; why: string }

const extensionOf = (name: string) => name.split('.').pop()?.toLowerCase() ?? ''

/** The media type of a raster image that is small enough to show, or empty. */
export function pictureType(name: string, size: number): string {
  return (size <= pictureLimit && pictures.get(extensionOf(name))) || ''
}

async function look(name: string, size: number, path: string): Promise<Shown> {
  const extension = extensionOf(name)
  if (extension === 'mp4' || extension === 'webm') return { kind: 'video', url: base + path }
  // The fixed type keeps a page that is named like a PDF from being shown as a page.
  if (extension === 'pdf' && size <= pdfLimit)
    return { kind: 'pdf', url: URL.createObjectURL(new Blob([await (await getBytes(path)).arrayBuffer()], { type: 'application/pdf' })) }
  const mime = pictureType(name, size)
  if (mime) {
    const body = await (await getBytes(path)).arrayBuffer()
    return { kind: 'picture', url: URL.createObjectURL(new Blob([body], { type: mime })) }
  }
  if (size === 0) return { kind: 'none', why: 'The file is empty.' }
  const body = new Uint8Array(await (await getBytes(path, [0, Math.min(size, textLimit) - 1])).arrayBuffer())
  if (body.includes(0)) return { kind: 'none', why: 'No preview is available for this file type. Download the file to open it.' }
  return { kind: 'text', text: new TextDecoder().decode(body) }
}

export interface PreviewFile { name: string; size?: number; data: string }

function File({ name, size = 0, data }: PreviewFile) {
  const [shown, setShown] = useState<Shown | null>(null)
  useEffect(() => {
    const looked = look(name, size, data).catch((e): Shown => ({ kind: 'none', why: (e as Error).message }))
    void looked.then(setShown)
    return () => void looked.then((s) => (s.kind === 'picture' || s.kind === 'pdf') && URL.revokeObjectURL(s.url))
  }, [])
  const damaged = () => setShown({ kind: 'none', why: 'The file is not a valid image. Download it to inspect it.' })
  return (
    <div class="preview">
      {shown === null && <p class="waiting">Loading…</p>}
      {shown?.kind === 'text' && <pre tabIndex={0}>{shown.text}</pre>}
      {shown?.kind === 'text' && size > textLimit && <p class="quiet">Showing the first {bytes(textLimit)}.</p>}
      {shown?.kind === 'picture' && <img src={shown.url} alt={name} onError={damaged} />}
      {shown?.kind === 'video' && <video src={shown.url} controls aria-label={name} />}
      {shown?.kind === 'pdf' && <iframe src={shown.url} title={name} />}
      {shown?.kind === 'none' && <p>{shown.why}</p>}
    </div>
  )
}

/** Shows `files[first]`. The buttons and the arrow keys lead to the other files. */
export function Preview({ files, first = 0 }: { files: PreviewFile[]; first?: number }) {
  const [index, setIndex] = useState(first)
  const step = (by: number) => setIndex((now) => (now + by + files.length) % files.length)
  useEffect(() => {
    const onKey = (e: KeyboardEvent) => {
      if (e.altKey || e.metaKey || e.target instanceof HTMLVideoElement) return
      if (e.key === 'ArrowRight' || e.key === 'ArrowLeft') step(e.key === 'ArrowRight' ? 1 : -1)
    }
    addEventListener('keydown', onKey)
    return () => removeEventListener('keydown', onKey)
  }, [])
  const file = files[index]
  return (
    <Dialog title={asShown(file.name)} wide>
      <File key={file.data} name={file.name} size={file.size} data={file.data} />
      <footer>
        {files.length > 1 && (
          <span class="row steps">
            <button type="button" onClick={() => step(-1)}>Previous</button>
            <span role="status">{count(index + 1)} of {count(files.length)}</span>
            <button type="button" onClick={() => step(1)}>Next</button>
          </span>
        )}
        <span class="quiet">{bytes(file.size ?? 0)}</span>
        <a class="button" href={base + file.data} download>Download</a>
      </footer>
    </Dialog>
  )
}
