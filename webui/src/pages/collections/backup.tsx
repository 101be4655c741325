// The dialog that creates a daily backup of a folder of the node's machine.
import type { Backup } from '../../api/generated'
import { send } from '../../api/http'
import { ask, closeDialog, Dialog } from '../../parts/dialog'
import { Field, FormDialog, type Fields } from '../../parts/formdialog'
import { shown } from '../../words/shown'

function Started({ backup }: { backup: Backup }) {
  return (
    <Dialog title="The backup has started">
      <p>
        Weir stores <bdi>{shown(backup.source)}</bdi> in the collection <b><bdi>{shown(backup.target)}</bdi></b>, now
        and {backup.at ? `every day at ${backup.at}` : 'then once a day'}.
      </p>
      {backup.missingFiles > 0 && <p class="wait">The folder lacks {backup.missingFiles} of the stored files. This run deletes them, and their versions expire.</p>}
      {backup.leftOut.length > 0 && (
        <>
          <p class="wait">These are other file systems, and are left out. Give each a backup of its own if you need it.</p>
          <ul>{backup.leftOut.map((path) => <li key={path}><bdi>{shown(path)}</bdi></li>)}</ul>
        </>
      )}
      <footer><button type="button" class="primary" onClick={closeDialog}>Done</button></footer>
    </Dialog>
  )
}

export function askNewBackup(): void {
  const run = async ({ exclude, allowDeletions, ...fields }: Fields) => {
    const backup = await send<Backup>('POST', '/queue/backups', { ...fields, allowDeletions: Boolean(allowDeletions), exclude: exclude?.split(/\r?\n/).filter(Boolean) })
    return () => ask(<Started backup={backup} />)
  }
  ask(
    <FormDialog title="New backup" verb="Start backup" run={run}>
      <p class="quiet">Weir stores the folder now and every day, and keeps replaced and deleted files as versions. Caches and other file systems are left out.</p>
      <Field label="Folder on the node" name="source" hint="For example ~ or /srv/photos" required />
      <Field label="Collection" name="name" hint="The folder's name" />
      <Field label="Time of day on the node" name="at" value="02:00" />
      <label>Patterns to exclude, one on each line<textarea name="exclude" rows={3} spellcheck={false} /></label>
      <label class="check"><input type="checkbox" name="allowDeletions" /> Allow deletions of stored files that the folder lacks</label>
    </FormDialog>,
  )
}
