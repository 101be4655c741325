// Where S3 programs reach the node, and the dialogs that create a key and a bucket for them.
import type { Collection, NewS3Key } from '../../api/generated'
import { ApiError, send } from '../../api/http'
import { node } from '../../live/node'
import { ask } from '../../parts/dialog'
import { ExpiryField } from '../../parts/expiry'
import { Field, FormDialog, Select, type Fields } from '../../parts/formdialog'
import { SecretShown } from '../../parts/secret'
import { go } from '../../routes'
import { folderLink } from '../collections/manage'

const s3Url = () => node.value?.s3Url ?? ''

const isLoopback = (url: string) => /^https?:\/\/(localhost|127\.[\d.]+|\[::1\])(:|\/|$)/.test(url)

export function S3Endpoint() {
  if (!s3Url()) return <span class="wait">S3 is off on this node, so its keys do not work yet. The operator turns it on with the setting <code>s3</code>.</span>
  const isOutOfReach = isLoopback(s3Url()) && !isLoopback(location.origin)
  return (
    <>
      The endpoint is <code class="endpoint">{s3Url()}</code>.
      {isOutOfReach && <span class="wait"> It works only on the node's machine. The operator gives the public one with the setting <code>s3-url</code>.</span>}
    </>
  )
}

export const appendOnly: [string, string] = ['append', 'Append only: for backups, cannot erase versions']

/** A key for a `granted` collection reaches only that, and ends with the grant. */
export function NewS3KeyForm({ granted }: { granted?: Collection }) {
  const run = async ({ rights, ...fields }: Fields) => {
    const made = await send<NewS3Key>('POST', '/s3/keys', { ...fields, bucket: granted?.id, readOnly: rights === 'read', appendOnly: rights === 'append' })
    const text = `AWS_ACCESS_KEY_ID=${made.accessKey}\nAWS_SECRET_ACCESS_KEY=${made.secretKey}${s3Url() && `\nAWS_ENDPOINT_URL=${s3Url()}`}`
    const why = granted ? `It reaches only the bucket ${granted.name}, and ends with your grant.` : 'It reaches all of your collections.'
    return () => ask(<SecretShown title="New S3 key" what="key" text={text} why={why} expires={made.expires}><p><S3Endpoint /></p></SecretShown>)
  }
  const writing: [string, string][] = !granted ? [['write', 'Read and write'], appendOnly] : granted.access === 'write' ? [appendOnly] : []
  return (
    <FormDialog title="New S3 key" verb="Create" run={run}>
      <Field label="Name" name="name" />
      <Select label="Rights" name="rights" options={[...writing, ['read', 'Read only']]} />
      <ExpiryField />
    </FormDialog>
  )
}

/** The rule of the node's S3 API. A collection can have any name. */
const bucketName = /^(?!.*(\.\.|\.-|-\.))(?!(\d+\.){3}\d+$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/

export function askNewBucket(): void {
  const run = async ({ name }: Fields) => {
    if (!bucketName.test(name))
      throw new ApiError(0, 'invalid-argument', 'A bucket name has 3 to 63 lower-case letters, digits, hyphens and dots. It starts and ends with a letter or digit, and is no IP address.')
    go(folderLink((await send<Collection>('POST', '/collections', { name })).id))
  }
  ask(
    <FormDialog title="New bucket" verb="Create" run={run}>
      <p class="quiet">S3 programs see it as a bucket, and the page Files shows it as a collection.</p>
      <Field label="Name" name="name" hint="For example lab-data" required />
    </FormDialog>,
  )
}
