// Everything that gives the operator's rights.
import type { OperatorCredential } from '../../api/generated'
import { send } from '../../api/http'
import { useResource, type Items } from '../../live/resource'
import { Answer } from '../../parts/answer'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { Command, When } from '../../parts/text'
import { Empty } from '../../parts/trouble'
import { count } from '../../words/amounts'
import { shown } from '../../words/shown'

const kinds: Record<string, string> = { token: 'Token', 'sign-in': 'Sign-in link', key: 'Admin key', password: 'Password of', join: 'Cluster invitation', 'data-token': 'Token for the operator’s data' }

export const credentialKey = (c: OperatorCredential) => `${c.kind}/${c.name}`
export const CredentialName = ({ of }: { of: OperatorCredential }) => <>{kinds[of.kind]} <b><bdi>{shown(of.name)}</bdi></b></>

function makerOf({ maker }: OperatorCredential): string {
  const [kind, name] = maker.split(/:(.*)/)
  return !maker ? 'Unknown' : !name ? 'The node' : shown(kind === 'user' ? name : `The ${kind} ${name}`)
}

function askEnd(c: OperatorCredential): void {
  const name = encodeURIComponent(c.name)
  const isPassword = c.kind === 'password'
  const lost = isPassword ? "The user's admin rights, and the credentials with those rights that the user has made." : 'It stops working at once, with the S3 keys and share links that it created.'
  ask(
    <Confirm title={isPassword ? `Withdraw the admin rights of ${c.name}?` : `Revoke ${shown(c.name)}?`} lost={[lost]} kept={['All data.']} verb="Revoke" command={c.command} done="It was revoked."
      run={() => (isPassword ? send('PATCH', `/users/${name}`, { admin: false }) : send('DELETE', `/tokens/${name}`))} />,
  )
}

const columns: ListingColumn<OperatorCredential>[] = [
  ['Credential', (c) => <CredentialName of={c} />, 'name'],
  ['Made by', makerOf, 'value'],
  ['Expires', (c) => (c.expires ? <When ms={c.expires} /> : 'Never'), 'narrow'],
  ['To end it', (c) => <Command line={c.command} />, 'value'],
  [<span class="hidden">Actions</span>, (c) => <button type="button" class="text" onClick={() => askEnd(c)}>Revoke…</button>, 'narrow acts'],
]

export function Operators() {
  const loaded = useResource<Items<OperatorCredential>>('/operator-credentials', ['token', 'user', 'member'])
  const number = loaded.value?.items.length
  return (
    <>
      <Answer big={number === undefined ? '…' : count(number)} sentence={`${number === 1 ? 'credential has' : 'credentials have'} the operator's rights`} more="What an admin has made ends when that admin is deleted, unless you keep it." />
      <Listing stacks label="Credentials with the operator's rights" loaded={loaded} columns={columns} keyOf={credentialKey} empty={<Empty title="No token or password has these rights." />} />
    </>
  )
}
