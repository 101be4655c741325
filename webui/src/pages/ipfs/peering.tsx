// The peers that the node stays connected to, and the dialog that connects to a peer.
import { useState } from 'preact/hooks'
import type { Peering } from '../../api/generated'
import { send, wordsOf } from '../../api/http'
import { closeDialog, Dialog } from '../../parts/dialog'
import { useSubmit } from '../../parts/submit'
import { Cid, Command } from '../../parts/text'
import { say } from '../../parts/toast'
import { weir } from '../../words/shell'

/** Sends a request without a body, and shows its error as a toast. */
export function act(method: 'POST' | 'DELETE', path: string, done?: () => void): void {
  send(method, path, method === 'POST' ? {} : undefined).then(done, (problem) => say(wordsOf(problem)))
}

export function ConnectDialog({ done }: { done: () => void }) {
  const [address, setAddress] = useState('')
  const [stay, setStay] = useState(false)
  const [error, setError] = useState('')
  const { busy, submit } = useSubmit(async () => {
    try {
      await send('POST', stay ? '/peering' : '/swarm/peers', { address: address.trim() })
      closeDialog()
      done()
    } catch (problem) {
      setError(wordsOf(problem))
    }
  })
  return (
    <Dialog title="Connect to a peer">
      <form onSubmit={submit}>
        <label>Address <input type="text" required value={address} placeholder="/ip4/192.0.2.1/tcp/4001/p2p/ID" spellcheck={false} aria-invalid={!!error} onInput={(e) => (setAddress(e.currentTarget.value), setError(''))} /></label>
        <label class="check"><input type="checkbox" checked={stay} onChange={(e) => setStay(e.currentTarget.checked)} /> Stay connected, also after a restart</label>
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <Command line={weir(stay ? 'peering add' : 'swarm connect', [address.trim() || 'MULTIADDR'])} />
          <button type="submit" class="primary" disabled={busy || !address.trim()}>Connect</button>
        </footer>
      </form>
    </Dialog>
  )
}

export function PeeringSection({ peering, reload }: { peering: Peering; reload: () => void }) {
  return (
    <section aria-label="Peering">
      <h2>Peering</h2>
      {peering.items.length === 0 && <p class="quiet">No peer is kept connected. <Command line="weir peering add MULTIADDR" /></p>}
      {peering.items.length > 0 && (
        <>
          <table class="small">
            <tbody>
              {peering.items.map((p) => (
                <tr key={p.id}>
                  <td><Cid cid={p.id} head={12} /></td>
                  <td class={p.connected ? '' : 'wait'}>{p.connected ? 'Connected' : peering.running ? 'Reconnecting' : 'Stopped'}</td>
                  <td class="right"><button type="button" class="text" onClick={() => act('DELETE', `/peering/${p.id}`, reload)}>Remove</button></td>
                </tr>
              ))}
            </tbody>
          </table>
          <p><button type="button" onClick={() => act('POST', peering.running ? '/peering/stop' : '/peering/start', reload)}>{peering.running ? 'Stop reconnecting' : 'Start reconnecting'}</button></p>
        </>
      )}
    </section>
  )
}
