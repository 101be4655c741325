// Which pins keep a content's blocks here, whatever becomes of it.
import { signal } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'
import { getNow } from '../api/http'
import type { Page, Pin } from '../api/types'
import { generation } from '../live/feed'
import { link } from '../routes'
import { plural } from '../words/amounts'

/// Pins are not on the stream: this counts those that this page made or took away.
export const pinChanges = signal(0)

export function Pinned({ cid }: { cid: string }) {
  const [pins, setPins] = useState<Pin[] | null>(null)
  useEffect(() => {
    let over = false
    getNow<Page<Pin>>('/pins', { cid }).then((page) => !over && setPins(page.items), () => {}) // the page's own question says what is wrong
    return () => void (over = true)
  }, [cid, pinChanges.value, generation.value])
  if (!pins) return <span class="quiet">…</span>
  if (pins.length === 0) return <>None</>
  return <a href={`${link('pins')}?q=${cid}`}>{plural(pins.length, 'pin')}</a>
}
