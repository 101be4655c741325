// What contents, buckets and instances are called: events name their subjects by id.
// Learnt from the stream's records, asked for once where that is not enough.
import { signal } from '@preact/signals'
import { getNow } from '../api/http'
import { onTransaction, otherSince } from './feed'
import { redraw } from './redraw'

const most = 40_000
const asksAtOnce = 4
const asksInAll = 400

const names = new Map<string, string>()
/// Counts up when names came in that were missed, so that what shows them is drawn again.
const learnt = signal(0)
const missed = new Set<string>()
const asked = new Set<string>()
const queue: [id: string, table: string][] = []
/// Contents are told many at once.
const contentsAtOnce = 200
let running = 0

function learn(id: string, name: string): void {
  if (names.get(id) === name) return
  if (names.size >= most) names.delete(names.keys().next().value!)
  names.set(id, name)
  if (missed.delete(id)) redraw(tell)
}

const ownerKey = (id: string) => `${id} owner`

function tell(): void {
  learnt.value++
}

onTransaction((t) => {
  for (const { table, key, record } of t.changes ?? []) {
    if (!record) continue
    if (table === 'contents' || table === 'buckets') learn(ownerKey(key), String(record.owner))
    if (table === 'contents') learn(key, String(record.name))
    else if (table === 'buckets') learn(key, String(record.name) || 'global')
    else if (table === 'ffs-instances') learn(key, String(record.name))
  }
})

otherSince.subscribe(() => {
  names.clear()
  missed.clear()
  asked.clear()
})

const tables: Record<string, string> = { bucket: 'buckets', content: 'contents', retrieval: 'contents', instance: 'ffs/instances' }

function takeContents(): string[] {
  const some = queue.filter(([, table]) => table === 'contents').slice(0, contentsAtOnce - 1)
  for (const one of some) queue.splice(queue.indexOf(one), 1)
  return some.map(([id]) => id)
}

async function learnContents(ids: string[]): Promise<void> {
  const { items } = await getNow<{ items: { id: string; name: string; owner: string }[] }>('/contents', { id: ids, removed: 1 })
  for (const item of items) learnRecord(item.id, item)
}

function learnRecord(id: string, { name, owner }: { name: string; owner: string }, unnamed = ''): void {
  learn(ownerKey(id), owner)
  learn(id, name || unnamed)
}

async function work(): Promise<void> {
  running++
  await null // for the others of the same page
  for (let next = queue.shift(); next; next = queue.shift()) {
    const [id, table] = next
    try {
      if (table === 'contents') await learnContents([id, ...takeContents()])
      else learnRecord(id, await getNow(`/${table}/${encodeURIComponent(id)}`), 'global')
    } catch {
      // removed meanwhile, or somebody else's: it stays an id
    }
  }
  running--
}

/// The owner of a content or bucket; undefined while it is not known.
export function ownerOf(thing: string, id: string): string | undefined {
  nameOf(thing, id)
  return names.get(ownerKey(id))
}

/// The name of a content, bucket or instance; "" while it is not known.
export function nameOf(thing: string, id: string): string {
  learnt.value
  const name = names.get(id)
  if (name !== undefined) return name
  missed.add(id)
  const table = tables[thing] ?? ''
  if (table && id && !asked.has(id) && asked.size < asksInAll) {
    asked.add(id)
    queue.push([id, table])
    if (running < asksAtOnce) void work()
  }
  return ''
}
