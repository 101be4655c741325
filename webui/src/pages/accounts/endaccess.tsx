// The dialogs that disable and delete a user. They name the keys that the user issued for others, and what has the operator's rights.
import { useState } from 'preact/hooks'
import type { IssuedKey, OperatorCredential, User, UserWithUsage } from '../../api/generated'
import { address, base, getNow, send, wordsOf } from '../../api/http'
import type { Items } from '../../live/resource'
import { Confirm, type ConfirmProps } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Owner } from '../../parts/owner'
import { Command } from '../../parts/text'
import { say } from '../../parts/toast'
import { bytes, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { credentialKey, CredentialName } from './operators'

interface EndAccessProps extends Omit<ConfirmProps, 'command' | 'run'> {
  /** The keys of others that would end. */
  ending: IssuedKey[]
  user: UserWithUsage
  credentials: OperatorCredential[]
  /** `kept` names credentials with the operator's rights. */
  command: (keep: boolean, kept: string[]) => string
  run: (keep: boolean, kept: string[]) => Promise<void>
}

const kindNames: Record<IssuedKey['kind'], string> = {
  s3: 'S3 key', share: 'share link', key: 'API key', token: 'token', password: 'password', grant: 'grant of', invitation: 'invitation',
}

/** Such as "S3 key WEIR…". The name of the key, link or collection follows it. */
const kindAndId = ({ kind, id }: IssuedKey) => (['share', 'password', 'grant'].includes(kind) ? kindNames[kind] : `${kindNames[kind]} ${shown(id)}`)
const capitalized = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)
const identityOf = (key: IssuedKey) => `${key.kind}/${key.owner}/${key.id}`

function EndAccess({ ending, user, credentials, command, run, ...confirm }: EndAccessProps) {
  const [keep, setKeep] = useState(false)
  const [kept, setKept] = useState<string[]>([])
  const made = credentials.filter((c) => c.ends && c.owner !== user.name)
  const staying = user.admin || made.length > 0 ? credentials.filter((c) => !c.ends && c.owner !== user.name) : []
  return (
    <Confirm {...confirm} command={command(keep, kept)} run={() => run(keep, kept)}>
      {made.length > 0 && <h3>Made with the operator's rights, and ending too</h3>}
      {made.map((c) => (
        <label key={credentialKey(c)} class="check">
          <input type="checkbox" checked={kept.includes(c.name)} onChange={(e) => setKept(e.currentTarget.checked ? [...kept, c.name] : kept.filter((name) => name !== c.name))} />
          <span>Keep: <CredentialName of={c} /></span>
        </label>
      ))}
      {staying.length > 0 && (
        <>
          <h3>These keep the operator's rights</h3>
          <ul aria-label="Credentials that stay">{staying.map((c) => <li key={credentialKey(c)}><CredentialName of={c} /> <Command line={c.command} /></li>)}</ul>
        </>
      )}
      {ending.length > 0 && (
        <>
          <h3>{keep ? 'Issued for others, and kept' : 'Issued for others, and ending too'}</h3>
          <ul class={keep ? '' : 'loss'} aria-label="Keys of others">
            {ending.map((key) => (
              <li key={identityOf(key)}>{capitalized(kindAndId(key))} <bdi>{shown(key.name)}</bdi> (for <Owner owner={key.owner} />)</li>
            ))}
          </ul>
          <label class="check"><input type="checkbox" checked={keep} onChange={(e) => setKeep(e.currentTarget.checked)} /> Keep these keys working</label>
        </>
      )}
    </Confirm>
  )
}

const pathOf = (user: UserWithUsage) => `/users/${encodeURIComponent(user.name)}`
const issuedBy = async (user: UserWithUsage) => (await getNow<Items<IssuedKey>>(`${pathOf(user)}/issued-keys`)).items
const showError = (problem: unknown) => say(wordsOf(problem), true)

export function askDelete(user: UserWithUsage): void {
  Promise.all([issuedBy(user), getNow<Items<OperatorCredential>>('/operator-credentials', { user: user.name })]).then(([ending, { items }]) => ask(
    <EndAccess title={`Delete ${user.name}?`} ending={ending} user={user} credentials={items} name={user.name} verb="Delete" done="The user is being deleted."
      lost={[`The account with its keys, collections, jobs and ${plural(user.contents, 'content')} (${bytes(user.usedBytes)}).`]}
      kept={['Copies with providers, until their deals end.']}
      command={(keep, kept) => weir('user rm', [user.name], { yes: true, 'keep-issued-keys': keep, keep: kept })}
      run={(keep, kept) => send('DELETE', address(pathOf(user), { keepIssuedKeys: keep, keep: kept }).slice(base.length))} />,
  ), showError)
}

export function askDisable(user: UserWithUsage): void {
  Promise.all([issuedBy(user), send<User>('PATCH', pathOf(user), { disabled: true, dryRun: true })]).then(([issued, { endedKeys = [], operatorCredentials = [] }]) => {
    const working = issued.filter((each) => !endedKeys.some((key) => identityOf(key) === identityOf(each)))
    ask(
      <EndAccess title={`Disable ${user.name}?`} ending={endedKeys} user={user} credentials={operatorCredentials} verb="Disable" done="The user is disabled."
        lost={["The user's sign-in, keys and share links, until you enable the user again."]}
        kept={['All data.', ...working.map((key) => `The ${kindAndId(key)} ${shown(key.name)}, issued for ${shown(key.owner)}.`)]}
        command={(keep, kept) => weir('user disable', [user.name], { 'keep-issued-keys': keep, keep: kept })}
        run={(keep, kept) => send('PATCH', pathOf(user), { disabled: true, keepIssuedKeys: keep, keep: kept })} />,
    )
  }, showError)
}
