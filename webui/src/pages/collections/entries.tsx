// The rows of files and folders, in a folder or among search results.
import type { Collection, CollectionEntry } from '../../api/generated'
import { address, base } from '../../api/http'
import { ask } from '../../parts/dialog'
import type { ListingColumn } from '../../parts/listing'
import { Menu } from '../../parts/menu'
import { Bytes, Cid, When } from '../../parts/text'
import { VerdictWord } from '../../parts/verdict'
import { link } from '../../routes'
import { shown } from '../../words/shown'
import { Preview } from '../preview'
import { askDelete, askMove, askRename, askShare, nameOf } from './actions'

export interface Located extends CollectionEntry { parent: Collection }

export const keyOf = (e: Located) => `${e.parent.id}/${e.path}`

/** The folder is in the query, because a path can have empty segments. */
export function folderLink(id: string, path = ''): string {
  return link('collections', id) + (path ? `?${new URLSearchParams({ path })}` : '')
}

const dataUrl = (e: Located) => address(`/collections/${e.parent.id}/data`, { path: e.path })

function Name({ entry, whole }: { entry: Located; whole: boolean }) {
  const text = <bdi>{shown(whole ? `${entry.parent.name}/${entry.path}` : nameOf(entry))}</bdi>
  const icon = (shape: string) => <svg class={`entry-icon ${entry.type}`} viewBox="0 0 16 16" aria-hidden="true"><path d={shape} /></svg>
  if (entry.type === 'folder') return <a href={folderLink(entry.parent.id, entry.path)}>{icon('M1.5 3.500h4.500l1.500 2h7v8h-13z')}{text}</a>
  const preview = () => ask(<Preview name={nameOf(entry)} size={entry.size} path={dataUrl(entry).slice(base.length)} />)
  return <button type="button" class="as-link" onClick={preview}>{icon('M3.5 1.500h6l3 3v10h-9zM9.500 1.500v3h3')}{text}</button>
}

function Actions({ entry }: { entry: Located }) {
  const ofFile = [
    { name: 'Download', href: dataUrl(entry), download: true },
    { name: 'Share…', run: () => askShare(entry) },
    { name: 'Show deals', href: link('contents', entry.content) },
  ]
  const choices = () => [
    ...(entry.type === 'file' ? ofFile : []),
    { name: 'Rename…', run: () => askRename(entry) },
    { name: 'Move…', run: () => void askMove([entry]) },
    { name: 'Delete…', run: () => askDelete([entry]), loss: true },
  ]
  return <Menu label={`Actions for ${nameOf(entry)}`} choices={choices} />
}

/** With `whole`, a name includes its collection and folders. */
export function entryColumns(whole: boolean): ListingColumn<Located>[] {
  return [
    ['Name', (e) => <Name entry={e} whole={whole} />, 'name'],
    ['Size', (e) => e.type === 'file' && <Bytes n={e.size} />, 'right narrow'],
    ['Verdict', (e) => <VerdictWord of={e} />, 'narrow wide'],
    ['Modified', (e) => e.type === 'file' && <When ms={e.modified} />, 'narrow wide'],
    ['CID', (e) => e.type === 'file' && <Cid cid={e.cid ?? ''} />, 'narrow wide'],
    [<span class="hidden">Actions</span>, (e) => <Actions entry={e} />, 'narrow'],
  ]
}
