// The versions of a file.
import type { Collection, CollectionEntry } from '../../api/generated'
import { address, send } from '../../api/http'
import { checkAndSave } from '../../browser/archive'
import { useResource, type Items } from '../../live/resource'
import { report } from '../../parts/formdialog'
import { Bytes, When } from '../../parts/text'
import { say } from '../../parts/toast'
import { Trouble, Waiting } from '../../parts/trouble'
import { VerdictWord } from '../../parts/verdict'
import { shown } from '../../words/shown'
import { absolute } from '../../words/time'
import { canRestore, isBackedUp, sourceOf } from './rights'

const maxShown = 200

/** The restored version becomes a new one. While versions are suspended, that could discard the current file. */
export function restoreVersion(parent: Collection, { path, version, modified }: CollectionEntry): void {
  if (isBackedUp(parent, path)) {
    say(`The version is being downloaded. Put it at ${shown(sourceOf(parent, path))}.`)
    return void checkAndSave(address(`/collections/${parent.id}/data`, { path, version }))
  }
  if (parent.versioning !== 'on') return say('Turn versions on under “Version settings” first, so that the current file is kept.', true)
  report(send('POST', `/collections/${parent.id}/copy-one`, { path, source: path, sourceVersion: version }), `Restored the version of ${absolute(modified)}.`)
}

function Version({ parent, v }: { parent: Collection; v: CollectionEntry }) {
  const when = <span><When ms={v.modified} seconds />{v.writer && ` by ${v.writer}`}</span>
  if (v.deleteMarker) return <li>{when}<span class="quiet">Deleted</span></li>
  return (
    <li>
      {when}
      <span class="row">
        <Bytes n={v.size} />
        <VerdictWord of={v} />
        {(v.legalHold || (v.lockedUntil ?? 0) > Date.now()) && <span title={v.legalHold ? 'Legal hold' : `Until ${absolute(v.lockedUntil!)}`}>Locked</span>}
        <a href={address(`/collections/${parent.id}/data`, { path: v.path, version: v.version })} download>Download</a>
        {v.latest ? <b>Current</b> : canRestore(parent, v.path) && <button type="button" class="as-link" onClick={() => restoreVersion(parent, v)}>Restore</button>}
      </span>
    </li>
  )
}

export function Versions({ parent, path }: { parent: Collection; path: string }) {
  const { value, error } = useResource<Items<CollectionEntry>>(`/collections/${parent.id}/versions`, ['entry', 'collection', 'content'], { path, exact: true, limit: maxShown })
  return (
    <div class="versions">
      <h3>Versions{value && value.items.length > 1 && ` (${value.items.length}${value.next ? '+' : ''})`}</h3>
      {error ? <Trouble error={error} /> : !value ? <Waiting /> : <ol aria-label={`Versions of ${shown(path)}`}>{value.items.map((v) => <Version key={v.version} parent={parent} v={v} />)}</ol>}
      {value?.next && <p class="quiet">Only the newest {maxShown} are shown.</p>}
    </div>
  )
}
