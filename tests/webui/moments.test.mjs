// What goes wrong only at a bad moment: a second click, a page that is left
// before its answer came. In a real Chromium over the mock of the API.
import assert from 'node:assert/strict'
import { test } from './cases.mjs'
import * as scenes from './scenes.mjs'
import { choose, goTo, mock, onStage, page, says, show, soon, text, until } from './stage.mjs'

onStage()

/// Answers to what matches wait until the returned function is called.
async function hold(pattern) {
  let open
  const opened = new Promise((ok) => (open = ok))
  await page.route(pattern, async (route) => (await opened, route.continue()))
  return open
}

test('money is sent once, however often the button is pressed', async () => {
  const world = await show(scenes.tenant(), '/')
  const [wallet] = world.ffs.wallets.get(world.of.id)
  const before = BigInt(wallet.balance)
  await goTo(`/ffs/${world.of.id}/wallets`)
  await choose('Actions for deals', 'Send funds…')
  await page.locator('dialog input').first().fill('f1somebody')
  await page.locator('dialog input').last().fill('0.5 FIL')
  const keys = []
  page.on('request', (r) => r.url().endsWith('/send') && keys.push(r.headers()['idempotency-key']))
  const answer = await hold('**/send')
  await page.locator('dialog form').evaluate((form) => (form.requestSubmit(), form.requestSubmit()))
  answer()
  await until(() => !document.querySelector('dialog'))
  assert.equal(keys.length, 1)
  assert.match(keys[0], /^[0-9a-f]{32}$/)
  assert.equal(before - BigInt(wallet.balance), 5n * 10n ** 17n)
})

test('a job that is left before it is shown leaves no watch behind', async () => {
  const world = await show(scenes.tenant(), '/')
  const path = `**/jobs/${world.jobs.running}`
  const answer = await hold(path)
  const asked = page.waitForRequest(path)
  await goTo(`/ffs/${world.of.id}/jobs/${world.jobs.running}`)
  await asked
  await goTo('/providers')
  await says('main', 't01001')
  answer()
  await soon(() => mock.ffs.asked.filter((a) => a.endsWith(`/jobs/${world.jobs.running}`)).length, 1)
  await goTo('/node')
  await says('h1', 'up')
  assert.deepEqual(mock.ffs.asked.filter((a) => a.endsWith(' watch')), [])
  await soon(() => world.ffs.watchers.size, 0)
})

test('a row that went and came back under the pointer stays', async () => {
  const world = await show(scenes.done(), '/files?state=active')
  const row = page.locator('.grid .body .tr', { hasText: 'photographs' })
  await row.hover()
  const content = world.tables.contents.get(scenes.idOf(world, 'photographs'))
  const become = (state) => world.put('contents', { ...content, state }, world.event(`content.${state}`, content.id))
  become('degraded')
  await page.waitForSelector('.tr.gone')
  become('active')
  await until(() => !document.querySelector('.tr.gone'))
  await page.mouse.move(5, 5)
  world.addContent('another.txt', 1)
  await until((n) => document.querySelector('.state').textContent.includes(`r${n}`), world.revision)
  assert.equal(await row.count(), 1)
})

test('what is read out is that the stream broke, not each second since', async () => {
  await show(scenes.done(), '/')
  assert.equal(await page.locator('.state [role=status]').innerText(), 'Live')
  mock.refuseStream = true
  mock.breakStreams()
  await says('.banner.away [role=alert]', 'Live updates stopped')
  assert.doesNotMatch(await page.locator('[role=alert]').innerText(), /Retrying/)
})

test('what comes to be of a state while it is looked at has its copies', async () => {
  const world = scenes.working()
  await show(world, '/files?state=active')
  await until(() => document.querySelector('p.foot'))
  const known = await page.locator('.grid .body .tr').count()
  const labels = () => page.locator('.grid .body .six').evaluateAll((all) => [...new Set(all.map((six) => six.getAttribute('aria-label')))])
  const full = ['6 of 6 copies active']
  for (const b of [...world.tables.buckets.values()]) if (b.state === 'init' && b.count && b.name !== 'rare') world.close(b.id)
  world.advance(9)
  await soon(async () => (await page.locator('.grid .body .tr').count()) > known, true)
  await soon(labels, full)
  const { ffs, of, cids } = scenes.tenant(world)
  await goTo(`/ffs/${of.id}?stands=wanted`)
  await says('h1', '1 matching CID')
  ffs.addDeal(ffs.entry(of.id, cids.behind), 't01005', 'active')
  ffs.addDeal(ffs.entry(of.id, cids.behind), 't01006', 'active')
  const entry = ffs.entry(of.id, cids.behind)
  world.commit([], [{ table: 'ffs-cids', key: `${of.id}/${entry.cid}`, record: structuredClone(entry) }])
  await says('h1', '2 matching CIDs')
})

test('what was asked while the node started is asked again', async () => {
  const world = await show(scenes.done(), '/')
  const [deal] = world.tables.deals.keys()
  for (const [hash, words] of Object.entries({ '/files': 'photographs', [`/deals/${deal}`]: 'Deal ID', '/providers': 't01001' })) {
    mock.starting = true
    mock.breakStreams()
    await page.waitForSelector('.banner.away')
    await goTo(hash)
    await says('main', 'The node is starting')
    mock.starting = false
    await says('main', words)
    await until(() => !document.querySelector('main .trouble'))
    await page.waitForSelector('.state.live')
  }
})

test('an answer that was overtaken by a newer one changes nothing', async () => {
  const world = await show(scenes.done(), '/files')
  await says('h1', '791 MiB')
  let release
  const released = new Promise((ok) => (release = ok))
  let first = true
  await page.route('**/summary', async (route) => {
    if (!first) return route.continue()
    first = false
    const response = await route.fetch()
    world.addContent('second.txt', 2 ** 20)
    await released
    await route.fulfill({ response })
  })
  const late = page.waitForResponse('**/summary')
  world.addContent('first.txt', 2 ** 20)
  await says('h1', '793 MiB')
  const last = page.waitForRequest('**/flow*')
  release()
  await late
  world.put('providers', { ...world.tables.providers.get('t01000') }, world.event('provider.changed', 't01000'))
  await last
  assert.match(await text('h1'), /^793 MiB/)
})
