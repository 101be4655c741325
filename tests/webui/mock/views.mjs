// What the API makes of the tables: the answers of GET.
import { condition, sorted } from './conditions.mjs'

const lost = ['failed', 'slashed', 'expired', 'rejected']

export function dealsOfContent(t, c) {
  const pieces = piecesOf(t, c)
  return [...t.deals.values()].filter((d) => pieces.includes(d.piece)).map(({ life, attempts, created, ...brief }) => brief)
}

export function piecesOf(t, c) {
  return [...t.placements.values()].filter((p) => p.content === c.id).map((p) => p.piece)
}

export function content(t, c) {
  return { ...c, deals: dealsOfContent(t, c), pieces: piecesOf(t, c) }
}

const sum = (items) => ({ count: items.length, bytes: items.reduce((n, c) => n + c.size, 0) })

/// One for each cause, as the node tells it.
function attention(t) {
  const causes = new Map()
  for (const one of [...unrepaired(t), ...troubles(t)]) {
    const cause = `${one.kind === 'config' ? one.owner : ''} ${one.problem.message}`
    const same = causes.get(cause) ?? { ...one, count: 0, pieces: 0 }
    one.kind === 'piece' ? same.pieces++ : same.count++
    causes.set(cause, one.kind === 'piece' ? { ...one, count: same.count, pieces: same.pieces } : same)
  }
  return [...causes.values()].map(classified)
}

function classified(cause) {
  if (cause.kind === 'config') return condition('config-unmet', cause)
  const code = ['needs-approval', 'insufficient-funds'].includes(cause.problem.code) ? 'data-blocked' : 'data-waiting'
  return condition(code, { ...cause, id: `${code}:${cause.problem.code}` })
}

/** The causes that the tables show, and at the present those of `world.conditions`. */
export function causes(t, world) {
  const totals = (code, message, has) => {
    const count = [...t.contents.values()].filter(has).length
    return count > 0 ? [condition(code, { kind: 'contents', count, problem: { code: 'precondition', message } })] : []
  }
  const found = [
    ...attention(t),
    ...totals('data-lost', 'Neither this node nor any provider has all of the data.', (c) => c.verdict === 'lost'),
    ...totals('data-at-risk', 'Some contents have fewer sound copies than they need.', (c) => c.verdict === 'at-risk' && !c.owner.startsWith('ffs/')),
  ]
  if (t !== world.tables) return sorted(found)
  const withHistory = (c) => ({ ...c, since: c.since || world.startedAt, muted: world.mutes.has(c.id), mutedUntil: world.mutes.get(c.id) ?? 0 })
  return sorted([...found, ...world.conditions].map(withHistory))
}

function troubles(t) {
  const found = []
  for (const c of t.contents.values())
    if (c.problem.code !== 'none') found.push({ kind: 'content', subject: c.id, name: c.name, owner: c.owner, problem: c.problem, action: c.action ?? '' })
  for (const p of t.pieces.values())
    if (p.problem.code !== 'none')
      found.push({ kind: 'piece', subject: p.cid, name: p.cid.slice(0, 16) + '…', owner: '', problem: p.problem, action: 'weir provider ls' })
  return found
}

/// What no config repairs.
function unrepaired(t) {
  const problem = { code: 'precondition', message: 'No provider has a copy of it any more, and nothing repairs that: push a config that does.' }
  return [...t.contents.values()]
    .filter((c) => c.state === 'degraded' && c.owner.startsWith('ffs/'))
    .map((c) => ({ kind: 'config', subject: c.cid, name: c.name, owner: c.owner, problem, action: 'push' }))
}

export function summary(t, world) {
  const all = [...t.contents.values()].filter((c) => c.state !== 'removed')
  const partOf = (c) => (c.lost ? 'lost' : c.state === 'degraded' || c.atRisk ? 'underReplicated' : c.state === 'active' ? 'replicated' : c.use === 'stage' || c.state === 'failed' ? 'unprotected' : 'inProgress')
  const health = Object.fromEntries(['replicated', 'underReplicated', 'inProgress', 'lost', 'unprotected'].map((part) => [part, sum(all.filter((c) => partOf(c) === part))]))
  const byState = {}
  for (const c of new Map(all.map((o) => [o.state, o])).values()) byState[c.state] = sum(all.filter((o) => o.state === c.state))
  const deals = {}
  for (const d of t.deals.values()) deals[d.state] = (deals[d.state] ?? 0) + 1
  const buckets = [...t.buckets.values()]
  const found = causes(t, world)
  const verdict = ['lost', 'at-risk', 'unprotected', 'in-progress'].find((worst) => all.some((c) => c.verdict === worst)) ?? 'safe'
  return {
    userCollections: world.userCollections ?? null,
    verdict, asOf: world.clock, keptUntil: deals.active ? world.startedAt + 500 * 86_400_000 : 0,
    contents: sum(all), health, attention: found.slice(0, 100), needs: found.length, unrepaired: unrepaired(t).length, byState, deals,
    buckets: {
      open: buckets.filter((b) => b.state === 'init' && b.ready === 'open').length,
      ready: buckets.filter((b) => b.state === 'init' && b.ready !== 'open').length,
      complete: buckets.filter((b) => b.state === 'complete').length,
    },
  }
}

export function explain(world, t, c) {
  if (c.use === 'stage' && c.state === 'stored') return { sentences: ['It is staged: a config that is pushed for its CID keeps it.'], safe: false, next: null, rejections: [] }
  if (c.state === 'removed') return { sentences: ['Its owner removed it.'], safe: false, next: null, rejections: [] }
  const deals = dealsOfContent(t, c)
  const count = (state) => deals.filter((d) => d.state === state).length
  const safe = c.state === 'active'
  const sentences = []
  if (c.state === 'stored') sentences.push('Its bytes are durable on this node and it waits to be put in a bucket.')
  const b = t.buckets.get(c.bucket)
  if (c.state === 'in_bucket') sentences.push(`It waits in the bucket '${b.name || 'global'}', which holds ${b.size} bytes of ${b.threshold} in ${b.count} contents.`)
  if (c.state === 'degraded') sentences.push('One of its promised copies was lost; a new provider is asked to take its place.')
  if (deals.length) sentences.push(`${count('active')} of ${c.copies} promised copies are active and final, ${count('published') + count('activated')} are on chain and not yet final.`)
  const refused = deals.filter((d) => lost.includes(d.state))
  if (refused.length) sentences.push(`${refused.length} deals ended or were refused and do not count.`)
  if (safe) sentences.push('Every promised copy is active at the chain’s finality. Nothing is waited for.')
  const next = safe ? null : { what: c.state === 'in_bucket' ? 'The bucket becomes ready by its age.' : 'The next deal has to be sealed by its start.', when: '', atEpoch: world.epoch + 1400 }
  const pieces = piecesOf(t, c)
  const rejections = safe ? [] : pieces.flatMap((p) => t.selections.get(p)?.rejections ?? [])
  return { sentences, safe, next, rejections }
}

export function estimate(bucket) {
  const paddedSize = Math.max(2 ** 28, 2 ** Math.ceil(Math.log2(bucket.size)))
  const paddingPercent = Math.floor(100 - (100 * bucket.size) / paddedSize)
  const providers = [0, 1, 2, 3, 4, 5].map((i) => ({ id: `t0100${i}` }))
  return { size: bucket.size, copies: 6, paddedSize, paddingPercent, uploadBytes: 6 * paddedSize, cost: '6500000000000000000', duration: 518400, terms: [{ priceText: '6.5 FIL for 180d', termText: '180d' }], needsApproval: paddingPercent > 90, providers, problem: null, budget: null }
}

export function flow(world, window) {
  const slots = 60
  const step = window / slots
  const from = Math.floor(world.clock / 1000) - step * slots
  const series = {}
  for (const [name, points] of Object.entries(world.flow)) {
    series[name] = Array(slots).fill(0)
    for (const [time, bytes] of points) {
      const i = Math.floor((time / 1000 - from) / step)
      if (i >= 0 && i < slots) series[name][i] += bytes
    }
  }
  return { step, from, series }
}

export function node(world) {
  return {
    version: '0.7.0', network: world.network, role: 'both', startedAt: world.startedAt, uptimeSeconds: Math.round((world.clock - world.startedAt) / 1000), revision: world.revision,
    epoch: world.epoch, finalizedEpoch: world.epoch - 30, genesisTime: world.genesis, epochSeconds: 30, chain: { connected: world.network !== 'none', lagEpochs: 0, problem: null },
    store: { blocks: 4812, blockBytes: 612 * 2 ** 20, pieceBytes: 3 * 2 ** 30, freeBytes: world.freeBytes }, memory: { rss: 84 * 2 ** 20 },
    queues: [
      { name: 'commits', length: 0, limit: 4096 }, { name: 'packing', length: 1, limit: 16 }, { name: 'proposals', length: 3, limit: 64 }, { name: 'retrievals', length: 0, limit: 32 },
    ],
    config: { data: 'DIR', api: '127.0.0.1:3004', gateway: '127.0.0.1:3005', pieces: '127.0.0.1:3006', copies: 6, threshold: world.threshold },
  }
}
