// The operator's list of users.
import type { CreatedUser, Invitation, UserWithUsage } from '../../api/generated'
import { send } from '../../api/http'
import { linkBase } from '../../live/node'
import { useResource, type Items } from '../../live/resource'
import { Answer } from '../../parts/answer'
import { ask } from '../../parts/dialog'
import { ExpiryLimit, expiryOptions } from '../../parts/expiry'
import { Field, FormDialog, report, Select } from '../../parts/formdialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { Menu } from '../../parts/menu'
import { SecretShown } from '../../parts/secret'
import { Bytes, When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { VerdictWord } from '../../parts/verdict'
import { link, route } from '../../routes'
import { bytes, count, fil, plural, usdfc } from '../../words/amounts'
import { Prose } from '../overview/prose'
import { askBudget, budgetsOf } from './budget'
import { askDelete, askDisable } from './endaccess'
import { LimitFields, withLimits } from './limits'
import { askPassword } from './password'

const quotaField = (value = '') => <Field label="Quota" name="quota" value={value} hint="No limit, or for example 100GiB" />

const filesOf = (user: UserWithUsage) => `${link('files')}?owner=${encodeURIComponent(user.name)}`

function askNew(): void {
  const run = async ({ role, ...fields }: Record<string, string>) => {
    const made = await send<CreatedUser>('POST', '/users', { ...withLimits(fields), admin: role === 'admin' })
    return () => ask(<SecretShown title={`First API key of ${made.name}`} what="key" text={made.token} why="The node stores only its hash." expires={made.tokenExpires} />)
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
    const { code, expires } = await send<Invitation>('POST', '/invitations', withLimits(fields))
    const url = `${linkBase()}/${link('join')}?${new URLSearchParams({ code })}`
    return () => ask(<SecretShown title="Invitation" what="link" text={url} why="One person can create an account with it." expires={expires} />)
  }
  ask(
    <FormDialog title="Invite a user" verb="Create link" run={run}>
      {quotaField()}
      <LimitFields />
      <Select label="The link expires after" name="expires" options={expiryOptions([[7, '7 days'], [1, '1 day'], [30, '30 days']])} />
      <ExpiryLimit />
    </FormDialog>,
  )
}

function Actions({ user }: { user: UserWithUsage }) {
  const path = `/users/${encodeURIComponent(user.name)}`
  const quota = <FormDialog title={`Quota of ${user.name}`} verb="Save" run={async ({ quota = '0' }) => void (await send('PATCH', path, { quota }))}>{quotaField(user.quota ? String(user.quota) : '')}</FormDialog>
  const limits = <FormDialog title={`Limits of ${user.name}`} verb="Save" run={async (fields) => void (await send('PATCH', path, withLimits(fields)))}><LimitFields user={user} /></FormDialog>
  const choices = () => [
    { name: 'Collections', href: filesOf(user) },
    { name: 'API keys', href: `${link('access', 'keys')}?user=${encodeURIComponent(user.name)}` },
    { name: 'Reset password…', run: () => askPassword(user.name) },
    { name: 'Change quota…', run: () => ask(quota) },
    { name: 'Change limits…', run: () => ask(limits) },
    { name: 'Change budget…', run: () => askBudget(user) },
    user.disabled ? { name: 'Enable', run: () => report(send('PATCH', path, { disabled: false }), 'The user is enabled.') } : { name: 'Disable…', run: () => askDisable(user) },
    { name: 'Delete…', run: () => askDelete(user), loss: true },
  ]
  return <Menu label={`Actions for ${user.name}`} choices={choices} />
}

function Name({ user }: { user: UserWithUsage }) {
  const status = user.deleting ? 'Being deleted' : user.disabled ? 'Disabled' : user.admin ? 'Admin' : ''
  return <><a href={filesOf(user)}><b>{user.name}</b></a> <span class="quiet">{status}</span></>
}

const warningOf = (user: UserWithUsage) => user.budgetWarning && <span class="wait"><Prose text={user.budgetWarning} /></span>

function Data({ user }: { user: UserWithUsage }) {
  return (
    <>
      <Bytes n={user.usedBytes} />{user.quota > 0 && <span class="quiet"> of <Bytes n={user.quota} /></span>}
      <span class="quiet line" title={plural(user.contents, 'content')}>
        {plural(user.collections, 'collection')}{user.oldVersionsSize > 0 && `, ${bytes(user.oldVersionsSize)} in old versions`}
      </span>
    </>
  )
}

function Rent({ user: { rent, fees, cost } }: { user: UserWithUsage }) {
  return (
    <>
      {rent === '0' ? <span class="quiet">None</span> : `${usdfc(rent)} a month`}
      {fees !== '0' && <span class="quiet line">{usdfc(fees)} of fees in 30 days</span>}
      {cost !== '0' && <span class="quiet line">{fil(cost)} for deals</span>}
    </>
  )
}

function Budget({ user }: { user: UserWithUsage }) {
  const [first, second] = budgetsOf(user)
  return first ? <>{first}{second && <span class="line">{second}</span>}</> : <span class="quiet">No limit</span>
}

const columns: ListingColumn<UserWithUsage>[] = [
  ['Name', (u) => <Name user={u} />, 'name'],
  ['Verdict', (u) => (u.contents === 0 ? <span class="quiet">Empty</span> : <VerdictWord of={u} />), 'narrow'],
  ['Data', (u) => <Data user={u} />, 'right narrow'],
  ['Rent', (u) => <Rent user={u} />, 'right narrow wide'],
  ['Budget', (u) => <Budget user={u} />, 'right narrow wide'],
  ['Last write', (u) => (u.lastWrite ? <When ms={u.lastWrite} /> : <span class="quiet">Never</span>), 'narrow wide'],
  [<span class="hidden">Actions</span>, (u) => <Actions user={u} />, 'narrow acts'],
]

/** The node reads the deals of the users' pieces for a response. */
const paceMs = 2000

export function Users() {
  const loaded = useResource<Items<UserWithUsage>>('/users', ['user', 'collection', 'entry', 'content', 'risk'], { after: route.value.query.get('after') }, paceMs)
  const number = loaded.value?.items.length
  return (
    <>
      <Answer big={number === undefined ? '…' : count(number) + (loaded.value?.next ? '+' : '')} sentence={number === 1 ? 'user' : 'users'}>
        <button type="button" class="primary" onClick={askNew}>New user</button>
        <button type="button" onClick={askInvite}>Invite</button>
      </Answer>
      <Listing stacks label="Users" loaded={loaded} columns={columns} keyOf={(u) => u.name} remark={warningOf} empty={<Empty title="No users yet." command="weir user create NAME">Each user sees only their own data.</Empty>} />
    </>
  )
}
