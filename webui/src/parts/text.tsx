// Small words with their exact meaning on hover.
import type { ComponentChildren } from 'preact'
import { chainNow, epochTime, hasChain } from '../live/node'
import { bytes, exactBytes } from '../words/amounts'
import { shortCid } from '../words/names'
import { absolute, exact, now, relative } from '../words/time'
import { copy } from './toast'

export function Bytes({ n }: { n: number }) {
  return <span title={exactBytes(n)}>{bytes(n)}</span>
}

/// A moment of the wall clock: absolute, with the relative beside it.
export function When({ ms, seconds = false }: { ms: number; seconds?: boolean }) {
  if (!ms || ms <= 0) return <span class="quiet">—</span>
  return (
    <time title={exact(ms)} dateTime={new Date(ms).toISOString()}>
      <span>{absolute(ms, seconds)}</span> <span class="quiet">({relative(ms, now.value)})</span>
    </time>
  )
}

const dayInMs = 86_400_000
/** From this epoch on, the end of a warm copy means that it has none. */
export const openEnd = 2_000_000_000

/// An epoch of the chain as a date of the chain's clock; `bare` in a column of nothing else.
export function EpochTime({ epoch, bare = false }: { epoch: number; bare?: boolean }) {
  if (epoch === undefined || epoch < 0 || epoch >= openEnd) return <span class="quiet">—</span>
  const ms = epochTime.value(epoch)
  // A devnet's clock can be far from the wall clock. The label explains a date that would otherwise look wrong.
  const label = !bare && Math.abs(chainNow.value - now.value) > dayInMs ? ', chain time' : ''
  return (
    <time title={`Epoch ${epoch}: ${exact(ms)} (chain time)`} dateTime={new Date(ms).toISOString()}>
      <span>{absolute(ms)}</span> <span class="quiet">({relative(ms, chainNow.value)}{label})</span>
    </time>
  )
}

/// "3212592 bytes of 67108864", "until epoch 288": exact, as the node says it.
const exactly = /(\d+) bytes(?: of (\d+))?|epoch (\d+)/

/// A sentence of the node with its numbers as they are read.
export function Said({ text }: { text: string }) {
  const found = exactly.exec(text)
  if (!found) return <>{text}</>
  const [all, size, whole, epoch] = found
  return (
    <>
      {text.slice(0, found.index)}
      {epoch ? <>{all}{hasChain.value && <> [<EpochTime epoch={Number(epoch)} bare />]</>}</> : <Bytes n={Number(size)} />}
      {whole && <> of <Bytes n={Number(whole)} /></>}
      <Said text={text.slice(found.index + all.length)} />
    </>
  )
}

/// A long identifier: shortened in its middle, whole on focus, copied by a click or by `c`.
export function Cid({ cid, href, head = 8 }: { cid: string; href?: string; head?: number }) {
  if (!cid) return <span class="quiet">—</span>
  return (
    <span class="cid">
      {href ? (
        <a href={href} title={cid} data-cid={cid}>
          {shortCid(cid, head)}
        </a>
      ) : (
        <button type="button" title={`Copy ${cid}`} data-cid={cid} onClick={() => void copy(cid)}>
          {shortCid(cid, head)}
        </button>
      )}
      <span class="whole" aria-hidden="true">{cid}</span>
    </span>
  )
}

/// The command line that does the same.
export function Command({ line }: { line: string }) {
  return (
    <span class="command">
      <code title={line}>{line}</code>
      <button type="button" class="text" onClick={() => void copy(line)} aria-label={`Copy the command ${line}`}>
        Copy
      </button>
    </span>
  )
}

export function Facts({ rows }: { rows: [string, ComponentChildren][] }) {
  return (
    <dl class="facts">
      {rows.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  )
}
