// The overview: is my data safe, what moves, what needs somebody. In a
// real Chromium over the mock of the API.
import assert from 'node:assert/strict'
import { test } from './cases.mjs'
import * as scenes from './scenes.mjs'
import { choose, goTo, mock, onStage, page, reads, says, show, soon, text, tidy } from './stage.mjs'

onStage()

const nextStep = 'section[aria-label="Next step"]'
const terms = 'section[aria-label="Term, cost and encryption"]'
const collections = 'section[aria-label="Your collections"]'

test('an empty node teaches: what to do, and the command that does the same', async () => {
  await show(scenes.empty(), '/')
  await reads('h1', /No data\s*is stored on this node yet/)
  await reads('.empty', /files go into the collection my-files/)
  await reads(nextStep, /Store a folder\.\s+weir sync DIR NAME/)
  assert.equal(await page.locator('[role=alert]').count(), 0)
})

test('a vault says what it has and lacks', async () => {
  const w = scenes.working()
  w.vaults.push({ name: 'usb', place: '/media/usb', state: 'absent', problem: { code: 'none', message: '' }, size: 1 << 20, upToDate: false, lacks: ['2 pieces', 'the newest run of home'], leftOut: 0,
    seen: w.clock, checked: 0, runs: [{ collection: 'home', owner: 'local', run: 12, started: w.clock }] })
  await show(w, '/')
  await reads('section[aria-label=Vaults]', /usb: Absent.*lacks 2 pieces, the newest run of home\s*Has home as of.*Not checked yet/s)
})

test('the overview says how much is safe, in one sentence', async () => {
  await show(scenes.working(), '/')
  await reads('[data-health=replicated]', /Fully replicated 551 MiB/)
  await says('h1', 'In progress')
  await says('.answer .more', 'contents are waiting for their copies.')
  assert.equal(await page.locator('.course, .levels, .plot, .ticker').count(), 0)
  await page.keyboard.type('gv')
  await reads('section[aria-label=Notices]', /Only 6 of 7 providers are eligible/)
  await soon(() => page.locator('.levels .level').count(), 3)
})

test('the next step ends when the funds arrive, and when data is stored', async () => {
  const world = await show(scenes.unfunded(), '/')
  await says(nextStep, 'Send FIL to')
  world.isFunded = true
  await says(nextStep, 'Store a folder.')
  world.addContent('letters.tar', 1000)
  await says('h1', '1 content')
  assert.equal(await page.locator(nextStep).count(), 0)
})

test('the collections are listed with their verdicts, files and last runs', async () => {
  const world = scenes.backedUp()
  const [papers, photos] = world.collections
  papers.incompleteRun = { state: 'partial', started: world.clock, failed: 2, problem: '' }
  scenes.collection(world, 'uploads', { lastCompleteRun: null, verdict: 'in-progress' })
  await show(world, '/')
  await reads(collections, /uploads\s+In progress.*Not synced\s+papers\s+Safe\s+87\s+41 MiB\s+21 Nov.*\s+The run of .* could not store 2 paths\.\s+photos\s+Safe\s+1,200/)
  assert.equal(await page.getByRole('link', { name: 'photos', exact: true }).getAttribute('href'), `#/collections/${photos.id}`)
  photos.verdict = 'at-risk'
  mock.sendNode()
  await reads(collections, /photos\s+At risk/)
  await goTo('/files')
  await choose('Actions for photos', 'Details')
  await reads('main', /Files\s+1,200/)
})

test('a backup shows its newest safe run', async () => {
  const world = scenes.backedUp()
  const safe = { ...world.collections[0].lastCompleteRun, failed: 2, busy: 0 }
  world.collections[0].runs = { safe, newest: safe, pendingFiles: 14, laterChanges: true, obstacle: '' }
  await show(world, '/')
  await reads(collections, /papers.*\s+Safe as of .+\. That run left out 2 paths\. 14 files are on their way\./)
})

test('in trouble, a backup shows the newer run that can be recovered', async () => {
  const world = scenes.backedUp()
  const recoverable = { ...world.collections[0].lastCompleteRun, failed: 0, busy: 0 }
  const shortfall = 'One of two copies is being replaced.'
  world.collections[0].runs = { safe: null, recoverable, shortfall, newest: recoverable, pendingFiles: 3, laterChanges: true, obstacle: '' }
  await show(world, '/')
  await reads(collections, /papers.*\s+.+ can be recovered\. One of two copies is being replaced\./)
})

test('of many collections the overview shows the worst, and links to the others', async () => {
  const world = scenes.done()
  for (let i = 10; i < 35; i++) scenes.collection(world, `host-${i}`, i === 25 ? { verdict: 'at-risk' } : {})
  await show(world, '/')
  await says(collections, 'View all collections')
  assert.equal(await page.locator(`${collections} tbody tr`).count(), 7)
  await reads(`${collections} tbody >> nth=0`, /host-25\s+At risk/)
})

test('the overview fits 1280 by 900, also with many conditions and collections and a banner', async () => {
  await show(scenes.crowded(), '/', { viewport: { width: 1280, height: 900 } })
  await says(collections, '12 users have 31 collections')
  await says(terms, 'USDFC')
  await says('main', 'Recoverable as of')
  await says('.needs > .fold', 'Also: Sync failing')
  assert.equal(await page.evaluate(() => document.documentElement.scrollHeight), 900)
  const first = await page.locator('.needs > .conditions').boundingBox()
  assert.ok(first.height > 120 && first.y + first.height < (await page.locator('.safety').boundingBox()).y)
  await page.getByRole('button', { name: /^Mute/ }).last().click()
  await page.getByRole('menuitem', { name: 'For 30 days' }).click()
  await says('.needs > .fold', '(muted)')
  await page.getByRole('button', { name: /Show all \d+ conditions/ }).click()
  await soon(() => page.evaluate(() => document.documentElement.scrollHeight > 900), true)
})

test('the operator sees the whole bill, the term and the encryption', async () => {
  await show(scenes.done(), '/')
  await reads('h1', /^Safe/)
  await reads(terms, /Kept until\s+4 Apr 2028[\s\S]*Monthly bill\s+0\.0482 USDFC for warm storage.*\s+0\.09 FIL for market deals.*\s+Encryption\s+On for new data/)
})

test('a user sees a share instead of the bill, and no recovery checks', async () => {
  await show(Object.assign(scenes.done(), { user: 'alice', isEncrypted: false }), '/')
  await reads(terms, /Your share\s+1\.50* FIL for the current deals\s+Encryption\s+Off: providers can read new data/)
  assert.doesNotMatch(await text('main'), /Monthly bill|Recovery/)
})

test('the recovery checks have their own section, and are not counted as conditions', async () => {
  await show(Object.assign(scenes.troubled(), { seedNeverShown: true }), '/')
  await reads('section[aria-label=Recovery]', /Recoverable as of [12] Jan( 2026| \d\d:\d\d)\.[\s\S]*weir wallet seed show/)
  assert.doesNotMatch(await text('section[aria-label=Recovery]'), /Payments/)
  assert.equal(await text('.rail a[href="#/"] .badge'), '3')
})

test('without a chain nobody is told to wait: no copies will be made', async () => {
  const world = Object.assign(scenes.empty(), { network: 'none' })
  world.addContent('letters.tar', 9 * 2 ** 20)
  world.assign()
  await show(world, '/')
  await reads('.banner.wait', /No chain is configured, so no deals will be made[\s\S]*weir node --data DIR --chain URL/)
  await says(nextStep, 'Connect the node to a chain.')
  assert.doesNotMatch(await text('main'), /Nothing needs your attention/)
})

test('a lost copy that nothing replaces is named as such, with the button that mends it', async () => {
  const world = scenes.done()
  const owner = 'ffs/1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed'
  const id = world.addContent('film.mp4', 9 * 2 ** 20, { copies: 1, owner })
  const film = world.tables.contents.get(id)
  world.put('contents', { ...film, state: 'degraded' }, { ...world.event('content.degraded', id, { name: 'film.mp4' }), owner })
  await show(world, '/')
  await reads('.answer .more', /1 content will not be repaired automatically/)
  assert.doesNotMatch(await text('main'), /waiting for|Weir replaces|Weir makes/)
  const item = page.locator('.conditions li', { hasText: 'film.mp4' })
  assert.match(await item.innerText(), /No provider has a copy of it any more/)
  assert.equal(await item.getByRole('link', { name: 'Push config' }).getAttribute('href'), `#/${owner}/push/${film.cid}`)
})

test('one cause is one thing that needs somebody, however many contents it holds up; all can be seen', async () => {
  const world = scenes.empty()
  const held = (name, message) => {
    const id = world.addContent(name, 1000)
    world.put('contents', { ...world.tables.contents.get(id), problem: { code: 'insufficient-funds', message } })
  }
  for (let i = 0; i < 30; i++) held(`note ${i}`, 'Only 5 of 6 providers are eligible.')
  for (let i = 0; i < 13; i++) held(`film ${i}`, `Block ${i} is damaged.`)
  await show(world, '/')
  await reads('.answer .more', /1 condition needs attention/)
  const items = page.locator('.conditions .cause')
  await soon(() => items.filter({ hasText: 'Only 5 of 6' }).locator('.subject').allInnerTexts(), ['30 contents'])
  assert.equal(await items.count(), 3)
  await page.getByRole('button', { name: 'Show all 14 causes' }).click()
  await soon(() => items.count(), 14)
})

test('what one cause did to many is one alert, one alone is named', async () => {
  const world = scenes.done()
  const [first, ...others] = world.tables.contents.values()
  world.commit([world.event('content.degraded', first.id)], [])
  world.clock += 3600e3
  for (const c of others) world.commit([world.event('content.degraded', c.id)], [])
  await show(world, '/activity')
  const lines = page.locator('.alerts li')
  await soon(() => lines.count(), 2)
  await reads('.alerts li:first-child', new RegExp(`${others.length} contents have too few copies`))
  await reads('.alerts li:last-child', new RegExp(`${first.name} has too few copies`))
})

test('a long name takes no room from the others', async () => {
  const world = scenes.tenant(scenes.working())
  world.openBucket('b'.repeat(200))
  world.ffs.tokens.get(world.of.id).push({ name: 't'.repeat(100), instance: world.of.id, scopes: ['read'], created: world.clock, expires: 0, lastUse: 0 })
  await show(world, '/')
  for (const width of [1280, 360]) {
    await page.setViewportSize({ width, height: 800 })
    await tidy(['/', '/activity', `/ffs/${world.of.id}/tokens`])
    await says('main table', 'tttt')
  }
})

test('the hour of the flow goes on where nothing happens', async () => {
  await show(scenes.working(), '/activity')
  await says('section[aria-label="Data flow"]', 'Since')
  const asked = []
  page.on('request', (r) => r.url().includes('/flow') && asked.push(r.url()))
  mock.sendNode()
  await soon(() => asked.length, 1)
})
