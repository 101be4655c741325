// The sign-in form. It is shown when the node requires a token, and on request
// otherwise. The token becomes a cookie that scripts cannot read.
import { useEffect, useRef, useState } from 'preact/hooks'
import { base, errorOf, locked } from '../api/http'
import { announceSessionChange } from '../live/session'
import { Command } from '../parts/text'
import { go, link, route } from '../routes'
import { begin } from '../shell/begin'

async function logIn(token: string): Promise<void> {
  const response = await fetch(`${base}/session`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    credentials: 'same-origin',
    body: JSON.stringify({ token }),
  })
  // Not errorOf: a mistyped token must not lock a page that has a valid session.
  if (response.status === 401) throw new Error('This token is invalid, expired or revoked.')
  if (!response.ok) throw await errorOf(response)
  announceSessionChange()
  if (route.peek().parts[0] === 'signin') history.replaceState(null, '', '#/')
}

/** Exchanges a user's name and password for a token. */
async function tokenOf(name: string, password: string): Promise<string> {
  const response = await fetch(`${base}/login`, { method: 'POST', body: JSON.stringify({ name, password }) })
  if (response.status === 401) throw new Error('The user name or the password is wrong.')
  if (!response.ok) throw await errorOf(response)
  return (await response.json()).token
}

/// A session that no longer holds would stand in the way where no token is needed.
async function forgetSession(): Promise<void> {
  await fetch(`${base}/session`, { method: 'DELETE', credentials: 'same-origin' }).catch(() => {})
  await begin()
}

export function LoginPage() {
  const [error, setError] = useState('')
  const [byName, setByName] = useState(false)
  const [busy, setBusy] = useState(locked.value)
  const field = useRef<HTMLInputElement>(null)
  useEffect(() => {
    field.current?.focus()
    if (locked.peek()) void forgetSession().then(() => setBusy(false))
  }, [])
  const submit = async (e: SubmitEvent) => {
    e.preventDefault()
    const form = new FormData(e.currentTarget as HTMLFormElement)
    const secret = String(form.get('token') ?? '')
    setBusy(true)
    try {
      await logIn(byName ? await tokenOf(String(form.get('name')).trim(), secret) : secret.trim())
      await begin()
      go(location.hash, true)
    } catch (problem) {
      setError((problem as Error).message)
    }
    setBusy(false)
  }
  return (
    <form class="login" onSubmit={submit}>
      <h1>Sign in to Weir</h1>
      <p><b>Tenants:</b> enter a token of your FFS instance. The dashboard then shows only the data of that instance.</p>
      <p><b>Operators:</b> enter an admin token. A node that requires tokens writes the first one to the file <code>admin-token</code> in its data folder.</p>
      <p><b>Users:</b> enter an API key, or <button type="button" class="as-link" onClick={() => setByName(true)}>use your password</button>.</p>
      {byName && <label>User name <input type="text" name="name" autocomplete="username" required /></label>}
      <label>
        {byName ? 'Password' : 'Token'}
        <input ref={field} type="password" name="token" autocomplete="current-password" required />
      </label>
      {error && <p class="problem" role="alert">{error}</p>}
      <button type="submit" class="primary" disabled={busy}>
        Sign in
      </button>
      {!locked.value && <a href={link()}>Cancel</a>}
      <p class="quiet">
        The same token works on the command line: <Command line="WEIR_TOKEN=… weir ls" />
      </p>
    </form>
  )
}
