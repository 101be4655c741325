// Shows who is signed in, with the control to sign in or out.
import { locked, wordsOf } from '../api/http'
import type { Session } from '../api/types'
import { session, signOut } from '../live/session'
import { say } from '../parts/toast'
import { link } from '../routes'
import { shown } from '../words/shown'

function describe(s: Session): [name: string, role: string] {
  if (!s.signedIn) return ['Operator', 'Local access']
  if (s.instance) return [s.instanceName, 'Tenant']
  return s.admin ? ['Operator', `Token: ${s.tokenName}`] : [s.owner, 'User']
}

export function Account() {
  const s = session.value
  if (!s || locked.value) return null
  const [name, role] = describe(s)
  return (
    <section class="account" aria-label="Account">
      <b title={s.signedIn ? `Signed in with the token ${s.tokenName}` : undefined}>{shown(name)}</b>
      <span class="quiet">{shown(role)}</span>
      {s.signedIn ? (
        <button type="button" class="as-link" onClick={() => signOut().catch((e) => say(wordsOf(e), true))}>Sign out</button>
      ) : (
        <a href={link('signin')}>Sign in</a>
      )}
    </section>
  )
}
