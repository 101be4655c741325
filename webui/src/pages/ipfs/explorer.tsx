// The DAG explorer: one block with its links. The address lists the CIDs that led to it, as #/dag/ROOT/CHILD.
import { useEffect, useState } from 'preact/hooks'
import type { DagNode } from '../../api/generated'
import { asError, getNow, type ApiError } from '../../api/http'
import { Answer, Crumbs } from '../../parts/answer'
import { ask } from '../../parts/dialog'
import { Bytes, Cid, Facts } from '../../parts/text'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { go, link } from '../../routes'
import { count, plural } from '../../words/amounts'
import { shortCid } from '../../words/names'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { NewPin } from '../newpin'

const pageSize = 100
const kinds: Record<string, string> = { file: 'File', directory: 'Folder', shard: 'Sharded folder', symlink: 'Symbolic link', raw: 'Raw block', node: 'Linked data' }

function CidForm() {
  const [text, setText] = useState('')
  const cid = text.trim().replace(/^(\/ipfs\/|ipfs:\/\/)/, '').split('/')[0]
  return (
    <form class="tools row" onSubmit={(e) => (e.preventDefault(), go(link('dag', cid)))}>
      <label class="search">
        <span class="hidden">CID</span>
        <input type="search" data-search value={text} placeholder="CID" spellcheck={false} onInput={(e) => setText(e.currentTarget.value)} />
      </label>
      <button type="submit" disabled={!cid}>Open</button>
    </form>
  )
}

function Links({ node, trail, offset, setOffset }: { node: DagNode; trail: string[]; offset: number; setOffset: (n: number) => void }) {
  const largest = Math.max(1, ...node.links.map((l) => l.size ?? 0))
  return (
    <section aria-label="Links">
      <h2>Links</h2>
      {node.linkCount === 0 ? <p class="quiet">This block has no links.</p> : (
        <table class="small stacks">
          <thead><tr><th>Name</th><th>CID</th><th class="right">Size with children</th></tr></thead>
          <tbody>
            {node.links.map((l, i) => (
              <tr key={offset + i}>
                <td class="first"><a href={link('dag', ...trail, l.cid)}>{l.name ? shown(l.name) : `Link ${count(offset + i + 1)}`}</a></td>
                <td><Cid cid={l.cid} head={12} /></td>
                <td class="right">{l.size != null && <><Bytes n={l.size} /> <meter max={largest} value={l.size} aria-hidden="true" /></>}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {node.linkCount > pageSize && (
        <p class="row">
          <button type="button" disabled={offset === 0} onClick={() => setOffset(offset - pageSize)}>Previous</button>
          <span class="quiet">{count(offset + 1)} to {count(Math.min(node.linkCount, offset + pageSize))} of {count(node.linkCount)}</span>
          <button type="button" disabled={offset + pageSize >= node.linkCount} onClick={() => setOffset(offset + pageSize)}>Next</button>
        </p>
      )}
    </section>
  )
}

function Block({ trail }: { trail: string[] }) {
  const cid = trail.at(-1)!
  const [offset, setOffset] = useState(0)
  const [loaded, setLoaded] = useState<{ node?: DagNode; offset?: number; error?: ApiError }>({})
  useEffect(() => {
    const abort = new AbortController()
    getNow<DagNode>(`/dag/${encodeURIComponent(cid)}/`, { offset, limit: pageSize }, abort.signal).then(
      (node) => setLoaded({ node, offset }),
      (problem) => abort.signal.aborted || setLoaded({ error: asError(problem) }),
    )
    return () => abort.abort()
  }, [offset])
  const { node, error } = loaded
  if (error?.code === 'not-found')
    return (
      <Empty title="This node does not keep this block for you." command={weir('pin add', [cid], { fetch: true })}>
        <button type="button" onClick={() => ask(<NewPin cid={cid} fetch />)}>Fetch and pin…</button>
      </Empty>
    )
  if (!node) return error ? <Trouble error={error} /> : <Waiting />
  const rows: Parameters<typeof Facts>[0]['rows'] = [['CID', <Cid cid={node.cid} head={16} />], ['Codec', node.codec], ['Block size', <Bytes n={node.size} />]]
  if (node.fileSize != null) rows.push(['File size', <Bytes n={node.fileSize} />])
  if (node.target) rows.push(['Target', shown(node.target)])
  return (
    <>
      <Answer big={kinds[node.kind] ?? node.kind} sentence={`with ${plural(node.linkCount, 'link')}`}>
        <button type="button" onClick={() => ask(<NewPin cid={cid} />)}>Pin…</button>
      </Answer>
      <div class="halves">
        <div><Links node={node} trail={trail} offset={loaded.offset!} setOffset={setOffset} /></div>
        <div>
          <section aria-label="Block"><h2>Block</h2><Facts rows={rows} /></section>
          {node.value && <section aria-label="Value"><h2>Value as DAG-JSON{node.truncated && ' (truncated)'}</h2><pre class="wrapped" tabIndex={0}>{node.value}</pre></section>}
        </div>
      </div>
    </>
  )
}

export function ExplorerPage({ trail }: { trail: string[] }) {
  const parents = trail.slice(0, -1).map((cid, i): [string, string] => [shortCid(cid), link('dag', ...trail.slice(0, i + 1))])
  if (trail.length === 0)
    return (
      <>
        <Answer big="DAG explorer" sentence="" more="Enter a CID to see its block and follow its links." />
        <CidForm />
      </>
    )
  return (
    <>
      <Crumbs trail={[['DAG explorer', link('dag')], ...parents]} here={shortCid(trail.at(-1)!)} />
      <Block key={trail.join('/')} trail={trail} />
    </>
  )
}
