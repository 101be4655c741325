// The size and verdict of a folder of a collection. The node reads the whole folder for them, so they are requested
// only for the rows on the screen, one at a time.
import { signal, type Signal } from '@preact/signals'
import { useEffect, useMemo } from 'preact/hooks'
import type { Problem } from '../api/generated'
import { getNow } from '../api/http'
import type { Item } from './item'

interface Totals { verdict: string; problem: Problem; files: number; size: number }
interface Folder { totals: Signal<Totals | null>; users: number; askedFor?: Item }

/** By the name that `GET /resolve` takes. A folder is forgotten when nothing shows it. */
const folders = new Map<string, Folder>()
const due = new Set<string>()
let busy = false

async function work(): Promise<void> {
  if (busy) return
  busy = true
  for (const name of due) {
    due.delete(name)
    const folder = folders.get(name)
    if (!folder) continue
    const found = await getNow<{ summary: Totals }>('/resolve', { name, prefer: 'collection', summary: true }).catch(() => null)
    if (found) folder.totals.value = found.summary
  }
  busy = false
}

/** Returns the item with its totals once they are known. They are requested again when the listing has a new item. */
export function useTotals(item: Item): Item {
  const name = item.totalsOf
  const folder = useMemo(() => (name ? (folders.get(name) ?? folders.set(name, { totals: signal(null), users: 0 }).get(name)) : undefined), [name])
  useEffect(() => {
    if (!name || !folder) return
    folders.set(name, folder)
    folder.users++
    return () => void (--folder.users === 0 && folders.delete(name))
  }, [folder])
  useEffect(() => {
    if (!name || !folder || folder.askedFor === item) return
    folder.askedFor = item
    due.add(name)
    void work()
  }, [item])
  const totals = folder?.totals.value
  return totals ? { ...item, verdict: totals.verdict, problem: totals.problem, files: totals.files, size: totals.size } : item
}
