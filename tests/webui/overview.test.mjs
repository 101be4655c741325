// The overview: is my data safe, what moves, what needs somebody. In a
// real Chromium over the mock of the API.
import assert from 'node:assert/strict'
import { test } from './cases.mjs'
import * as scenes from './scenes.mjs'
import { mock, onStage, page, reads, says, show, soon, text, tidy } from './stage.mjs'

onStage()

test('an empty node teaches: what to do, and the command that does the same', async () => {
  await show(scenes.empty(), '/')
  await reads('h1', /No data\s*is stored on this node yet/)
  await reads('.empty', /weir add PATH/)
  assert.equal(await page.locator('[role=alert]').count(), 0)
})

test('the overview says how much is safe, in one sentence', async () => {
  await show(scenes.working(), '/')
  await reads('[data-health=replicated]', /Fully replicated 551 MiB/)
  await reads('.answer .more', /contents are being replicated\. 1 item needs attention\./)
  await reads('.attention', /Only 6 of 7 providers are eligible/)
  await soon(() => page.locator('.levels .level').count(), 3)
})

test('the overview says as of when the node is recoverable, warns, and shows the cost', async () => {
  await show(Object.assign(scenes.working(), { seedNeverShown: true }), '/')
  await says('section[aria-label="Recovery"]', 'Recoverable as of 2026-01-02')
  await says('.attention', 'weir wallet seed show')
  await says('.answer .more', '2 items need attention.')
  await says('.badge', '2')
  await reads('section[aria-label="Cost and term"]', /1\.50* FIL for the current deals\s+Kept until/)
})

test('without a chain nobody is told to wait: no copies will be made', async () => {
  const world = Object.assign(scenes.empty(), { network: 'none' })
  world.addContent('letters.tar', 9 * 2 ** 20)
  world.assign()
  await show(world, '/')
  await reads('.banner.wait', /No chain is configured, so no deals will be made[\s\S]*weir node --data DIR --chain URL/)
  await says('section[aria-label="Needs attention"]', 'until the node is connected to a chain')
})

test('a lost copy that nothing replaces is named as such, with the button that mends it', async () => {
  const world = scenes.done()
  const owner = 'ffs/1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed'
  const id = world.addContent('film.mp4', 9 * 2 ** 20, { copies: 1, owner })
  const film = world.tables.contents.get(id)
  world.put('contents', { ...film, state: 'degraded' }, { ...world.event('content.degraded', id, { name: 'film.mp4' }), owner })
  await show(world, '/')
  await reads('.answer .more', /1 content will not be repaired automatically/)
  assert.doesNotMatch(await text('main'), /being replicated|Weir replaces/)
  const item = page.locator('.attention li', { hasText: 'film.mp4' })
  assert.match(await item.innerText(), /No provider has a copy of it any more/)
  assert.equal(await item.getByRole('link', { name: 'Push config' }).getAttribute('href'), `#/${owner}/push/${film.cid}`)
})

test('one cause is one thing that needs somebody, however many contents it holds up; all can be seen', async () => {
  const world = scenes.empty()
  const held = (name, message) => {
    const id = world.addContent(name, 1000)
    world.put('contents', { ...world.tables.contents.get(id), problem: { code: 'no-providers', message } })
  }
  for (let i = 0; i < 30; i++) held(`note ${i}`, 'Only 5 of 6 providers are eligible.')
  for (let i = 0; i < 13; i++) held(`film ${i}`, `Block ${i} is damaged.`)
  await show(world, '/')
  await reads('.answer .more', /14 items need attention/)
  const items = page.locator('.attention li')
  await soon(() => items.filter({ hasText: 'Only 5 of 6' }).locator('b').allInnerTexts(), ['30 contents'])
  assert.equal(await items.count(), 12)
  await page.getByRole('button', { name: 'Show all 14' }).click()
  await soon(() => items.count(), 14)
})

test('what one cause did to many is one alert, one alone is named', async () => {
  const world = scenes.done()
  const [first, ...others] = world.tables.contents.values()
  world.commit([world.event('content.degraded', first.id)], [])
  world.clock += 3600e3
  for (const c of others) world.commit([world.event('content.degraded', c.id)], [])
  await show(world, '/')
  const lines = page.locator('.alerts li')
  await soon(() => lines.count(), 2)
  await reads('.alerts li:first-child', new RegExp(`${others.length} contents lost a copy`))
  await reads('.alerts li:last-child', new RegExp(`${first.name} lost a copy`))
})

test('a long name takes no room from the others', async () => {
  const world = scenes.tenant(scenes.working())
  world.openBucket('b'.repeat(200))
  world.ffs.tokens.get(world.of.id).push({ name: 't'.repeat(100), instance: world.of.id, scopes: ['read'], created: world.clock, expires: 0, lastUse: 0 })
  await show(world, '/')
  for (const width of [1280, 360]) {
    await page.setViewportSize({ width, height: 800 })
    await tidy(['/', `/ffs/${world.of.id}/tokens`])
    await says('main table', 'tttt')
  }
})

test('the hour of the flow goes on where nothing happens', async () => {
  await show(scenes.working(), '/')
  await says('section[aria-label="Data flow"]', 'Since')
  const asked = []
  page.on('request', (r) => r.url().includes('/flow') && asked.push(r.url()))
  mock.sendNode()
  await soon(() => asked.length, 1)
})
