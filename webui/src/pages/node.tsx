// How the node itself does: up since when, how fast, what queues up, what it
// holds; its money; its configuration as it is in force.
import { useEffect, useState } from 'preact/hooks'
import { asError, getNow, type ApiError } from '../api/http'
import type { WarmAccount } from '../api/generated'
import type { NodeInfo, Wallet } from '../api/types'
import { FlowSection } from '../drawings/flowplot'
import { useReturn } from '../live/again'
import { onTransaction } from '../live/feed'
import { hasChain, node, scarce } from '../live/node'
import { useResource } from '../live/resource'
import { session } from '../live/session'
import { throttle } from '../live/throttle'
import { Answer } from '../parts/answer'
import { Bytes, Cid, Command, Facts, When } from '../parts/text'
import { Empty } from '../parts/trouble'
import { link } from '../routes'
import { count, dataCap, held, plural } from '../words/amounts'
import { duration, now } from '../words/time'
import { ServicesSection } from './services'

function Queues({ info }: { info: NodeInfo }) {
  return (
    <section aria-label="Queues">
      <h2>Queues</h2>
      {info.queues.length === 0 && <p class="quiet">No queues reported.</p>}
      <ul class="queues">
        {info.queues.map((q) => (
          <li key={q.name} class={q.limit > 0 && q.length / q.limit > 0.8 ? 'wait' : ''}>
            <span>{q.name}</span>
            <meter min={0} max={Math.max(1, q.limit)} value={q.length} aria-label={`${q.name}: ${q.length} of ${q.limit}`} />
            <span class="right">{count(q.length)} <span class="quiet">of {count(q.limit)}</span></span>
          </li>
        ))}
      </ul>
    </section>
  )
}

const isEmpty = (w: Wallet) => w.balance === '0' && w.escrow === '0'

function Wallets() {
  const [wallets, setWallets] = useState<Wallet[] | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  useEffect(() => {
    const load = throttle(3000, () => {
      getNow<Wallet[] | { items: Wallet[] }>('/wallets')
        .then((w) => (setWallets(Array.isArray(w) ? w : w.items), setError(null)))
        .catch((e) => setError(asError(e)))
    })
    load()
    return onTransaction((t) => (t.events.some((e) => /^(wallet|message|deal)\./.test(e.kind)) || t.changes?.some((c) => c.table === 'wallets')) && load())
  }, [useReturn(error)])
  // Warm storage is paid from an account of its own.
  const paysFromWallets = useResource<WarmAccount>('/warm', []).value?.storage !== 'warm'
  const untold = wallets?.find((w) => w.problem)?.problem
  return (
    <section aria-label="Wallets">
      <h2>Wallets</h2>
      {error && <p class="quiet">{error.message}</p>}
      {wallets?.length === 0 && paysFromWallets && <Empty title="No wallet addresses." command="weir wallet new">Weir needs a funded address to propose deals.</Empty>}
      {untold && (
        <div class="words">
          <p><b>Balances are unavailable.</b> {untold.message}</p>
        </div>
      )}
      {wallets && wallets.length > 0 && paysFromWallets && wallets.every(isEmpty) && (
        <div class="words">
          <p><b>All addresses are empty.</b> Stored data is not affected, but no deals can be proposed until an address is funded.</p>
        </div>
      )}
      {wallets && wallets.length > 0 && (
        <table class="small stacks">
          <thead><tr><th>Address</th><th class="right">Balance</th><th class="right">Escrow</th><th class="right">Locked</th></tr></thead>
          <tbody>
            {wallets.map((w) => (
              <tr key={w.addr}>
                <td class="first"><Cid cid={w.addr} head={10} /> <span class="quiet">{[w.name, w.isDefault && w.name !== 'default' ? 'default' : '', dataCap(w.datacap)].filter(Boolean).join(', ')}</span></td>
                <td class="right" data-label="Balance">{held(w.balance)}</td>
                <td class="right" data-label="Escrow">{held(w.escrow)}</td>
                <td class="right" data-label="Locked">{held(w.locked)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {wallets && wallets.length > 0 && <p><Command line="weir wallet add-escrow 2FIL" /> <Command line="weir wallet withdraw all" /></p>}
    </section>
  )
}

function saveDiagnostics(info: NodeInfo): void {
  const url = URL.createObjectURL(new Blob([JSON.stringify(info, null, 2)], { type: 'application/json' }))
  const a = document.createElement('a')
  a.href = url
  a.download = `weir-${new Date().toISOString().slice(0, 19).replace(/:/g, '')}.json`
  a.click()
  URL.revokeObjectURL(url)
}

/// How much is left is said over every page.
function NearlyFull({ info }: { info: NodeInfo }) {
  if (!scarce(info.store)) return null
  return (
    <div class="words">
      <p><b>To free disk space</b>, offload fully replicated contents or run garbage collection: <Command line="weir store gc" /></p>
    </div>
  )
}

function StoreFacts({ info }: { info: NodeInfo }) {
  const s = info.store
  return (
    <section aria-label="Store">
      <h2>Storage and process</h2>
      <NearlyFull info={info} />
      <Facts
        rows={[
          ['Content blocks', count(s.blocks)],
          ['Loose blocks', <Bytes n={s.blockBytes} />],
          ['Pieces', <Bytes n={s.pieceBytes} />],
          ['Free disk space', <><Bytes n={s.freeBytes} />{scarce(s) && <span class="wait"> · Low</span>}</>],
          ['Pins', <a href={link('pins')}>View pins</a>],
          ['Memory', <Bytes n={info.memory.rss} />],
          ['Version', info.version],
          ['Role', info.role],
          ['Network', info.network],
          ['Started', <When ms={info.startedAt} />],
          ['Revision', count(info.revision)],
        ]}
      />
    </section>
  )
}

function ChainFacts({ info }: { info: NodeInfo }) {
  if (!hasChain.value) return <section><h2>Chain</h2><Empty title="No chain is configured." command="weir node --data DIR --chain URL">Without a chain, contents are stored and packed but get no deals. To try a simulated chain, start a node with --devnet in a separate data folder.</Empty></section>
  return (
    <section aria-label="Chain">
      <h2>Chain</h2>
      <Facts
        rows={[
          ['Connection', info.chain.connected ? 'Connected' : 'Unreachable'],
          ['Epoch', count(info.epoch)],
          ['Finalized epoch', info.finalizedEpoch >= 0 ? `${count(info.finalizedEpoch)} (${plural(Math.max(0, info.epoch - info.finalizedEpoch), 'epoch')} behind)` : '—'],
        ]}
      />
      {info.network.includes('devnet') && <p><Command line="weir devnet advance 2d" /></p>}
    </section>
  )
}

const minute = 60

export function NodePage() {
  const info = node.value!
  const started = info.startedAt > 0 ? (now.value - info.startedAt) / 1000 : info.uptimeSeconds
  return (
    <>
      <Answer big={duration(started < minute ? started : started - (started % minute))} sentence="uptime" more={`Version: ${info.version} · Network: ${info.network} · Role: ${info.role}`}>
        <button type="button" onClick={() => saveDiagnostics(info)}>Download diagnostics</button>
      </Answer>
      <div class="halves">
        <div>
          <FlowSection title="Throughput" mode="rate" />
          <Queues info={info} />
          {session.value?.admin && <Wallets />}
        </div>
        <div>
          <StoreFacts info={info} />
          <ChainFacts info={info} />
          {info.config && (
            <section aria-label="Configuration">
              <h2>Effective configuration</h2>
              <details><summary>Show all {plural(Object.keys(info.config).length, 'setting')}</summary><pre tabIndex={0}>{JSON.stringify(info.config, null, 2)}</pre></details>
              <p><Command line="weir node --help" /></p>
            </section>
          )}
        </div>
      </div>
      {session.value?.admin && <ServicesSection />}
    </>
  )
}
