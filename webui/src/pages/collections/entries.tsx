// The entries of a collection as items of the file browser.
import type { Collection, CollectionEntry } from '../../api/generated'
import { address, base } from '../../api/http'
import type { Item } from '../../browser/item'
import { link } from '../../routes'
import { askDelete, askMove, askRename, askShare } from './actions'
import { folderLink } from './manage'
import { nameForCommand } from './names'
import { askRestore } from './restore'
import { canAdd, canDelete, canRestore, isGranted } from './rights'
import { restoreVersion, Versions } from './versions'

export interface Located extends CollectionEntry { parent: Collection }

/** `asOf` is the time that the folder is shown at, in ms, or 0 for the present. */
export function entryItem(e: Located, folder: string, asOf = 0): Item {
  const { parent, path } = e
  const isFile = e.type === 'file'
  const changes = [
    ...(canAdd(parent, path) ? [{ name: 'Rename…', run: () => askRename(e) }, { name: 'Move…', run: () => void askMove([e]) }] : []),
    ...(canDelete(parent) ? [{ name: 'Delete…', run: () => askDelete([e]), loss: true }] : []),
  ]
  const restore = !canRestore(parent, path) ? [] : !isFile ? [{ name: 'Restore this folder…', run: () => askRestore(parent, path, asOf) }]
    : e.replaced ? [{ name: 'Restore this version', run: () => restoreVersion(parent, e) }] : []
  const ownersOnly = isGranted(parent) ? [] : [{ name: 'Show deals', href: link('contents', e.content) }, ...(asOf ? [] : [{ name: 'Share…', run: () => askShare(e) }])]
  const common = {
    key: path, name: path.slice(folder.length).replace(/(.)\/$/, '$1'),
    archive: { collection: parent.id, path: folder, name: path.slice(folder.length), asOf: asOf || undefined },
    target: `${nameForCommand(parent)}${asOf ? '@' + new Date(asOf).toISOString() : ''}/${path}`,
    size: e.size, verdict: e.verdict, asOf: e.asOf, keptUntil: e.keptUntil,
  }
  if (!isFile) return { ...common, kind: 'folder', href: folderLink(parent.id, path, asOf), data: '', files: e.files ?? 0, choices: () => (asOf ? restore : changes) }
  const isPruned = asOf > 0 && !!e.replaced && e.replaced <= asOf
  return {
    ...common, kind: e.symlink ? 'symlink' : 'file', href: '',
    data: address(`/collections/${parent.id}/data`, { path, version: asOf ? e.version : '' }).slice(base.length),
    modified: Number(e.mtime) * 1000 || e.modified, mode: e.mode, cid: e.cid, contentId: isGranted(parent) ? undefined : e.content,
    notes: [e.offloaded && 'Offloaded', isPruned && 'An earlier version'],
    choices: () => [...ownersOnly, ...(asOf ? restore : changes)],
    more: parent.versioning === 'off' ? undefined : () => <Versions key={path} parent={parent} path={path} />,
  }
}
