// What must not be overlooked: the stream is broken, this is the past, the
// chain is away. None of it is a loss, so none of it is red.
import { at } from '../api/http'
import { otherSince, retry, revision, status } from '../live/feed'
import { hasChain, node, scarce } from '../live/node'
import { upToThen } from '../live/events'
import { session } from '../live/session'
import { Command } from '../parts/text'
import { link } from '../routes'
import { bytes, count } from '../words/amounts'
import { weir } from '../words/shell'
import { absolute, duration, now, timeOfDay } from '../words/time'

/// What floats over the page keeps clear of it.
function tellHeight(banner: HTMLElement | null): void {
  document.documentElement.style.setProperty('--away', `${banner?.offsetHeight ?? 0}px`)
}

/// At the foot of the page: nothing that is read moves when it comes or goes.
export function Broken() {
  const s = status.value
  if (s.state !== 'broken') return null
  const left = Math.max(0, Math.ceil((s.retryAt - now.value) / 1000))
  return (
    <div class="banner away" ref={tellHeight}>
      <p>
        {/* Without the seconds: they would be read out one by one. */}
        <span role="alert">
          <b>Live updates stopped at {timeOfDay(s.since)}.</b> {s.why} This page may be out of date. It will resume from revision {count(revision.value)}.
        </span>{' '}
        {left > 0 ? `Retrying in ${duration(left)}.` : 'Retrying now.'}
      </p>
      <button type="button" onClick={retry}>
        Retry now
      </button>
    </div>
  )
}

function Past() {
  const past = at.value
  if (past === null) return null
  const time = upToThen.value.find((t) => t.revision === past)?.time
  const step = (by: number) => (at.value = Math.max(1, Math.min(revision.peek(), past + by)))
  return (
    <div class="banner past" role="status">
      <b>
        Viewing revision {count(past)}
        {time ? ` (${absolute(time)})` : ''}.
      </b>{' '}
      All pages except FFS, Node and Pins show the state at that time.
      <span class="row">
        <button type="button" onClick={() => step(-1)} aria-label="Previous revision">←</button>
        <button type="button" onClick={() => step(1)} aria-label="Next revision">→</button>
        <button type="button" class="primary" onClick={() => (at.value = null)}>Return to the present</button>
      </span>
    </div>
  )
}

/// Said until somebody has read it: what was on the page before is of another store.
function Other() {
  if (!otherSince.value) return null
  return (
    <div class="banner wait" role="status">
      <b>The node at this address was replaced or restored from a backup.</b> The dashboard reloaded its data at {timeOfDay(otherSince.value)}.
      <button type="button" onClick={() => (otherSince.value = 0)}>Dismiss</button>
    </div>
  )
}

/// Nothing is lost by it, but what is added waits for ever.
function NoChain() {
  const config = node.value?.config
  if (config?.chain)
    return (
      <div class="banner wait" role="status">
        <b>The chain node has been unreachable since startup.</b> No deals can be made until it responds. Weir keeps retrying {String(config.chain)}.
      </div>
    )
  return (
    <div class="banner wait" role="status">
      <b>No chain is configured, so no deals will be made.</b> Data stays on this node until you add a vault, or restart it with a chain.
      {config && <Command line={weir('node', [], { data: String(config.data || 'DIR'), chain: 'URL' })} />}
    </div>
  )
}

function Chain() {
  const info = node.value
  if (info?.needsVault) return null
  if (info && !hasChain.value) return <NoChain />
  if (!info || !info.chain || info.chain.connected) return null
  const problem = info.chain.problem
  const words = typeof problem === 'string' ? problem : problem?.message
  return (
    <div class="banner wait" role="status">
      <b>The chain node is unreachable or out of sync.</b>{' '}
      {words} Stored data is not affected. Deals resume when the chain node is back.
    </div>
  )
}

/// As the stream says it now; the page of the node says more. Only the operator can free space.
function Disk() {
  const store = node.value?.store
  if (!store || !scarce(store) || !session.value?.admin) return null
  return (
    <div class="banner wait" role="status">
      <b>Disk space is low: {bytes(store.freeBytes)} free.</b> Stored data is not affected, but new data and pieces are rejected once the disk is full.
      <a href={link('node')}>How to free space</a>
    </div>
  )
}

export function Banners() {
  return (
    <>
      <Other />
      <Past />
      <Chain />
      <Disk />
    </>
  )
}
