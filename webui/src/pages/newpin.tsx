// Pins a DAG that is on this node, or queues a fetch of one that is elsewhere.
import { useState } from 'preact/hooks'
import { send, wordsOf } from '../api/http'
import type { Pin } from '../api/types'
import { closeDialog, Dialog } from '../parts/dialog'
import { useSubmit } from '../parts/submit'
import { Command } from '../parts/text'
import { say } from '../parts/toast'
import { go, link } from '../routes'
import { plural } from '../words/amounts'
import { weir } from '../words/shell'
import { pinChanges } from './pinned'

export function NewPin({ cid: known = '', name: usual = '', fetch: remote = false, made }: { cid?: string; name?: string; fetch?: boolean; made?: (p: Pin) => void }) {
  const [cid, setCid] = useState(known)
  const [name, setName] = useState(usual)
  const [direct, setDirect] = useState(false)
  const [fetch, setFetch] = useState(remote)
  const [origin, setOrigin] = useState('')
  const [isPublic, setPublic] = useState(false)
  const [error, setError] = useState('')
  const line = weir('pin add', [cid.trim() || 'CID'], { direct, name, fetch, origin: fetch && origin.trim(), public: isPublic })
  const { busy, submit } = useSubmit(async () => {
    try {
      const request = { cid: cid.trim(), mode: direct ? 'direct' : 'recursive', name }
      if (fetch) {
        await send('POST', '/fetches', { ...request, public: isPublic, origins: origin.trim() ? [origin.trim()] : [] })
        closeDialog()
        return go(link('pins'))
      }
      const p = await send<Pin>('POST', '/pins', request)
      made?.(p)
      if (isPublic) await send('POST', '/public-roots', { cid: p.cid })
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
        <p>A pin keeps blocks on this node even if their content is deleted or offloaded. It makes no deals.</p>
        <label>CID <input type="text" required value={cid} autocomplete="off" spellcheck={false} aria-invalid={!!error} onInput={(e) => (setCid(e.currentTarget.value), setError(''))} /></label>
        <label>Name <span class="quiet">Optional</span> <input type="text" value={name} maxLength={255} onInput={(e) => setName(e.currentTarget.value)} /></label>
        <label class="check"><input type="checkbox" checked={direct} onChange={(e) => setDirect(e.currentTarget.checked)} /> Direct pin (this block only, without linked blocks)</label>
        <label class="check"><input type="checkbox" checked={isPublic} onChange={(e) => setPublic(e.currentTarget.checked)} /> Public (every IPFS peer can fetch it)</label>
        <label class="check"><input type="checkbox" checked={fetch} onChange={(e) => setFetch(e.currentTarget.checked)} /> Fetch missing blocks from the network</label>
        {fetch && <label>Origin <span class="quiet">Optional: the address of a peer or the URL of a gateway</span> <input type="text" value={origin} spellcheck={false} onInput={(e) => setOrigin(e.currentTarget.value)} /></label>}
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <Command line={line} />
          <button type="submit" class="primary" disabled={busy || !cid.trim()}>Pin</button>
        </footer>
      </form>
    </Dialog>
  )
}
