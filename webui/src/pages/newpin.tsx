// Pins what is on this node already.
import { useState } from 'preact/hooks'
import { send, wordsOf } from '../api/http'
import type { Pin } from '../api/types'
import { closeDialog, Dialog } from '../parts/dialog'
import { useSubmit } from '../parts/submit'
import { Command } from '../parts/text'
import { say } from '../parts/toast'
import { plural } from '../words/amounts'
import { weir } from '../words/shell'
import { pinChanges } from './pinned'

export function NewPin({ cid: known = '', name: usual = '', made }: { cid?: string; name?: string; made?: (p: Pin) => void }) {
  const [cid, setCid] = useState(known)
  const [name, setName] = useState(usual)
  const [direct, setDirect] = useState(false)
  const [error, setError] = useState('')
  const line = weir('pin add', [cid.trim() || 'CID'], { direct, name })
  const { busy, submit } = useSubmit(async () => {
    try {
      const p = await send<Pin>('POST', '/pins', { cid: cid.trim(), mode: direct ? 'direct' : 'recursive', name })
      made?.(p)
      pinChanges.value++
      closeDialog()
      say(`Pinned ${plural(p.blocks, 'block')}.`)
    } catch (problem) {
      setError(wordsOf(problem))
    }
  })
  return (
    <Dialog title="New pin">
      <form onSubmit={submit}>
        <p>A pin keeps local blocks on this node even if their content is deleted or offloaded. It does not fetch blocks or make deals.</p>
        <label>CID <input type="text" required value={cid} autocomplete="off" spellcheck={false} aria-invalid={!!error} onInput={(e) => (setCid(e.currentTarget.value), setError(''))} /></label>
        <label>Name <span class="quiet">Optional</span> <input type="text" value={name} maxLength={255} onInput={(e) => setName(e.currentTarget.value)} /></label>
        <label class="check"><input type="checkbox" checked={direct} onChange={(e) => setDirect(e.currentTarget.checked)} /> Direct pin (this block only, without linked blocks)</label>
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <Command line={line} />
          <button type="submit" class="primary" disabled={busy || !cid.trim()}>Pin</button>
        </footer>
      </form>
    </Dialog>
  )
}
