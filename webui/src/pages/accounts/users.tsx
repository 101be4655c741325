// The operator's list of users.
import type { CreatedUser, Invitation, UserWithUsage } from '../../api/generated'
import { send } from '../../api/http'
import { useResource, type Items } from '../../live/resource'
import { Answer } from '../../parts/answer'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Field, FormDialog, report, Select } from '../../parts/formdialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { Menu } from '../../parts/menu'
import { SecretShown } from '../../parts/secret'
import { Bytes, When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { link, route } from '../../routes'
import { bytes, count, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { LimitFields, withLimits } from './limits'

const quotaField = (value = '') => <Field label="Quota" name="quota" value={value} hint="No limit, or for example 100GiB" />

function askNew(): void {
  const run = async ({ role, ...fields }: Record<string, string>) => {
    const made = await send<CreatedUser>('POST', '/users', { ...withLimits(fields), admin: role === 'admin' })
    return () => ask(<SecretShown title={`First API key of ${made.name}`} what="key" text={made.token} why="The node stores only its hash." />)
  }
  ask(
    <FormDialog title="New user" verb="Create" run={run}>
      <Field label="Name" name="name" required />
      <Field label="Password" name="password" hint="None: API keys only" secret />
      {quotaField()}
      <LimitFields />
      <Select label="Role" name="role" options={[['user', 'User: sees only their own data'], ['admin', "Admin: has the operator's rights"]]} />
    </FormDialog>,
  )
}

function askInvite(): void {
  const run = async (fields: Record<string, string>) => {
    const { code } = await send<Invitation>('POST', '/invitations', { ...withLimits(fields), expires: '7d' })
    return () => ask(<SecretShown title="Invitation" what="code" text={code} why="One person can register with it in the next 7 days, with weir user register NAME CODE." />)
  }
  ask(<FormDialog title="Invite a user" verb="Create code" run={run}>{quotaField()}<LimitFields /></FormDialog>)
}

function Actions({ user }: { user: UserWithUsage }) {
  const path = `/users/${encodeURIComponent(user.name)}`
  const quota = <FormDialog title={`Quota of ${user.name}`} verb="Save" run={async ({ quota = '0' }) => void (await send('PATCH', path, { quota }))}>{quotaField(user.quota ? String(user.quota) : '')}</FormDialog>
  const limits = <FormDialog title={`Limits of ${user.name}`} verb="Save" run={async (fields) => void (await send('PATCH', path, withLimits(fields)))}><LimitFields user={user} /></FormDialog>
  const remove = (
    <Confirm title={`Delete ${user.name}?`} lost={[`The account with its keys, collections, jobs and ${plural(user.contents, 'content')} (${bytes(user.usedBytes)}).`]} kept={['Copies with providers, until their deals end.']}
      name={user.name} verb="Delete" command={weir('user rm', [user.name], { yes: true })} run={() => send('DELETE', path)} done="The user is being deleted." />
  )
  const choices = () => [
    { name: 'Collections', href: `${link('files')}?owner=${encodeURIComponent(user.name)}` },
    { name: 'API keys', href: `${link('access', 'keys')}?user=${encodeURIComponent(user.name)}` },
    { name: 'Change quota…', run: () => ask(quota) },
    { name: 'Change limits…', run: () => ask(limits) },
    { name: user.disabled ? 'Enable' : 'Disable', run: () => report(send('PATCH', path, { disabled: !user.disabled }), `The user is ${user.disabled ? 'enabled' : 'disabled'}.`) },
    { name: 'Delete…', run: () => ask(remove), loss: true },
  ]
  return <Menu label={`Actions for ${user.name}`} choices={choices} />
}

const columns: ListingColumn<UserWithUsage>[] = [
  ['Name', (u) => <b>{u.name}</b>, 'name'],
  ['Status', (u) => (u.deleting ? 'Being deleted' : u.disabled ? 'Disabled' : u.admin ? 'Admin' : 'User'), 'narrow'],
  ['Contents', (u) => count(u.contents), 'right narrow wide'],
  ['Used', (u) => <><Bytes n={u.usedBytes} />{u.quota > 0 && <span class="quiet"> of <Bytes n={u.quota} /></span>}</>, 'right narrow'],
  ['Old versions', (u) => <Bytes n={u.oldVersionsSize} />, 'right narrow wide'],
  ['Created', (u) => <When ms={u.created} />, 'narrow wide'],
  [<span class="hidden">Actions</span>, (u) => <Actions user={u} />, 'narrow'],
]

export function Users() {
  const loaded = useResource<Items<UserWithUsage>>('/users', ['user'], { after: route.value.query.get('after') })
  const number = loaded.value?.items.length
  return (
    <>
      <Answer big={number === undefined ? '…' : count(number) + (loaded.value?.next ? '+' : '')} sentence={number === 1 ? 'user' : 'users'}>
        <button type="button" class="primary" onClick={askNew}>New user</button>
        <button type="button" onClick={askInvite}>Invite</button>
      </Answer>
      <Listing label="Users" loaded={loaded} columns={columns} keyOf={(u) => u.name} empty={<Empty title="No users yet." command="weir user create NAME">Each user sees only their own data.</Empty>} />
    </>
  )
}
