// Restores a whole folder of a collection: as of a time, or its deleted files.
import type { Collection } from '../../api/generated'
import { send } from '../../api/http'
import { downloadArchive } from '../../browser/archive'
import { ask } from '../../parts/dialog'
import { FormDialog, Select, type Fields } from '../../parts/formdialog'
import { say } from '../../parts/toast'
import { go } from '../../routes'
import { count, plural } from '../../words/amounts'
import { shown } from '../../words/shown'
import { absolute } from '../../words/time'
import { folderLink } from './manage'
import { isBackedUp, sourceOf } from './rights'

/** Without `asOf`, each deleted file gets its last version back. */
export async function restoreFolder(parent: Collection, path: string, asOf?: number, deleteNewer = false): Promise<void> {
  const { restored, deleted } = await send<{ restored: number; deleted: number }>('POST', `/collections/${parent.id}/revert`, { path, asOf, deleteNewer })
  say(`Restored ${plural(restored, 'file or folder', 'files and folders')}${deleted ? ` and deleted ${count(deleted)}` : ''}.`)
}

export function askRestore(parent: Collection, path: string, asOf: number): void {
  if (isBackedUp(parent, path))
    return ask(
      <FormDialog title={`Restore ${shown(path || parent.name)}`} verb="Download" run={async () => downloadArchive({ collection: parent.id, path, asOf })}>
        <p>You get the files of {absolute(asOf, true)} as a zip archive. Unpack it and put them into <bdi>{shown(sourceOf(parent, path))}</bdi>, from where the next run backs them up.</p>
      </FormDialog>,
    )
  const run = async ({ newer }: Fields) => {
    await restoreFolder(parent, path, asOf, newer === 'delete')
    go(folderLink(parent.id, path))
  }
  ask(
    <FormDialog title={`Restore ${shown(path || parent.name)}`} verb="Restore" run={run}>
      <p>The files of {absolute(asOf, true)} become current again, also in subfolders. Those that they replace are kept as versions.</p>
      <Select label="Files that are not shown at that time" name="newer" options={[['keep', 'Keep them'], ['delete', 'Delete them, and keep their versions']]} />
    </FormDialog>,
  )
}
