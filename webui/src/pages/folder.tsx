// The files inside a content: folders, breadcrumbs, preview and download.
import { useEffect, useState } from 'preact/hooks'
import { base, escapePath, get } from '../api/http'
import type { Content, FileEntry } from '../api/types'
import { SixInRow } from '../drawings/six'
import { useList } from '../live/list'
import { useRecord } from '../live/record'
import { Answer, Crumbs } from '../parts/answer'
import { ask } from '../parts/dialog'
import { download } from '../parts/download'
import { Menu } from '../parts/menu'
import { Search } from '../parts/search'
import { Table, type Column } from '../parts/table'
import { Bytes, Cid } from '../parts/text'
import { copy } from '../parts/toast'
import { Empty, Trouble } from '../parts/trouble'
import { go, link, route } from '../routes'
import { isRemoved, isStaged } from '../words/names'
import { fileHere, weir } from '../words/shell'
import { shown } from '../words/shown'
import { Below } from './below'
import { choicesFor } from './contentactions'
import { Preview } from './preview'

const shapes: Record<FileEntry['type'], string> = {
  dir: 'M1.5 4h4.5l1.5 1.800h7v7.700h-13z',
  file: 'M3.5 1.5h6l3 3v10h-9zM9.5 1.5v3h3',
  symlink: 'M3 12c0-5 4-6 9-6M9 3l3.5 3L9 9',
}

function dataPath(id: string, path: string[], e: FileEntry): string {
  return `/contents/${id}/data/${escapePath([...path, ''].join('/'))}${e.encodedName ?? encodeURIComponent(e.name)}`
}

function show(id: string, path: string[], e: FileEntry): void {
  ask(<Preview name={e.name} size={e.size} path={dataPath(id, path, e)} />)
}

function columnsFor(content: Content | null, id: string, path: string[]): Column<FileEntry>[] {
  const name = (e: FileEntry) =>
    e.type === 'dir' ? (
      <a href={link('files', id, ...path, e.name)}>{shown(e.name)}</a>
    ) : (
      <button type="button" class="as-link" onClick={() => show(id, path, e)}>
        {shown(e.name)}
      </button>
    )
  const choices = (e: FileEntry) => [
    ...(e.type === 'file' ? [{ name: 'Preview', run: () => show(id, path, e) }] : []),
    {
      name: e.type === 'dir' ? 'Download as .tar' : 'Download',
      ...(e.encodedName ? { href: `${base}${dataPath(id, path, e)}?folder=tar`, download: true } : { run: () => void download(id, [...path, e.name]) }),
    },
    { name: 'Copy CID', run: () => void copy(e.cid) },
    ...(content ? [{ name: 'Copy download command', run: () => void copy(weir('get', [[content.cid, ...path, e.name].join('/')], { o: fileHere(e.name) })) }] : []),
  ]
  return [
    {
      key: 'name', head: 'Name', width: 'minmax(180px, 3fr)', narrow: 'main',
      cell: (e) => (
        <span class="file-name">
          <svg viewBox="0 0 16 16" class="kind" aria-hidden="true"><path d={shapes[e.type]} /></svg>
          {name(e)}
        </span>
      ),
    },
    { key: 'size', head: 'Size', width: '96px', right: true, cell: (e) => (e.type === 'dir' && e.size === 0 ? <span class="quiet">—</span> : <Bytes n={e.size} />), narrow: 'side' },
    { key: 'cid', head: 'CID', width: '160px', cell: (e) => <Cid cid={e.cid} />, narrow: 'sub' },
    { key: 'menu', head: '', width: '36px', right: true, cell: (e) => <Menu label={`Actions for ${shown(e.name)}`} choices={() => choices(e)} />, narrow: 'end' },
  ]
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
const byName = ((names) => (a: FileEntry, b: FileEntry) => names.compare(a.name, b.name))(new Intl.Collator(undefined, { numeric: true }))
const mostSorted = 50_000

export function FolderPage({ id, path }: { id: string; path: string[] }) {
  const { value: content, error } = useRecord<Content>({
    path: `/contents/${id}`,
    concerns: (c, v) => c.key === id || (c.table === 'deals' && !!v?.pieces?.includes(String(c.record?.piece))),
  })
  const list = useList<FileEntry>({ path: `/contents/${id}/files`, params: { path: path.join('/') }, table: '', key: (e) => e.name, compare: byName, eager: mostSorted })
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
        {content && path.length === 0 && <Menu label={`Actions for ${shown(content.name)}`} choices={() => choicesFor(content, () => go('/files'))} text="More ⋯" />}
      </Answer>
      {(q || list.order.length > 1 || list.items.get(list.order[0])?.type === 'dir') && <div class="tools row"><Search label="Search this folder and subfolders" /></div>}
      <Table
        list={list}
        only={q ? (e) => e.name.toLowerCase().includes(q) : undefined}
        part="Scroll to load the remaining entries, which are unsorted."
        columns={columnsFor(content, id, path)}
        label={`Files in ${names[names.length - 1]}`}
        href={(e) => (e.type === 'dir' ? link('files', id, ...path, e.name) : '')}
        open={(e) => show(id, path, e)}
        empty={q ? <Empty title="No matches in this folder.">Matches in subfolders are listed below.</Empty> : <Empty title="This folder is empty." />}
        command={content ? weir('get', [[content.cid, ...path].join('/')], { o: 'OUT' }) : undefined}
        things={['entry', 'entries']}
      />
      {q && <Below id={id} path={path} q={q} open={(inside, e) => show(id, inside, e)} />}
    </>
  )
}
