// What the dashboard offers in a collection. The next run of a backup would undo a change, and a grant has limits.
import type { Collection } from '../../api/generated'

export const isBackedUp = (c: Collection, path: string) => !!c.backup && path.startsWith(c.backup.folder)
export const isGranted = (c: Collection) => !!c.access
export const canDelete = (c: Collection) => c.access !== 'read'
export const canAdd = (c: Collection, path: string) => canDelete(c) && !isBackedUp(c, path)
/** In a backup, to restore is to download. */
export const canRestore = (c: Collection, path: string) => canDelete(c) || isBackedUp(c, path)

/** Where a path of a backup is on its machine. */
export function sourceOf({ backup }: Collection, path = ''): string {
  const inside = path.slice(backup!.folder.length)
  return `${backup!.host}:${backup!.source}${inside && `/${inside}`}`
}
