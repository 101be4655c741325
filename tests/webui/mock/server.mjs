// The API of the node over the mock world, and the built dashboard under the
// Content-Security-Policy that the node sends. For tests of the dashboard.
import { createServer } from 'node:http'
import { readFileSync, existsSync } from 'node:fs'
import { dirname, extname, join, normalize } from 'node:path'
import { fileURLToPath } from 'node:url'
import * as views from './views.mjs'
import { merged, nextStep } from './conditions.mjs'
import * as make from './names.mjs'
import { FfsApi } from './ffsapi.mjs'

const header = readFileSync(join(dirname(fileURLToPath(import.meta.url)), '../../../webui/assets.hpp'), 'utf8')
/// The policy is read from where the node has it, so that the pages are tested under the true one.
const policy = [...header.slice(header.indexOf('content_security_policy =')).split(';\n')[0].matchAll(/"([^"]*)"/g)].map((m) => m[1]).join('')
const mimes = { '.html': 'text/html; charset=utf-8', '.js': 'text/javascript; charset=utf-8', '.css': 'text/css; charset=utf-8', '.svg': 'image/svg+xml' }

const alertKinds = ['risk.raised', 'wallet.low', 'deal.failed', 'deal.slashed', 'deal.unhealthy', 'deal.unresolved', 'content.degraded', 'content.lost', 'job.failed', 'job.stuck']

class Problem extends Error {
  constructor(status, code, detail) {
    super(detail)
    Object.assign(this, { status, code })
  }
}

function json(res, body, status = 200) {
  res.writeHead(status, { 'Content-Type': 'application/json' })
  res.end(JSON.stringify(body))
}

async function bodyOf(req) {
  const parts = []
  for await (const part of req) parts.push(part)
  return Buffer.concat(parts)
}

function page(items, key, query, revision) {
  const sorted = items.sort((a, b) => (key(a) < key(b) ? -1 : 1))
  const after = query.get('after')
  const rest = after ? sorted.filter((i) => key(i) > after) : sorted
  const limit = Number(query.get('limit') ?? 100)
  const some = rest.slice(0, limit)
  return { items: some, next: rest.length > limit ? key(some.at(-1)) : null, revision }
}

/// Keys in the order that `sort` asks for; without it by id.
const falling = (n) => String(1e15 - n).padStart(16, '0')
const contentKeys = {
  created: (c) => falling(c.created) + c.id,
  size: (c) => falling(c.size) + c.id,
  name: (c) => `${c.name.toLowerCase()} ${c.id}`,
}

export class Mock {
  constructor(world, { dist, token = '' }) {
    Object.assign(this, { world, dist, token })
    this.uploads = new Map()
    this.uploadedPaths = []
    this.ffs = new FfsApi(world, { json, page, bodyOf, Problem })
    this.streams = new Set()
    this.refuseStream = false
    /// Nothing is listening, as it were.
    this.away = false
    /// It listens, and has not read its records yet.
    this.starting = false
    this.puts = 0
    /// {text, instance}: a token that signs in as that instance.
    this.tenantToken = null
    this.server = createServer((req, res) => this.serve(req, res).catch((e) => this.fail(res, e)))
    this.hear = (t) => this.streams.forEach((s) => this.write(s, t))
    world.listeners.add(this.hear)
  }

  /// Another data folder is started at the same address.
  become(world) {
    this.world.listeners.delete(this.hear)
    this.world = world
    this.ffs = new FfsApi(world, { json, page, bodyOf, Problem })
    world.listeners.add(this.hear)
    this.breakStreams()
  }

  async start(port = 0) {
    await new Promise((ok) => this.server.listen(port, '127.0.0.1', ok))
    this.url = `http://127.0.0.1:${this.server.address().port}`
    return this
  }

  stop() {
    this.breakStreams()
    this.server.closeAllConnections()
    return new Promise((ok) => this.server.close(ok))
  }

  breakStreams() {
    for (const s of this.streams) s.destroy()
    this.streams.clear()
  }

  sendNode() {
    const { epoch, finalizedEpoch, chain, store, memory, queues } = views.node(this.world)
    for (const s of this.streams) s.write(`event: node\ndata: ${JSON.stringify({ epoch, finalizedEpoch, chain, store, memory, queues })}\n\n`)
  }

  fail(res, e) {
    if (!(e instanceof Problem)) console.error(e)
    if (res.headersSent) return res.destroy()
    const status = e.status ?? 500
    res.writeHead(status, { 'Content-Type': 'application/problem+json' })
    res.end(JSON.stringify({ code: e.code ?? 'internal', title: e.message, detail: e.message, value: e.value, limit: e.limit }))
  }

  async serve(req, res) {
    if (this.away) return req.socket.destroy()
    const url = new URL(req.url, 'http://mock')
    if (!url.pathname.startsWith('/api/v1/')) return this.file(url.pathname, res)
    if (this.starting) throw new Problem(503, 'overloaded', 'The node is starting; try again in a moment.')
    const parts = url.pathname.slice('/api/v1/'.length).split('/').map(decodeURIComponent)
    const cookie = req.headers.cookie ?? ''
    if (cookie.includes('session=yes') && this.tenantToken) this.world.ffs.tenant = this.tenantToken.instance
    if ((parts[0] !== 'session' || req.method === 'GET') && (cookie.includes('session=revoked') || (this.token && !cookie.includes('session=yes')))) throw new Problem(401, 'unauthenticated', 'A valid token is needed.')
    if (parts[0] === 'ffs') return this.ffs.serve({ req, res, parts: parts.slice(1), query: url.searchParams })
    const handler = this[`${req.method.toLowerCase()}_${parts[0]}`]
    if (!handler) throw new Problem(404, 'not-found', 'There is no such thing.')
    const at = url.searchParams.get('at')
    const tables = at ? this.world.past(Number(at)) : this.world.tables
    await handler.call(this, { req, res, parts: parts.slice(1), query: url.searchParams, tables })
  }

  file(path, res) {
    const file = normalize(join(this.dist, path === '/' ? 'index.html' : path))
    if (!file.startsWith(this.dist) || !existsSync(file)) throw new Problem(404, 'not-found', 'There is no such thing.')
    res.writeHead(200, { 'Content-Type': mimes[extname(file)], 'Content-Security-Policy': policy })
    res.end(readFileSync(file))
  }

  async post_session({ req, res }) {
    const { token } = JSON.parse(await bodyOf(req))
    if (token !== (this.tenantToken?.text ?? this.token)) throw new Problem(401, 'unauthenticated', 'A valid token is needed.')
    res.writeHead(204, { 'Set-Cookie': 'session=yes; HttpOnly; SameSite=Strict; Path=/' })
    res.end()
  }

  get isOperator() {
    return !this.world.tables['ffs-instances'].has(this.world.ffs.tenant) && !this.world.user
  }

  get_session({ req, res }) {
    const instance = this.world.tables['ffs-instances'].get(this.world.ffs.tenant)
    const signedIn = !!instance || (req.headers.cookie ?? '').includes('session=yes')
    json(res, { owner: instance?.owner ?? this.world.user ?? 'local', admin: this.isOperator, signedIn, tokenName: signedIn ? 'first' : '', instance: instance?.id ?? '', instanceName: instance?.name ?? '' })
  }

  delete_session({ res }) {
    if (this.tenantToken) this.world.ffs.tenant = ''
    res.writeHead(204, { 'Set-Cookie': 'session=; Max-Age=0; Path=/' })
    res.end()
  }

  get_node({ res }) {
    const { config, ...rest } = views.node(this.world)
    json(res, this.world.ffs.tenant ? rest : { ...rest, config }) // for admins only
  }

  get_catalog({ res }) {
    const checks = [
      { name: 'catalog', status: 'ok', detail: 'Recoverable as of 2026-01-02T03:04:05Z.', fix: '' },
      { name: 'seed-words', status: this.world.seedNeverShown ? 'warning' : 'ok', detail: 'There is no record that the seed words were ever shown.', fix: 'Run `weir wallet seed show --yes`.' },
      { name: 'payer', status: 'ok', detail: 'The paying address derives from the seed.', fix: '' },
    ]
    if (this.world.conditions.some((c) => c.code === 'payments-paused')) checks.push({ name: 'payments', status: 'warning', detail: 'Payments are paused.', fix: '' })
    json(res, { enabled: true, recoverableAsOf: 1767323045000, upToDate: true, interval: 20160, pieces: [], checks })
  }

  get_collections({ res, parts, query }) {
    if (parts[0]) return json(res, this.one(new Map(this.world.collections.map((c) => [c.name, c])), parts[0]))
    json(res, page([...this.world.collections], (c) => c.name, query, this.world.revision))
  }

  async post_collections({ req, res }) {
    const { name } = JSON.parse(await bodyOf(req))
    json(res, { id: name, name, versioning: 'off' })
  }

  async put_collections({ req, res, parts, query }) {
    await bodyOf(req)
    this.uploadedPaths.push(`${parts[0]}/${query.get('path')}`)
    json(res, {})
  }

  get_cost({ res }) {
    json(res, { cost: '1500000000000000000', rent: '0' })
  }

  get_datasets({ res }) {
    json(res, { items: [], next: null })
  }

  get_summary({ res, tables }) {
    if (this.world.summaryError) throw new Problem(500, 'io', this.world.summaryError)
    json(res, views.summary(tables, this.world))
  }

  conditions() {
    const items = merged(views.causes(this.world.tables, this.world))
    return { items, serious: items.filter((c) => c.severity === 'serious' && !c.muted).length }
  }

  get_vaults({ res }) {
    json(res, { items: this.world.vaults })
  }

  get_conditions({ res }) {
    json(res, this.conditions())
  }

  async post_conditions({ req, res, parts }) {
    const { condition: id, for: seconds } = JSON.parse(await bodyOf(req))
    const find = () => this.conditions().items.find((c) => c.id === id)
    if (!find()) throw new Problem(404, 'not-found', 'There is no such condition.')
    if (parts[0] === 'mute') this.world.mutes.set(id, seconds ? this.world.clock + seconds * 1000 : 0)
    else this.world.mutes.delete(id)
    json(res, find())
  }

  get_status({ res }) {
    const { verdict, asOf, keptUntil, contents } = views.summary(this.world.tables, this.world)
    const { items, serious } = this.conditions()
    const bill = keptUntil ? { market: '90000000000000000', warm: '48200000000000000' } : { market: '0', warm: '0' }
    json(res, {
      verdict, asOf, keptUntil, contents, conditions: items, serious, bill: this.isOperator ? bill : null,
      encrypted: this.world.isEncrypted, nextStep: nextStep(this.world, this.isOperator, contents),
    })
  }

  get_flow({ res, query }) {
    json(res, views.flow(this.world, Number(query.get('window'))))
  }

  get_estimate({ res, query, tables }) {
    json(res, views.estimate(this.one(tables.buckets, query.get('bucket'))))
  }

  get_debug({ res }) {
    const idle = { leaderOnly: false, running: true, openRequests: 0, answeredRequests: 12, queued: 0, scheduled: 0, failing: 0, lastError: '', lastErrorAt: 0 }
    const services = [{ ...idle, name: 'accounts' }, { ...idle, name: 'pins', ...this.world.pinService }]
    json(res, { services, lanes: [{ name: 'read', running: 1, maxRunning: 8, waiting: 0, maxWaiting: 2048 }] })
  }

  get_warm({ res }) {
    json(res, { storage: 'market', readAt: -1, sets: [], budgets: [] })
  }

  get_wallets({ res }) {
    const untold = { balance: null, escrow: null, locked: null, problem: { code: 'unreachable', message: 'The chain node does not answer.' } }
    if (this.world.chainSilent) return json(res, [{ addr: 't3' + 'vxyzabcdefg'.repeat(7), name: 'deals', isDefault: true, ...untold }])
    json(res, [{ addr: 't3' + 'vxyzabcdefg'.repeat(7), name: 'deals', isDefault: true, balance: this.world.balance ?? '993120000000000000000', escrow: this.world.balance ?? '4200000000000000000', locked: '310000000000000000', datacap: '34359738368' }])
  }

  get_events({ res, query }) {
    const from = Number(query.get('from') ?? 0)
    const [subject, kinds, instance] = [query.get('subject'), query.getAll('kind').flatMap((k) => (k === 'alerts' ? alertKinds : k)), query.get('instance')]
    const of = (e) => !instance || (e.owner ? e.owner === `ffs/${instance}` : this.world.tables.deals.get(e.subject)?.instance === instance || (this.world.ffs.wallets.get(instance) ?? []).some((w) => w.addr === e.subject))
    const wanted = (e) => (!subject || e.subject === subject) && (kinds.length === 0 || kinds.includes(e.kind)) && of(e)
    const found = this.world.journal.filter((t) => t.revision > from).map(({ changes, ...t }) => ({ ...t, events: t.events.filter(wanted) })).filter((t) => t.events.length > 0)
    const items = found.slice(0, Number(query.get('limit') ?? 100))
    json(res, { items, next: found.length > items.length ? items.at(-1).revision : null, oldest: 1, revision: this.world.revision })
  }

  write(stream, t) {
    stream.write(`id: ${t.revision}\nevent: transaction\ndata: ${JSON.stringify(t)}\n\n`)
  }

  get_watch({ res, query }) {
    if (this.refuseStream) throw new Problem(503, 'shutting-down', 'The node is stopping.')
    const from = Number(query.get('from') ?? 0)
    if (from > this.world.revision) return res.writeHead(400, { 'Weir-Revision': this.world.revision }).end('{"code":"invalid-argument"}')
    res.writeHead(200, { 'Content-Type': 'text/event-stream', 'Cache-Control': 'no-store' })
    res.write(': hello\n\n')
    for (const t of this.world.journal) if (t.revision > from) this.write(res, t)
    this.streams.add(res)
    res.on('close', () => this.streams.delete(res))
  }

  one(map, key) {
    const found = map.get(key)
    if (!found) throw new Problem(404, 'not-found', 'There is no such thing.')
    return found
  }

  get_contents({ res, parts, query, tables }) {
    const [id, what, ...rest] = parts
    const revision = Number(query.get('at') ?? this.world.revision)
    if (query.has('id')) return json(res, { items: query.getAll('id').map((i) => tables.contents.get(i)).filter(Boolean).map((c) => views.content(tables, c)), next: null, revision })
    if (id === undefined) {
      const q = (query.get('q') ?? '').toLowerCase()
      const items = [...tables.contents.values()].filter(
        (c) => c.state !== 'removed' && (!query.get('state') || c.state === query.get('state')) && (!query.get('bucket') || c.bucket === query.get('bucket')) && (!q || c.name.toLowerCase().includes(q) || c.cid.startsWith(q)),
      )
      const found = page(items, contentKeys[query.get('sort')] ?? ((c) => c.id), query, revision)
      return json(res, { ...found, items: found.items.map((c) => views.content(tables, c)) })
    }
    const c = this.one(tables.contents, id)
    if (what === 'explain') return json(res, views.explain(this.world, tables, c))
    if (what && c.state === 'removed') throw new Problem(404, 'not-found', 'There is no such thing.')
    const tree = this.world.files.get(c.id) ?? []
    const isFile = !rest.join('') && tree.length === 1 && tree[0].cid === c.cid
    if (what === 'files') return json(res, { type: isFile ? 'file' : 'dir', entries: this.entries(c, query.get('path') ?? ''), next: null })
    if (what === 'search') return json(res, { entries: this.below(c, query), names: 0, whole: true, why: '' })
    if (what === 'data') return this.bytes(res, rest.join('/'), `${rest.filter(Boolean).at(-1) ?? c.name}${isFile || /\.\w+$/.test(rest.join('/')) ? '' : '.tar'}`)
    json(res, { ...views.content(tables, c), placements: [...tables.placements.values()].filter((p) => p.content === id) })
  }

  entries(c, path) {
    let here = this.world.files.get(c.id) ?? []
    for (const name of path.split('/').filter(Boolean)) here = here.find((e) => e.name === name)?.children ?? []
    return here.map(({ children, ...e }) => e)
  }

  below(c, query) {
    const walk = (path) => this.entries(c, path).flatMap((e) => {
      const inside = path ? `${path}/${e.name}` : e.name
      return [{ ...e, path: inside }, ...(e.type === 'dir' ? walk(inside) : [])]
    })
    return walk(query.get('path') ?? '').filter((e) => e.name.toLowerCase().includes(query.get('q')))
  }

  bytes(res, path, name) {
    res.writeHead(200, { 'Content-Disposition': `attachment; filename*=UTF-8''${encodeURIComponent(name)}`, 'Content-Type': 'application/octet-stream' })
    res.end(`These are the bytes of ${path}.\n`)
  }

  async post_contents({ req, res, parts }) {
    const c = this.one(this.world.tables.contents, parts[0])
    const { force } = JSON.parse((await bodyOf(req)).toString() || '{}')
    const failing = views.dealsOfContent(this.world.tables, c).filter((d) => d.checkProblem.code !== 'none')
    if (failing.length > 4 && !force) throw new Problem(409, 'precondition', 'Fewer than two operators passed a retrieval check.')
    this.world.put('contents', { ...c, local: false }, this.world.event('content.offloaded', c.id, { name: c.name }))
    json(res, {})
  }

  async patch_contents({ req, res, parts }) {
    const c = this.one(this.world.tables.contents, parts[0])
    const next = { ...c, ...JSON.parse(await bodyOf(req)) }
    this.world.put('contents', next, this.world.event('content.changed', c.id, { name: next.name, copies: String(next.copies) }))
    json(res, next)
  }

  delete_contents({ res, parts }) {
    const c = this.one(this.world.tables.contents, parts[0])
    const gone = structuredClone({ ...c, local: false })
    this.world.reach(gone, 'removed')
    this.world.put('contents', gone, this.world.event('content.removed', c.id, { cid: c.cid }))
    res.writeHead(204).end()
  }

  async post_uploads({ req, res, parts }) {
    if (parts[1] === 'commit') return this.commitUpload(res, parts[0])
    const { name, bucket = '', instance } = JSON.parse(await bodyOf(req))
    const id = make.uuid()
    this.uploads.set(id, { name, bucket, files: [], ...(instance ? { owner: `ffs/${instance}`, use: 'stage' } : {}) })
    json(res, { id })
  }

  commitUpload(res, id) {
    const u = this.one(this.uploads, id)
    if (u.files.length === 1 && u.files[0].path === '') u.files[0].path = u.name
    const size = u.files.reduce((n, f) => n + f.size, 0)
    const content = this.world.addContent(u.name, size, { id, files: u.files.length, bucket: u.bucket, tree: treeOf(u.files), owner: u.owner, use: u.use })
    this.uploads.delete(id)
    json(res, this.world.tables.contents.get(content))
  }

  async put_uploads({ req, res, parts }) {
    const [id, , ...path] = parts
    const size = (await bodyOf(req)).length
    this.puts++
    this.one(this.uploads, id).files.push({ path: path.join('/'), size })
    json(res, { cid: make.rawCid(), size })
  }

  delete_uploads({ res, parts }) {
    this.one(this.uploads, parts[0])
    this.uploads.delete(parts[0])
    json(res, {})
  }

  get_pins({ res, query }) {
    json(res, page([...this.world.pins.values()].filter((p) => !query.get('cid') || p.cid === query.get('cid')), (p) => `${p.cid}@${p.owner}`, query, this.world.revision))
  }

  async post_pins({ req, res }) {
    const { cid, mode, name } = JSON.parse(await bodyOf(req))
    if (!/^(baf|Qm)/.test(cid)) throw new Problem(400, 'invalid-cid', 'This is not a CID.')
    if (cid.endsWith('nothere')) throw new Problem(404, 'not-found', 'A block is not here.')
    json(res, this.world.pin(cid, { name, mode }), 201)
  }

  delete_pins({ res, parts, query }) {
    const key = `${parts[0]}@${query.get('owner') ?? 'local'}`
    this.one(this.world.pins, key)
    this.world.pins.delete(key)
    res.writeHead(204).end()
  }

  get_buckets({ res, parts, query, tables }) {
    if (parts[0]) return json(res, this.one(tables.buckets, parts[0]))
    json(res, page([...tables.buckets.values()].filter((b) => !query.get('state') || b.state === query.get('state')), (b) => b.id, query, this.world.revision))
  }

  async post_buckets({ req, res, parts }) {
    if (parts[1] === 'close') {
      this.closedWith = JSON.parse((await bodyOf(req)).toString() || '{}')
      return this.world.close(parts[0]), json(res, {})
    }
    const { name, threshold } = JSON.parse(await bodyOf(req))
    if (threshold) this.world.threshold = Number(threshold)
    json(res, this.world.openBucket(name))
  }

  get_pieces({ res, parts, query, tables }) {
    const withDeals = (p) => ({ ...p, deals: [...tables.deals.values()].filter((d) => d.piece === p.cid) })
    if (!parts[0]) return json(res, page([...tables.pieces.values()].map(withDeals), (p) => p.cid, query, this.world.revision))
    const p = withDeals(this.one(tables.pieces, parts[0]))
    const ids = [...tables.placements.values()].filter((x) => x.piece === p.cid).map((x) => x.content)
    const contentList = ids.map((id, segment) => ({ name: tables.contents.get(id)?.name ?? '', size: tables.contents.get(id)?.size ?? 0, content: id, part: 0, parts: 1, segment }))
    json(res, { ...p, contentList, selection: tables.selections.get(p.cid) ?? null })
  }

  post_pieces({ res, parts }) {
    const piece = { ...this.one(this.world.tables.pieces, parts[0]), problem: { code: 'none', message: '' } }
    this.world.put('pieces', piece, this.world.event('piece.approved', piece.cid))
    json(res, piece)
  }

  get_deals({ res, parts, query, tables }) {
    if (parts[0]) return json(res, this.one(tables.deals, parts[0]))
    const match = (d) => (!query.get('state') || d.state === query.get('state')) && (!query.get('provider') || d.provider.slice(1) === query.get('provider').slice(1))
    json(res, page([...tables.deals.values()].filter(match), (d) => d.uuid, query, this.world.revision))
  }

  get_providers({ res, parts, query, tables }) {
    if (!parts[0]) return json(res, page([...tables.providers.values()], (p) => p.id, query, this.world.revision))
    json(res, { ...this.one(tables.providers, parts[0]), lastSelections: [...tables.selections.values()].slice(-10) })
  }
}

function treeOf(files) {
  const root = []
  for (const { path, size } of files) {
    const names = path.split('/')
    let here = root
    for (const name of names.slice(0, -1)) {
      let dir = here.find((e) => e.name === name)
      if (!dir) here.push((dir = { name, type: 'dir', size: 0, cid: make.cid(), children: [] }))
      dir.size += size
      here = dir.children
    }
    here.push({ name: names.at(-1), type: 'file', size, cid: make.rawCid() })
  }
  return root
}
