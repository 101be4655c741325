// A look at a file without leaving the page. The node hands out what
// strangers stored only as an attachment, so the page reads the bytes itself
// and shows nothing but plain text, and the pictures, videos and PDFs that a browser decodes safely.
import { useEffect, useState } from 'preact/hooks'
import { base, getBytes } from '../api/http'
import { Dialog } from '../parts/dialog'
import { bytes } from '../words/amounts'
import { shown as asShown } from '../words/shown'

const textLimit = 64 * 1024
const pictureLimit = 16 * 1024 * 1024
const pdfLimit = 64 * 1024 * 1024
const pictures: Record<string, string> = {
  png: 'image/png', jpg: 'image/jpeg', jpeg: 'image/jpeg', gif: 'image/gif', webp: 'image/webp', avif: 'image/avif',
}

type Shown = { kind: 'text'; text: string } | { kind: 'picture' | 'video' | 'pdf'; url: string } | { kind: 'none'; why: string }

async function look(name: string, size: number, path: string): Promise<Shown> {
  const extension = name.split('.').pop()?.toLowerCase() ?? ''
  if (extension === 'mp4' || extension === 'webm') return { kind: 'video', url: base + path }
  // The fixed type keeps a page that is named like a PDF from being shown as a page.
  if (extension === 'pdf' && size <= pdfLimit)
    return { kind: 'pdf', url: URL.createObjectURL(new Blob([await (await getBytes(path)).arrayBuffer()], { type: 'application/pdf' })) }
  const mime = pictures[extension]
  if (mime && size <= pictureLimit) {
    const body = await (await getBytes(path)).arrayBuffer()
    return { kind: 'picture', url: URL.createObjectURL(new Blob([body], { type: mime })) }
  }
  if (size === 0) return { kind: 'none', why: 'The file is empty.' }
  const body = new Uint8Array(await (await getBytes(path, [0, Math.min(size, textLimit) - 1])).arrayBuffer())
  if (body.includes(0)) return { kind: 'none', why: 'No preview is available for this file type. Download the file to open it.' }
  return { kind: 'text', text: new TextDecoder().decode(body) }
}

export function Preview({ name, size, path }: { name: string; size: number; path: string }) {
  const [shown, setShown] = useState<Shown | null>(null)
  useEffect(() => {
    let url = ''
    look(name, size, path)
      .then((s) => {
        if (s.kind === 'picture' || s.kind === 'pdf') url = s.url
        setShown(s)
      })
      .catch((e) => setShown({ kind: 'none', why: (e as Error).message }))
    return () => {
      if (url) URL.revokeObjectURL(url)
    }
  }, [path])
  return (
    <Dialog title={asShown(name)} wide>
      <div class="preview">
        {shown === null && <p class="waiting">Loading…</p>}
        {shown?.kind === 'text' && <pre tabIndex={0}>{shown.text}</pre>}
        {shown?.kind === 'picture' && <img src={shown.url} alt={name} />}
        {shown?.kind === 'video' && <video src={shown.url} controls aria-label={name} />}
        {shown?.kind === 'pdf' && <iframe src={shown.url} title={name} />}
        {shown?.kind === 'none' && <p>{shown.why}</p>}
      </div>
      <footer>
        <span class="quiet">
          {bytes(size)}
          {shown?.kind === 'text' && size > textLimit ? ` (showing the first ${bytes(textLimit)})` : ''}
        </span>
        <a class="button" href={`${base}${path}`} download>
          Download
        </a>
      </footer>
    </Dialog>
  )
}
