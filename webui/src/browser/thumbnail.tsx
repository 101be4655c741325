// Thumbnails are made in the browser: it fetches a raster image as bytes, decodes it and keeps a small copy.
// Nothing that can hold a script, such as SVG, is ever decoded.
import { useEffect, useRef, useState } from 'preact/hooks'
import { base } from '../api/http'
import { pictureType } from '../pages/preview'
import { Icon } from './cells'
import type { Item } from './item'

const width = 320
const maxKept = 500
/** A browser has six connections to the node, and the event streams and uploads need some. */
const maxRunning = 2

/** Least recently used first. Null for a file that is no image after all. */
const kept = new Map<string, Blob | null>()
const waiting: (() => void)[] = []
let running = 0

async function scaleDown(image: Blob): Promise<Blob | null> {
  const bitmap = await createImageBitmap(image).catch(() => null)
  if (!bitmap) return null
  const scale = Math.min(1, width / Math.max(bitmap.width, bitmap.height))
  const canvas = Object.assign(document.createElement('canvas'), { width: Math.ceil(bitmap.width * scale), height: Math.ceil(bitmap.height * scale) })
  canvas.getContext('2d')!.drawImage(bitmap, 0, 0, canvas.width, canvas.height)
  bitmap.close()
  return new Promise((done) => canvas.toBlob(done, 'image/webp'))
}

async function make(path: string, type: string, signal: AbortSignal): Promise<Blob | null> {
  if (running === maxRunning) await new Promise<void>((turn) => waiting.push(turn))
  else running++
  try {
    const response = await fetch(base + path, { signal })
    if (!response.ok) throw new Error(`The node returned HTTP ${response.status}.`)
    return await scaleDown(new Blob([await response.arrayBuffer()], { type }))
  } finally {
    const next = waiting.shift()
    if (next) next()
    else running--
  }
}

async function thumbnailOf(item: Item, type: string, signal: AbortSignal): Promise<Blob | null> {
  const key = item.cid || item.data
  const small = kept.has(key) ? kept.get(key)! : await make(item.data, type, signal)
  kept.delete(key)
  kept.set(key, small)
  if (kept.size > maxKept) kept.delete(kept.keys().next().value!)
  return small
}

/** Shows the item's icon, and for an image its thumbnail once that is near the screen. */
export function Thumbnail({ item }: { item: Item }) {
  const [url, setUrl] = useState('')
  const box = useRef<HTMLSpanElement>(null)
  const type = item.kind === 'file' ? pictureType(item.name, item.size ?? 0) : ''
  useEffect(() => {
    setUrl('')
    if (!type) return
    let abort = new AbortController()
    let made = ''
    const observer = new IntersectionObserver((changes) => {
      abort.abort()
      if (!changes[changes.length - 1].isIntersecting) return
      const { signal } = (abort = new AbortController())
      thumbnailOf(item, type, signal).then((small) => {
        if (signal.aborted) return
        observer.disconnect()
        if (small) setUrl((made = URL.createObjectURL(small)))
      }, () => {}) // the icon stays, and the preview shows the error
    }, { rootMargin: '200px' })
    observer.observe(box.current!)
    return () => (observer.disconnect(), abort.abort(), URL.revokeObjectURL(made))
  }, [item.data, item.cid, type])
  return <span class="thumbnail" ref={box}>{url ? <img src={url} alt="" /> : <Icon kind={item.kind} />}</span>
}
