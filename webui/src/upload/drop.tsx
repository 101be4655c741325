// Files and folders dropped anywhere on the page are added; so are those
// chosen with the fields, for whoever cannot or will not drag.
import { signal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'
import { at } from '../api/http'
import { tenant } from '../live/node'
import { say } from '../parts/toast'
import { shown } from '../words/shown'
import type { Target } from './deliver'
import { defaultCollection } from './entries'
import { busy, enqueue } from './jobs'
import { dealsArePublic } from './secrets'
import { parcelsOfDrop, parcelsOfFiles, type Parcel } from './walk'

const over = signal(false)
let depth = 0

/// The bucket or instance that the shown page stands for, so that a drop on it lands there.
const dropTarget = signal<Target>({})
const targetName = signal('')
/** Set while a folder of a collection is shown, which then takes the files. */
export const dropFolder = signal<((parcels: Parcel[]) => void) | null>(null)
/** Why that folder takes none. */
export const dropRefusal = signal('')

/// For as long as the page is shown. A tenant's uploads are its own wherever they are dropped.
export function useDropTarget(target: Target, name: string): void {
  useLayoutEffect(() => {
    dropTarget.value = tenant.value ? {} : target
    targetName.value = name
    return () => (dropTarget.value = {})
  }, [target.bucket, target.instance, name, tenant.value])
}

function hasFiles(e: DragEvent): boolean {
  return !!e.dataTransfer && [...e.dataTransfer.types].includes('Files')
}

function onDrop(e: DragEvent): void {
  if (!hasFiles(e)) return
  e.preventDefault()
  depth = 0
  over.value = false
  if (at.peek() !== null) return say('Files cannot be added while you are viewing a past revision.', true)
  const [parcels, folder] = [parcelsOfDrop(e.dataTransfer!), dropFolder.peek()]
  if (folder) folder(parcels)
  else enqueue(parcels, dropTarget.peek())
}

export function listenToDrops(): void {
  addEventListener('dragenter', (e) => {
    if (!hasFiles(e)) return
    depth++
    over.value = true
  })
  addEventListener('dragleave', (e) => {
    if (hasFiles(e) && --depth <= 0) over.value = false
  })
  addEventListener('dragover', (e) => hasFiles(e) && e.preventDefault())
  addEventListener('drop', onDrop)
  addEventListener('beforeunload', (e) => busy() && e.preventDefault())
}

export function DropVeil() {
  if (!over.value) return null
  if (dropRefusal.value) return <div class="veil" aria-hidden="true"><p>Nothing can be added here</p><p class="quiet">{dropRefusal.value}</p></div>
  const { bucket, instance } = dropTarget.value
  return (
    <div class="veil" aria-hidden="true">
      <p>{instance ? `Drop to stage for instance ${shown(targetName.value)}` : bucket ? `Drop to add to bucket ${shown(bucket)}` : 'Drop to add'}</p>
      <p class="quiet">{dropFolder.value ? 'The files go into this folder of the collection.' : bucket || instance || tenant.value ? 'Each file or folder becomes one content.' : `Each folder becomes a collection, and files go into the collection ${defaultCollection}.`}{(instance || tenant.value) && ' No deals are made until you push a storage config.'}</p>
      <p class="quiet">{dealsArePublic}</p>
    </div>
  )
}

export function choose(folder: boolean): void {
  const field = document.createElement('input')
  field.type = 'file'
  field.multiple = true
  if (folder) field.webkitdirectory = true
  const take = dropFolder.peek() ?? ((parcels: Parcel[]) => enqueue(parcels, dropTarget.peek()))
  field.addEventListener('change', () => take(parcelsOfFiles([...(field.files ?? [])])))
  field.click()
}

export function AddButtons() {
  if (at.value !== null) return null
  return (
    <span class="add" title={dealsArePublic}>
      <button type="button" class="primary" onClick={() => choose(false)}>Add files</button>
      <button type="button" onClick={() => choose(true)}>Add folder</button>
    </span>
  )
}
