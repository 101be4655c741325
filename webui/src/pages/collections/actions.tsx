// The dialogs that change entries of a collection.
import type { Collection, CreatedShare } from '../../api/generated'
import { address, ApiError, base, getNow, send } from '../../api/http'
import { linkBase } from '../../live/node'
import type { Items } from '../../live/resource'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { ExpiryLimit, expiryOptions } from '../../parts/expiry'
import { Field, FormDialog, Select } from '../../parts/formdialog'
import { SecretShown } from '../../parts/secret'
import { plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import type { Located } from './entries'
import { nameForCommand } from './names'
import { isGranted } from './rights'

const withoutSlash = (e: Located) => (e.type === 'folder' ? e.path.slice(0, -1) : e.path)
const folderOf = (e: Located) => withoutSlash(e).replace(/[^/]*$/, '')
export const nameOf = (e: Located) => withoutSlash(e).slice(folderOf(e).length) || '/'
const titleOf = (entries: Located[]) => (entries.length === 1 ? shown(nameOf(entries[0])) : plural(entries.length, 'item'))

function move(e: Located, to: string, into = e.parent.id): Promise<unknown> {
  return send('POST', `/collections/${e.parent.id}/move`, { from: e.path, to, into, recursive: e.type === 'folder' })
}

export function askRename(entry: Located): void {
  ask(
    <FormDialog title={`Rename ${titleOf([entry])}`} verb="Rename" run={async ({ name }) => void (await move(entry, folderOf(entry) + name))}>
      <Field label="New name" name="name" value={nameOf(entry)} required />
    </FormDialog>,
  )
}

export async function askMove(entries: Located[]): Promise<void> {
  const { parent } = entries[0]
  const all = await getNow<Items<Collection>>('/collections', { owner: parent.owner, limit: 1000 }).catch(() => ({ items: [] }))
  const targets = [parent, ...all.items.filter((c) => c.id !== parent.id && !isGranted(c) && !c.backup)]
  const moved = new Set<Located>() // a second try after an error continues with the others
  const run = async ({ into, folder = '' }: Record<string, string>) => {
    const prefix = folder.replace(/^\/+|\/+$/g, '')
    for (const e of entries.filter((each) => !moved.has(each))) {
      await move(e, (prefix && prefix + '/') + nameOf(e), into)
      moved.add(e)
    }
  }
  ask(
    <FormDialog title={`Move ${titleOf(entries)}`} verb="Move" run={run}>
      <Field label="Folder" name="folder" value={folderOf(entries[0])} hint="The top of the collection" />
      <Select label="Collection" name="into" options={targets.map((c) => [c.id, c.name])} />
      <p class="quiet">A folder that does not exist is created. Moving changes no CID and no deal.</p>
    </FormDialog>,
  )
}

const filesPerRequest = 200

export function askDelete(entries: Located[]): void {
  const [first] = entries
  const keepsVersions = first.parent.versioning === 'on'
  const deleted = new Set<Located>()
  const run = async () => {
    const files = entries.filter((each) => each.type === 'file' && !deleted.has(each))
    while (files.length > 0) {
      const some = files.splice(0, filesPerRequest)
      const { items } = await send<Items<{ path: string; code?: string; message?: string }>>('POST', `/collections/${first.parent.id}/remove-many`, { entries: some.map(({ path }) => ({ path })) })
      const failed = items.find((item) => item.message)
      if (failed) throw new ApiError(0, failed.code!, failed.message!, failed.path)
      some.forEach((e) => deleted.add(e))
    }
    for (const e of entries.filter((each) => !deleted.has(each))) {
      await send('DELETE', address(`/collections/${e.parent.id}/entries`, { path: e.path, recursive: true }).slice(base.length))
      deleted.add(e)
    }
  }
  ask(
    <Confirm
      title={`Delete ${titleOf(entries)}?`}
      lost={[`The selected files, and all files in the selected folders.${keepsVersions ? '' : ' Their deals are not renewed.'}`]}
      kept={keepsVersions ? ['Their versions, for as long as the version settings say. Restore them under “Deleted files”.']
        : ['Contents that were linked into the collection, and files that another path shares.', 'Copies with providers, until their deals end.']}
      name={entries.length === 1 ? nameOf(first) : 'delete'}
      verb="Delete"
      command={weir('collection rm', [nameForCommand(first.parent), first.path], { recursive: first.type === 'folder' })}
      run={run}
      done={`Deleted ${titleOf(entries)}.`}
    />,
  )
}

export function askShare(entry: Located): void {
  const run = async ({ expires }: Record<string, string>) => {
    const made = await send<CreatedShare>('POST', `/collections/${entry.parent.id}/shares`, { path: entry.path, expires })
    const why = 'Anyone who has it can download this file until it expires. You can revoke it on the Access page.'
    return () => ask(<SecretShown title={`Link to ${titleOf([entry])}`} what="link" text={linkBase() + made.url} why={why} expires={made.expires} />)
  }
  ask(
    <FormDialog title={`Share ${titleOf([entry])}`} verb="Create link" run={run}>
      <Select label="The link expires after" name="expires" options={expiryOptions([[7, '7 days'], [1 / 24, '1 hour'], [1, '1 day'], [30, '30 days'], [365, '1 year']])} />
      <ExpiryLimit />
      <p class="quiet">The link does not reveal the file's CID, and does not offer the file to IPFS peers. Its deals are public unless they are encrypted.</p>
    </FormDialog>,
  )
}
