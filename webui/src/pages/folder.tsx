// The files inside a content: folders, breadcrumbs, preview and download.
import { useEffect, useMemo, useState } from 'preact/hooks'
import type { Entry } from '../api/generated'
import { base, escapePath, get } from '../api/http'
import type { Content, FileEntry } from '../api/types'
import { save } from '../browser/archive'
import { Browser } from '../browser/browser'
import { compareNames, converter, itemRows, type Item } from '../browser/item'
import { SixInRow } from '../drawings/six'
import { useList } from '../live/list'
import { useRecord } from '../live/record'
import { Answer, Crumbs } from '../parts/answer'
import { ask } from '../parts/dialog'
import { download } from '../parts/download'
import { Menu } from '../parts/menu'
import { Search } from '../parts/search'
import { Bytes, Cid } from '../parts/text'
import { Empty, Trouble } from '../parts/trouble'
import { go, link, route } from '../routes'
import { isRemoved, isStaged } from '../words/names'
import { weir } from '../words/shell'
import { shown } from '../words/shown'
import { Below } from './below'
import { choicesFor } from './contentactions'
import { Preview } from './preview'

function dataPath(id: string, path: string[], e: FileEntry): string {
  return `/contents/${id}/data/${escapePath([...path, ''].join('/'))}${e.encodedName ?? encodeURIComponent(e.name)}`
}

/** Every file of a content has the content's verdict, because they share its deals. */
function itemOf(content: Content | null, id: string, path: string[], e: FileEntry & Partial<Entry>): Item {
  const data = dataPath(id, path, e)
  return {
    key: e.name, name: e.name, kind: e.type === 'dir' ? 'folder' : e.type, href: e.type === 'dir' ? link('files', id, ...path, e.name) : '', data,
    archive: { content: id, path: path.join('/'), name: e.name },
    target: [content?.cid ?? id, ...path, e.name].join('/'),
    size: e.type === 'dir' && e.size === 0 ? undefined : e.size,
    modified: e.mtime ? e.mtime.seconds * 1000 : undefined, mode: e.mode ?? undefined, cid: e.cid,
    verdict: content?.verdict, asOf: content?.asOf, keptUntil: content?.keptUntil, problem: content?.problem, contentId: id,
    download: () => (e.encodedName ? save(`${base}${data}?folder=tar`) : void download(id, [...path, e.name])),
  }
}

const pageSize = 1000
const mostPages = 10

/// A folder does not say its own CID; the one that it lies in does.
async function cidOf(id: string, path: string[]): Promise<string> {
  const name = path[path.length - 1]
  let after: string | null = null
  for (let i = 0; i < mostPages; i++) {
    const page: { entries: FileEntry[]; next: string | null } = await get(`/contents/${id}/files`, { path: path.slice(0, -1).join('/'), limit: pageSize, after })
    const found = page.entries.find((e) => e.name === name)
    if (found || !page.next) return found?.cid ?? ''
    after = page.next
  }
  return ''
}

/// The folder's own, then of which content it is a part: copies and deals are of that.
function Within({ content, path }: { content: Content; path: string[] }) {
  const [cid, setCid] = useState('')
  const key = path.join('/')
  useEffect(() => {
    let over = false
    setCid('')
    cidOf(content.id, path).then((found) => !over && setCid(found)).catch(() => {})
    return () => void (over = true)
  }, [content.id, key])
  return (
    <span class="row">
      {cid && <Cid cid={cid} />}
      <span>Part of <a href={link('files', content.id)}>{shown(content.name)}</a> (<Bytes n={content.size} />)</span>
      <Copies content={content} />
    </span>
  )
}

function Copies({ content }: { content: Content }) {
  return (
    <>
      <a class="plain" href={link('contents', content.id)}><SixInRow copies={isStaged(content) ? 0 : content.copies} deals={content.deals ?? []} /></a>
      <a href={link('contents', content.id)}>Details and deals</a>
    </>
  )
}

/// The node has a large folder by the hashes of its names.
const byName = (a: FileEntry, b: FileEntry) => Number(b.type === 'dir') - Number(a.type === 'dir') || compareNames(a.name, b.name)
const mostSorted = 50_000

export function FolderPage({ id, path }: { id: string; path: string[] }) {
  const { value: content, error } = useRecord<Content>({
    path: `/contents/${id}`,
    concerns: (c, v) => c.key === id || (c.table === 'deals' && !!v?.pieces?.includes(String(c.record?.piece))),
  })
  const list = useList<Entry>({ path: `/contents/${id}/files`, params: { path: path.join('/') }, table: '', key: (e) => e.name, compare: byName, eager: mostSorted })
  const convert = useMemo(() => converter((e: Entry) => itemOf(content, id, path, e)), [content, path.join('/')])
  const rows = itemRows(list, convert)
  const q = (route.value.query.get('q') ?? '').toLowerCase()
  const trail: [string, string][] = [['Files', link('files')]]
  const names = [content?.name ?? '…', ...path].map(shown)
  names.slice(0, -1).forEach((name, i) => trail.push([name, link('files', id, ...path.slice(0, i))]))
  if (error && !content) return <Trouble error={error} command="weir ls" />
  return (
    <>
      <Crumbs trail={trail} here={names[names.length - 1]} />
      <Answer
        big={names[names.length - 1]}
        sentence=""
        more={content && (path.length > 0 ? <Within content={content} path={path} /> : (
          <span class="row">
            <Bytes n={content.size} /> <Cid cid={content.cid} />
            <Copies content={content} />
          </span>
        ))}
      >
        {content && !isRemoved(content) && <button type="button" onClick={() => void download(id, path)}>Download</button>}
        {content && path.length === 0 && <Menu label={`Actions for ${shown(content.name)}`} choices={() => choicesFor(content, () => go('/files'))} text="Actions ⋯" />}
      </Answer>
      <Browser
        key={path.join('/')}
        rows={q ? { ...rows, order: rows.order.filter((name) => name.toLowerCase().includes(q)) } : rows}
        extras={list.order.some((name) => list.items.get(name)?.mtime) ? ['modified'] : []}
        tools={<Search label="Search this folder and subfolders" />}
        whole={q ? undefined : { content: id, path: path.join('/') }}
        part="Scroll to load the remaining entries, which are unsorted."
        label={`Files in ${names[names.length - 1]}`}
        empty={q ? <Empty title="No matches in this folder.">Matches in subfolders are listed below.</Empty> : <Empty title="This folder is empty." />}
        command={content ? weir('get', [[content.cid, ...path].join('/')], { o: 'OUT' }) : undefined}
      />
      {q && <Below id={id} path={path} q={q} verdict={content?.verdict} open={(inside, e) => ask(<Preview files={[itemOf(content, id, inside, e)]} />)} />}
    </>
  )
}
