// Who can reach the data: users, API keys, S3 keys and share links.
import type { ComponentChildren, VNode } from 'preact'
import type { ApiKey, CreatedApiKey, S3Key, Share } from '../../api/generated'
import { send } from '../../api/http'
import { useResource, type Items } from '../../live/resource'
import { session } from '../../live/session'
import { Answer } from '../../parts/answer'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { ExpiryField } from '../../parts/expiry'
import { Field, FormDialog, Select } from '../../parts/formdialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { SecretShown } from '../../parts/secret'
import { When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { link, route } from '../../routes'
import { count } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { Account } from './limits'
import { Operators } from './operators'
import { appendOnly, askNewBucket, NewS3KeyForm, S3Endpoint } from './s3'
import { Users } from './users'

interface CredentialsProps<T> {
  noun: string
  path: string
  group: string
  idOf: (item: T) => string
  revokeCommand: (id: string) => string
  columns: ListingColumn<T>[]
  form?: VNode
  more: ComponentChildren
  actions?: VNode
}

/** A list of things that expire and can be revoked. */
function Credentials<T extends { expires: number }>({ noun, path, group, idOf, revokeCommand, columns, form, more, actions }: CredentialsProps<T>) {
  const loaded = useResource<Items<T>>(path, [group])
  const revoke = (id: string) => ask(
    <Confirm title={`Revoke this ${noun}?`} lost={['It stops working at once.']} kept={['All data.']} verb="Revoke" command={revokeCommand(id)} run={() => send('DELETE', `${path}/${id}`)} done={`The ${noun} was revoked.`} />,
  )
  const number = loaded.value?.items.length
  const last: ListingColumn<T>[] = [
    ['Expires', (item) => (item.expires ? <When ms={item.expires} /> : 'Never'), 'narrow'],
    [<span class="hidden">Actions</span>, (item) => <button type="button" class="text" onClick={() => revoke(idOf(item))}>Revoke…</button>, 'narrow acts'],
  ]
  return (
    <>
      <Answer big={number === undefined ? '…' : count(number)} sentence={number === 1 ? noun : `${noun}s`} more={more}>
        {form && <button type="button" class="primary" onClick={() => ask(form)}>New {noun}</button>}
        {actions}
      </Answer>
      <Listing stacks label={`${noun}s`} loaded={loaded} columns={[...columns, ...last]} keyOf={idOf} empty={<Empty title={`No ${noun}s.`} />} />
    </>
  )
}

function ApiKeys() {
  const user = route.value.query.get('user') ?? session.value?.owner ?? 'me'
  if (user === 'local') return <Empty title="The operator has no account." command="weir user create NAME --admin">Open a user's keys from the <a href={link('access', 'users')}>list of users</a>.</Empty>
  const path = `/users/${encodeURIComponent(user)}/keys`
  const run = async (fields: Record<string, string>) => {
    const { token, expires } = await send<CreatedApiKey>('POST', path, fields)
    return () => ask(<SecretShown title="New API key" what="key" text={token} why="The node stores only its hash." expires={expires} />)
  }
  const form = (
    <FormDialog title="New API key" verb="Create" run={run}>
      <Field label="Label" name="label" />
      <Select label="Level" name="level" options={[['user', "Everything on the user's own data"], appendOnly, ['read', 'Read only'], ['upload', 'Upload only']]} />
      <ExpiryField />
    </FormDialog>
  )
  return (
    <Credentials<ApiKey> noun="API key" path={path} group="token" idOf={(k) => k.id} revokeCommand={(id) => weir('user key rm', [user, id])} form={form} more={`Of the user ${user}, including sessions.`}
      columns={[['Label', (k) => shown(k.label) || k.id, 'name'], ['Level', (k) => k.level, 'narrow'], ['Last use', (k) => <When ms={k.lastUse} />, 'narrow wide']]} />
  )
}

function S3Keys() {
  return (
    <Credentials<S3Key> noun="S3 key" path="/s3/keys" group="s3key" idOf={(k) => k.accessKey} revokeCommand={(id) => weir('s3 key rm', [id])} form={<NewS3KeyForm />}
      more={<><S3Endpoint /> S3 programs see each collection as a bucket.</>} actions={<button type="button" onClick={askNewBucket}>New bucket</button>}
      columns={[['Access key', (k) => <><code>{k.accessKey}</code> {shown(k.name)}</>, 'name'], ['Owner', (k) => k.owner, 'narrow wide'], ['Rights', (k) => (k.readOnly ? 'Read only' : k.appendOnly ? 'Append only' : 'Read and write'), 'narrow wide']]} />
  )
}

function Shares() {
  return (
    <Credentials<Share> noun="share link" path="/shares" group="share" idOf={(s) => s.id} revokeCommand={(id) => weir('collection unshare', [id])} more="Create a link from the menu of a file in a collection."
      columns={[['File', (s) => <a href={link('collections', s.collection)}><bdi>{shown(s.path)}</bdi></a>, 'name'], ['Owner', (s) => s.owner, 'narrow wide'], ['Created', (s) => <When ms={s.created} />, 'narrow wide']]} />
  )
}

export function AccessPage({ tab }: { tab: string }) {
  const tabs = ([['users', 'Users', Users], ['operators', 'Operator rights', Operators], ['keys', 'API keys', ApiKeys], ['s3', 'S3 keys', S3Keys], ['shares', 'Share links', Shares], ['account', 'Account', Account]] as const)
    .filter(([id]) => (id === 'users' || id === 'operators' ? session.value?.admin : id !== 'account' || !session.value?.admin || session.value.hasAccount))
  const [current, , Section] = tabs.find(([id]) => id === tab) ?? tabs[0]
  return (
    <>
      <nav class="tabs" aria-label="Access sections">
        {tabs.map(([id, name]) => <a key={id} href={link('access', id)} aria-current={id === current ? 'page' : undefined}>{name}</a>)}
      </nav>
      <Section />
    </>
  )
}
