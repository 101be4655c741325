// The owner of a record, and the Owner column of the operator's lists.
import { computed, type ReadonlySignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { nameOf, ownerOf } from '../live/names'
import { session } from '../live/session'
import { link } from '../routes'
import { shortId } from '../words/names'
import { shown } from '../words/shown'
import type { Column } from './table'

/** `owner` is "local", "ffs/ID", a user name, or empty for what all owners share. */
export function Owner({ owner }: { owner: string }) {
  if (!owner.startsWith('ffs/')) return <span title={owner}>{owner === 'local' ? 'Operator' : shown(owner) || 'Shared'}</span>
  const id = owner.slice(4)
  return <a href={link('ffs', id)} title={`FFS instance ${id}`}>{shown(nameOf('instance', id)) || shortId(id)}</a>
}

/** Deals and pieces have no owner field. They belong to the owner of their content or bucket, if they have one. */
export function OwnerOf({ thing, id }: { thing: 'content' | 'bucket'; id?: string }) {
  const owner = id ? ownerOf(thing, id) : ''
  return owner === undefined ? <span class="quiet">—</span> : <Owner owner={owner} />
}

/** Adds an Owner column when the operator is signed in. */
export function withOwner<T>(columns: Column<T>[], cell: (item: T) => ComponentChildren): ReadonlySignal<Column<T>[]> {
  const owner: Column<T> = { key: 'owner', head: 'Owner', width: 'minmax(88px, 1fr)', cell }
  const created = columns.findIndex((c) => c.key === 'created')
  const position = created < 0 ? columns.length : created
  return computed(() => (session.value?.admin ? [...columns.slice(0, position), owner, ...columns.slice(position)] : columns))
}
