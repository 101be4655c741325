// Downloads of items. Anything but a single file comes as a zip or tar archive that the node streams.
import { address, base, getBytes, wordsOf, type Params } from '../api/http'
import { say } from '../parts/toast'
import type { Item } from './item'

/** The node refuses a longer request target. */
const maxAddress = 16 * 1024
const lists = ['content', 'collection', 'dataset', 'name']

export function save(url: string): void {
  Object.assign(document.createElement('a'), { href: url, download: '' }).click()
}

/** Asks with HEAD first, because the browser would save an error as the file. */
export async function checkAndSave(url: string): Promise<void> {
  try {
    const found = await fetch(url, { method: 'HEAD' }).then((response) => response.ok, () => false)
    if (!found) await (await getBytes(url.slice(base.length))).body?.cancel()
    save(url)
  } catch (problem) {
    say(wordsOf(problem), true)
  }
}

export function downloadArchive(params: Params, format: 'zip' | 'tar' = 'zip'): void {
  const url = address('/archive', { ...params, format })
  if (url.length < maxAddress) void checkAndSave(url)
  else say('Too many items are selected for one download. Select fewer, or download the whole folder.', true)
}

export function downloadItems(items: Item[]): void {
  const [first] = items
  if (items.length === 1 && first.download) return first.download()
  if (items.length === 1 && first.kind === 'file') return void checkAndSave(base + first.data)
  const merged = lists.map((name) => [name, [...new Set(items.flatMap((item) => item.archive[name] ?? []).map(String))]])
  downloadArchive({ ...first.archive, ...Object.fromEntries(merged) })
}
