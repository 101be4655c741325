// Choosing and changing a password.
import { ApiError, send } from '../../api/http'
import { ask, closeDialog } from '../../parts/dialog'
import { Field, FormDialog, type Fields } from '../../parts/formdialog'
import { say } from '../../parts/toast'

export function PasswordFields() {
  return (
    <>
      <Field label="New password" name="password" hint="At least 8 characters" secret required />
      <Field label="Repeat the password" name="repeated" secret required />
    </>
  )
}

/** The password of a form with `PasswordFields`. Throws if its two entries differ. */
export function confirmedPassword({ password, repeated }: Fields): string {
  if (password !== repeated) throw new ApiError(0, 'invalid-argument', 'The two passwords differ.')
  return password
}

/** The operator names the user whose password is reset. */
export function askPassword(user?: string): void {
  const run = async (fields: Fields) => {
    await send('PATCH', `/users/${encodeURIComponent(user ?? 'me')}`, { password: confirmedPassword(fields) })
    return () => (closeDialog(), say('The password was changed.'))
  }
  ask(
    <FormDialog title={user ? `Reset the password of ${user}` : 'Change password'} verb="Change" run={run}>
      <PasswordFields />
      <p class="quiet">{user ? "This ends the user's sessions. API keys keep working." : 'This signs you out in other browsers.'}</p>
    </FormDialog>,
  )
}
