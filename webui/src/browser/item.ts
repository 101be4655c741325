// A row of the file browser. Contents, collections and data sets each convert their records to this one shape.
import type { Problem } from '../api/generated'
import type { Params } from '../api/http'
import type { Content } from '../api/types'
import type { Choice } from '../parts/menu'
import type { Rows } from '../parts/table'
import type { VNode } from 'preact'

export type Kind = 'collection' | 'dataset' | 'folder' | 'file' | 'symlink'

export interface Item {
  key: string
  name: string
  kind: Kind
  /** The page that lists a folder. Empty for a file. */
  href: string
  /** The API path of a file's bytes. */
  data: string
  /** The parameters of `GET /archive` that select this item. Those of the items of one folder can be merged. */
  archive: Params
  /** The name that the command line takes, such as `photos/2026/a.jpg`. */
  target: string
  size?: number
  files?: number
  modified?: number
  mode?: number
  linkTarget?: string
  cid?: string
  owner?: string
  verdict?: string
  asOf?: number | null
  keptUntil?: number | null
  problem?: Problem
  /** Short remarks that follow the verdict. */
  notes?: (string | false | undefined)[]
  /** The content whose deals hold the item, if that is a single one. */
  contentId?: string
  /** Set if the item is a whole content. */
  content?: Content
  /** Replaces the default download. */
  download?: () => void
  /** The actions beyond those that every item has. */
  choices?: () => Choice[]
  /** A further section, at the top of the details pane. */
  more?: () => VNode
}

export const kindNames: Record<Kind, string> = { collection: 'Collection', dataset: 'Data set', folder: 'Folder', file: 'File', symlink: 'Symbolic link' }

/** Converts each record once, so that a row is drawn again only when its record changes. */
export function converter<T extends object>(convert: (record: T) => Item): (record: T) => Item {
  const known = new WeakMap<T, Item>()
  return (record) => known.get(record) ?? known.set(record, convert(record)).get(record)!
}

/** The rows of a list as items, after the `leading` ones. */
export function itemRows<T>(list: Rows<T>, convert: (record: T) => Item, leading: Item[] = []): Rows<Item> {
  const first = new Map(leading.map((item) => [item.key, item]))
  const get = (key: string) => {
    const record = list.items.get(key)
    return record ? convert(record) : first.get(key)
  }
  return {
    order: leading.length ? [...first.keys(), ...list.order] : list.order,
    items: { get },
    fresh: list.fresh,
    complete: list.complete,
    error: list.error,
    spec: list.spec,
    load: (rows) => list.load(rows),
    hold: (by, on) => list.hold(by, on),
    showFresh: () => list.showFresh(),
  }
}

export const itemsOf = (rows: Rows<Item>): Item[] => rows.order.flatMap((key) => rows.items.get(key) ?? [])

const collator = new Intl.Collator(undefined, { numeric: true })
export const compareNames = (a: string, b: string) => collator.compare(a, b)
