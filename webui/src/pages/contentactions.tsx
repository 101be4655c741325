// What can be done with a content, in the menu of its row and on its page.
import { at, send } from '../api/http'
import type { Content } from '../api/types'
import { downloadArchive } from '../browser/archive'
import { isFolder } from '../live/folders'
import { node } from '../live/node'
import { Confirm } from '../parts/confirm'
import { ask } from '../parts/dialog'
import { download } from '../parts/download'
import type { Choice } from '../parts/menu'
import { copy, say } from '../parts/toast'
import { link } from '../routes'
import { bytes, plural } from '../words/amounts'
import { copiesAfterRemoval, removalTexts } from '../words/copies'
import { isRemoved, isStaged } from '../words/names'
import { weir } from '../words/shell'
import { shown } from '../words/shown'
import { ChangeContent } from './changecontent'
import { NewPin } from './newpin'

function keptOf(c: Content): string[] {
  const left = copiesAfterRemoval('kept', c.deals ?? [], c.vaultCopies)
  return left.length > 0 ? left : [removalTexts(c.deals ?? []).length > 0 ? 'Nothing.' : 'Nothing. No provider has a copy.']
}

/// The commands name it by its id: a CID means every content with these bytes.
export function askOffload(c: Content): void {
  ask(
    <Confirm
      title={`Offload ${shown(c.name)}?`}
      lost={[`The local copy (${bytes(c.size)} in ${plural(c.files, 'file')}) is removed from this node.`]}
      kept={[`${plural((c.deals ?? []).filter((d) => d.state === 'active').length, 'active deal')}.`, 'The content record and its replication target. You can restore the local copy from a provider.']}
      verb="Offload"
      command={weir('offload', [c.id])}
      force={{ label: 'Offload anyway. I accept that the data may be unrecoverable.', command: weir('offload', [c.id], { force: true }) }}
      run={(force) => send('POST', `/contents/${c.id}/offload`, force ? { force } : undefined)}
      done={`${shown(c.name)} was offloaded.`}
    >
      <p>Weir first checks that providers can return the data. This can take a few seconds.</p>
    </Confirm>,
  )
}

function restore(c: Content): void {
  send('POST', `/contents/${c.id}/restore`).then(
    () => say(`${shown(c.name)} is being restored from a provider.`),
    (e) => say((e as Error).message, true),
  )
}

export function askRemove(c: Content, then?: () => void): void {
  ask(
    <Confirm
      title={`Delete ${shown(c.name)}?`}
      lost={[
        `The local copy (${bytes(c.size)} in ${plural(c.files, 'file')}) is removed, except for blocks that other contents share.`,
        ...(isStaged(c) ? [] : ['Lost deals are no longer replaced, and expiring deals are no longer renewed.']),
        ...copiesAfterRemoval('lost', c.deals ?? []),
      ]}
      kept={keptOf(c)}
      name={c.name}
      verb="Delete"
      command={weir('rm', [c.id])}
      run={async () => {
        await send('DELETE', `/contents/${c.id}`)
        then?.()
      }}
      done={`${shown(c.name)} was deleted.`}
    />,
  )
}

/// Address at the gateway, an origin of its own; null when the node names none.
export function shareLink(cid: string): string | null {
  const gateway = node.value?.config?.['gateway-url'] || node.value?.config?.gateway
  // A port of 0 is chosen when the node starts, and not told here.
  if (typeof gateway !== 'string' || !gateway || gateway.endsWith(':0')) return null
  return `${gateway.includes('://') ? gateway : 'http://' + gateway}/ipfs/${cid}`
}

function whyNotOffload(c: Content): string | undefined {
  if (!c.local) return 'This content is already offloaded.'
  return c.state === 'active' ? undefined : 'All desired copies must be active first, because the local copy may be the only one.'
}

/// What was staged has no config yet, as a rule; the form begins with the one that there is.
function instanceChoice(c: Content): Choice[] {
  if (!c.owner.startsWith('ffs/')) return []
  const of = c.owner.slice(4)
  return [isStaged(c) ? { name: 'Push config', href: link('ffs', of, 'push', c.cid) } : { name: 'View storage config', href: link('ffs', of, 'cids', c.cid) }]
}

export function choicesFor(c: Content, then?: () => void): Choice[] {
  const past = at.value !== null ? 'Not available while viewing a past revision.' : undefined
  const share = shareLink(c.cid)
  // Of what was deleted there is the record alone.
  if (isRemoved(c)) return [{ name: 'Copy CID', run: () => void copy(c.cid) }]
  return [
    { name: 'Show deals', href: link('contents', c.id) },
    { name: isFolder(c) ? 'Browse files' : 'View file', href: link('files', c.id) },
    ...(isFolder(c) ? [{ name: 'Download as .zip', run: () => downloadArchive({ content: c.id }) }] : []),
    { name: isFolder(c) ? 'Download as .tar' : 'Download', run: () => void download(c.id) },
    ...instanceChoice(c),
    { name: 'Copy CID', run: () => void copy(c.cid) },
    ...(share ? [{ name: 'Copy gateway link', run: () => void copy(share) }] : []),
    { name: 'Edit name or copies…', run: () => ask(<ChangeContent content={c} />), not: past },
    ...(c.local ? [] : [{ name: 'Restore local copy', run: () => restore(c), not: past }]),
    { name: 'Pin…', run: () => ask(<NewPin cid={c.cid} name={c.name} />), not: past ?? (c.local ? undefined : 'There is no local copy to pin.') },
    { name: 'Offload…', run: () => askOffload(c), not: past ?? whyNotOffload(c) },
    { name: 'Delete…', run: () => askRemove(c, then), loss: true, not: past },
  ]
}
