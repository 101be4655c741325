// The identity that this browser acts as, and signing in and out.
import { signal } from '@preact/signals'
import { getNow, send } from '../api/http'
import type { Session } from '../api/types'
import { tenant } from './node'

export const session = signal<Session | null>(null)

// All tabs share the session cookie, so all of them reload when one changes it.
const tabs = new BroadcastChannel('weir.session')
tabs.onmessage = () => location.reload()

/** Distinguishes the callers that the node shows different data to. */
export function identityOf(s: Session | null): string {
  return s ? `${s.owner}/${s.tokenName}` : ''
}

/** Loads the session. Reloads the page if the identity changed, so that no data of the previous one stays cached. */
export async function loadSession(): Promise<void> {
  const current = await getNow<Session>('/session')
  const previous = session.peek()
  if (previous && identityOf(previous) !== identityOf(current)) {
    location.reload()
    return new Promise(() => {}) // nothing may load as the new identity before the page is gone
  }
  session.value = current
  tenant.value = current.instance
}

export function announceSessionChange(): void {
  tabs.postMessage('changed')
}

export async function signOut(): Promise<void> {
  await send('DELETE', '/session')
  announceSessionChange()
  history.replaceState(null, '', '#/')
  location.reload()
}
