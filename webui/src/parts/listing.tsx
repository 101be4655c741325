// One page of a list as a plain table, with its loading, error and empty states.
import { Fragment, type ComponentChildren, type VNode } from 'preact'
import type { Loaded } from '../live/record'
import type { Items } from '../live/resource'
import { setQuery, route } from '../routes'
import { Trouble, Waiting } from './trouble'

/** The class `wide` hides a column on a narrow screen. */
export type ListingColumn<T> = [head: ComponentChildren, cell: (item: T) => ComponentChildren, classes?: string]

export interface ListingProps<T> {
  label: string
  loaded: Loaded<Items<T>>
  columns: ListingColumn<T>[]
  keyOf: (item: T) => string
  empty: VNode
  /** On a narrow screen each row becomes a list of all its columns. */
  stacks?: boolean
  /** A text that gets the table's whole width, below its row. */
  remark?: (item: T) => ComponentChildren
}

export function Listing<T>({ label, loaded, columns, keyOf, empty, stacks, remark }: ListingProps<T>) {
  if (loaded.error) return <Trouble error={loaded.error} />
  if (!loaded.value) return <Waiting />
  const { items, next } = loaded.value
  const later = route.value.query.has('after')
  return (
    <>
      {items.length === 0 ? empty : (
        <table class={`small listing ${stacks ? 'stacks' : ''}`} aria-label={label}>
          <thead><tr>{columns.map(([head, , classes], i) => <th key={i} class={classes}>{head}</th>)}</tr></thead>
          <tbody>
            {items.map((item) => (
              <Fragment key={keyOf(item)}>
                <tr>
                  {columns.map(([head, cell, classes], i) => <td key={i} class={classes} data-label={i > 0 && typeof head === 'string' ? head : undefined}>{cell(item)}</td>)}
                </tr>
                {remark?.(item) && <tr class="remark"><td colSpan={columns.length}>{remark(item)}</td></tr>}
              </Fragment>
            ))}
          </tbody>
        </table>
      )}
      {(next || later) && (
        <p class="row pager">
          {later && <button type="button" onClick={() => setQuery('after', '')}>First page</button>}
          {next && <button type="button" onClick={() => setQuery('after', next)}>Next page</button>}
        </p>
      )}
    </>
  )
}
