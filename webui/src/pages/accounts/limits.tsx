// A user's limits: the operator's form fields, and the user's own view of them.
import type { UserWithUsage } from '../../api/generated'
import { useResource } from '../../live/resource'
import { Answer } from '../../parts/answer'
import { Field, Select } from '../../parts/formdialog'
import { Facts } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { bytes, count, plural } from '../../words/amounts'
import { exactSpan } from '../../words/time'
import { budgetsOf } from './budget'
import { askPassword } from './password'

type Options = [value: string, text: string][]

const lockOptions: Options = [
  ['governance,compliance,legal-hold', 'All'],
  ['governance,legal-hold', 'Only those that the operator can lift'],
  ['none', 'None'],
]
const storageOptions: Options = [['market,warm', 'Market deals and warm storage'], ['market', 'Market deals'], ['warm', 'Warm storage']]

/** Puts the option for `names` first, which selects it. */
function startingWith(options: Options, names?: string[]): Options {
  if (!names) return options
  const current = names.join(',') || 'none'
  return [options.find(([value]) => value === current) ?? [current, names.join(', ')], ...options.filter(([value]) => value !== current)]
}

export function LimitFields({ user }: { user?: UserWithUsage }) {
  return (
    <>
      <Field label="Maximum copies" name="maxCopies" value={user?.maxCopies ? String(user.maxCopies) : ''} hint="No limit, or for example 3" />
      <Field label="Longest lock" name="maxLock" value={user?.maxLock ? exactSpan(user.maxLock) : ''} hint="400 days, or for example 90d" />
      <Select label="Allowed locks" name="lockModes" options={startingWith(lockOptions, user?.lockModes)} />
      <Select label="Allowed storage" name="storageKinds" options={startingWith(storageOptions, user?.storageKinds)} />
    </>
  )
}

/** The request for a form with `LimitFields`. An empty field removes its limit, and the node refuses what is no number. */
export function withLimits({ maxCopies = '0', maxLock = '0', ...fields }: Record<string, string>) {
  return { ...fields, maxLock, maxCopies: /^\s*\d+\s*$/.test(maxCopies) ? Number(maxCopies) : maxCopies }
}

export function Account() {
  const { value: user, error } = useResource<UserWithUsage>('/users/me', ['user', 'collection', 'entry'])
  if (!user) return error ? <Empty title="No account could be read.">A token without an account has no quota or limits.</Empty> : null
  return (
    <>
      <Answer big={bytes(user.usedBytes)} sentence={user.quota ? `used of ${bytes(user.quota)}` : 'used'} more="The operator sets the quota and the limits.">
        <button type="button" onClick={() => askPassword()}>Change password</button>
      </Answer>
      <Facts rows={[
        ['Old versions', `${bytes(user.oldVersionsSize)} in ${plural(user.oldVersions, 'version')}`],
        ['Settings', user.settingsBytes ? `${bytes(user.settingsBytes)} beyond their allowance` : 'Within their allowance'],
        ['Budget', budgetsOf(user).join(' and ') || 'No limit'],
        ['Maximum copies', user.maxCopies ? count(user.maxCopies) : 'No limit'],
        ['Longest lock', user.maxLock ? exactSpan(user.maxLock) : '400 days'],
        ['Allowed locks', startingWith(lockOptions, user.lockModes)[0][1]],
        ['Allowed storage', startingWith(storageOptions, user.storageKinds)[0][1]],
      ]} />
    </>
  )
}
