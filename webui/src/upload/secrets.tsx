// Warns, as `weir add` does, when an upload has paths that often hold secrets.
import { signal } from '@preact/signals'
import { shown } from '../words/shown'
import type { Parcel } from './walk'

export const dealsArePublic = 'Deals are public: anyone can fetch the data from a provider, unless the node encrypts it.'

// The patterns of node/cli/support/path_filter.cpp.
const secretName = /^(\.(git|env(\..*)?|ssh|gnupg|aws|netrc)|id_(rsa|dsa|ecdsa|ed25519)|.*\.(pem|key|p12|pfx|kdbx))$/
const maxNamed = 10

export const secretPaths = signal<string[]>([])

export function noteSecrets({ name, files }: Parcel): void {
  const found = new Set<string>()
  for (const { path } of files) {
    const names = path ? [name, ...path.split('/')] : [name]
    const at = names.findIndex((each) => secretName.test(each))
    if (at >= 0) found.add(names.slice(0, at + 1).join('/'))
  }
  if (found.size > 0) secretPaths.value = [...new Set([...secretPaths.peek(), ...found])]
}

export function SecretWarning() {
  const paths = secretPaths.value
  if (paths.length === 0) return null
  return (
    <div class="problem" role="alert">
      <b>Unless encrypted, deals are public and cannot be withdrawn, and these paths may hold secrets.</b>
      <p>{paths.slice(0, maxNamed).map((path) => shown(path)).join(', ')}{paths.length > maxNamed && ` and ${paths.length - maxNamed} more`}</p>
      <p>Cancel the upload, or remove the files before their bucket is packed.</p>
      <button type="button" class="text" onClick={() => (secretPaths.value = [])}>Dismiss</button>
    </div>
  )
}
