// The dialogs that create, change and delete a collection.
import type { Collection } from '../../api/generated'
import { send } from '../../api/http'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Field, FormDialog, report, Select, type Fields } from '../../parts/formdialog'
import type { Choice } from '../../parts/menu'
import { go, link } from '../../routes'
import { bytes, plural } from '../../words/amounts'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { NewS3KeyForm } from '../accounts/s3'
import { Grants } from './grants'
import { nameForCommand } from './names'
import { askVersionSettings } from './retention'
import { isGranted } from './rights'

/** The folder is in the query, because a path can have empty segments. */
export function folderLink(id: string, path = '', asOf = 0): string {
  const query = new URLSearchParams({ ...(path && { path }), ...(asOf && { asOf: String(asOf) }) }).toString()
  return link('collections', id) + (query && `?${query}`)
}

export function askNewCollection(): void {
  const run = async ({ versions, ...fields }: Fields) =>
    go(folderLink((await send<Collection>('POST', '/collections', { ...fields, versions: versions && versions === 'on' })).id))
  ask(
    <FormDialog title="New collection" verb="Create" run={run}>
      <p class="quiet">A collection is a folder whose files can be replaced, moved and deleted.</p>
      <Field label="Name" name="name" hint="S3 clients see a bucket of this name" required />
      <Field label="Description" name="description" />
      <Select label="Keep replaced and deleted files" name="versions" options={[['', "The node's default"], ['on', 'Yes'], ['off', 'No']]} />
    </FormDialog>,
  )
}

function askRename(c: Collection): void {
  ask(
    <FormDialog title={`Rename ${shown(c.name)}`} verb="Rename" run={async (fields) => void (await send('PATCH', `/collections/${c.id}`, fields))}>
      <Field label="New name" name="name" value={c.name} required />
    </FormDialog>,
  )
}

function askDelete(c: Collection, then?: () => void): void {
  ask(
    <Confirm
      title={`Delete ${shown(c.name)}?`}
      lost={[
        `The collection with ${plural(c.entries, 'entry', 'entries')} (${bytes(c.size)}). The deals of its files are not renewed.`,
        ...(c.oldVersions ? [`All of its old versions (${bytes(c.oldVersionsSize)}).`] : []),
      ]}
      kept={['Contents that were linked into it.', 'Copies with providers, until their deals end.']}
      name={c.name}
      verb="Delete"
      command={weir('collection delete', [nameForCommand(c)], { force: true })}
      run={() => send('DELETE', `/collections/${c.id}?force=1`).then(then)}
      done="The collection was deleted."
    />,
  )
}

/** `deleted` runs after the collection was deleted. */
export function collectionChoices(c: Collection, deleted?: () => void): Choice[] {
  if (isGranted(c)) return [{ name: 'New S3 key…', run: () => ask(<NewS3KeyForm granted={c} />) }]
  return [
    { name: 'Access for colleagues…', run: () => ask(<Grants parent={c} />) },
    { name: 'Version settings…', run: () => askVersionSettings(c) },
    { name: 'Commit as an IPFS folder', run: () => report(send('POST', `/collections/${c.id}/commit`, {}), 'The collection was committed.') },
    { name: 'Rename…', run: () => askRename(c) },
    { name: 'Delete…', run: () => askDelete(c, deleted), loss: true },
  ]
}
