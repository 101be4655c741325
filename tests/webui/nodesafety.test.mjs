// Sessions, repairs, retrieval checks and conditions, in Chromium against a real node. WEIR names the binary.
import assert from 'node:assert/strict'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { launch, open } from './harness.mjs'
import { deadline, RealNode, stage } from './realnode.mjs'

const node = new RealNode()
let browser
let content

const get = async (path) => (await fetch(`${node.url}/api/v1${path}`)).json()
const activeDeals = async () => (await get(`/contents/${content}`)).deals.filter((d) => d.state === 'active')

before(async () => {
  await node.start()
  browser = await launch()
  const file = join(node.folder, 'ledger.csv')
  writeFileSync(file, 'date,level\n'.repeat(9000))
  node.cli('add', file, '--wait', 'stored')
  content = (await get('/contents')).items[0].id
})

after(async () => {
  await browser?.close()
  await node.end()
})

test('a tenant signs in on loopback, sees only its own data and signs out', { timeout: deadline }, async () => {
  const [{ token }] = node.cli('ffs', 'create', 'observatory')
  const { page, context, faults } = await open(browser, `${node.url}/#/files`)
  await stage(page, token, 'plates.fits', 9000)
  await page.waitForSelector('.tr:has-text("plates.fits"):has-text("observatory")')
  await page.getByRole('link', { name: 'Sign in' }).click()
  await page.getByRole('button', { name: 'Use a token instead' }).click()
  await page.locator('input[name=token]').fill(token)
  await page.getByRole('button', { name: 'Sign in' }).click()
  await page.waitForSelector('.account:has-text("observatory"):has-text("Tenant")')
  await page.getByRole('link', { name: 'Files', exact: true }).click()
  await page.waitForSelector('.state.live')
  await stage(page, token, 'later.fits', 9001)
  await page.waitForSelector('.tr:has-text("later.fits")')
  assert.doesNotMatch(await page.locator('main').innerText(), /ledger\.csv/)
  await page.getByRole('button', { name: 'Sign out' }).click()
  await page.waitForSelector('.account:has-text("Local access")')
  assert.deepEqual(faults, [])
  await context.close()
})

test('an estimate precedes the deals, and the alerts of a slashed deal resolve with its repair', { timeout: 3 * deadline }, async () => {
  const { page, context, faults } = await open(browser, `${node.url}/#/contents/${content}`)
  await page.getByRole('link', { name: /^global/ }).click()
  await page.getByRole('button', { name: 'Close and pack' }).click()
  await page.waitForSelector('dialog .facts:has-text("Estimated cost"):has-text("FIL")')
  await page.locator('dialog button[type=submit]').click()
  await page.goto(`${node.url}/#/contents/${content}`)
  await page.waitForFunction(() => document.querySelector('section[aria-label=Copies]')?.textContent.split('Check passed').length === 7)

  const [deal] = await activeDeals()
  await page.goto(`${node.url}/#/providers/${deal.provider}`)
  await page.waitForSelector('dt:has-text("Retrieval checks passed") + dd:has-text("of 1")')

  await page.goto(`${node.url}/#/activity`)
  await fetch(`${node.url}/api/v1/devnet/slash`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ deal: deal.id }) })
  await page.waitForSelector('.alerts li.resolved:has-text("was slashed")')
  await page.waitForSelector('.alerts li.resolved:has-text("ledger.csv has too few copies")')
  await page.goto(`${node.url}/#/`)
  await page.waitForSelector('[data-health=replicated]:has-text("1 content")')
  assert.deepEqual(faults, [])
  await context.close()
})

test('an offload is refused while no provider can serve the data, and can be forced', { timeout: 3 * deadline }, async () => {
  for (const deal of await activeDeals()) node.cli('devnet', 'set', deal.provider, 'unsealed=off')
  const { page, context, faults } = await open(browser, `${node.url}/#/contents/${content}`)
  const submit = page.locator('dialog button[type=submit]')
  await page.locator('.answer .opener').click()
  await page.getByRole('menuitem', { name: 'Offload…' }).click()
  await submit.click()
  await page.waitForSelector('dialog .problem')
  assert.ok((await get(`/contents/${content}`)).local)
  await page.getByLabel('Offload anyway').check()
  await submit.click()
  await page.waitForSelector('section[aria-label=Details]:has-text("Offloaded")')
  await page.waitForSelector('section[aria-label=Copies]:has-text("Check failed")')
  assert.deepEqual(faults, [])
  await context.close()
})

test('a failing sync is on the overview until a run is complete, and can be muted', { timeout: deadline }, async () => {
  const source = join(node.folder, 'papers')
  const tooLong = join(source, ...Array(6).fill('d'.repeat(200)))
  mkdirSync(join(source, 'empty'), { recursive: true })
  writeFileSync(join(source, 'thesis.txt'), 'thesis')
  node.cli('sync', source, 'papers')
  const { page, context, faults } = await open(browser, `${node.url}/#/`)
  const row = page.getByRole('region', { name: 'Your collections' }).getByRole('row', { name: /papers/ })
  assert.equal(await row.locator('[data-label=Files]').innerText(), '1')
  mkdirSync(tooLong, { recursive: true })
  writeFileSync(join(tooLong, 'draft.txt'), 'draft')
  for (let i = 0; i < 3; i++) assert.throws(() => node.cli('sync', source, 'papers'))
  const condition = page.locator('[data-condition="paths-left-out:papers"]')
  await condition.getByText('Warning: Paths left out').waitFor()
  await page.locator('tr.runs').getByText('could not store').waitFor()
  await condition.getByRole('button', { name: 'Mute' }).click()
  await page.getByRole('menuitem', { name: 'For a day' }).click()
  await condition.getByText('Muted until').waitFor()
  assert.ok((await get('/conditions')).items.find((c) => c.code === 'paths-left-out').mutedUntil > Date.now())
  await condition.getByRole('button', { name: 'Unmute' }).click()
  await condition.getByText('Muted until').waitFor({ state: 'detached' })
  rmSync(join(source, 'd'.repeat(200)), { recursive: true })
  node.cli('sync', source, 'papers')
  await condition.waitFor({ state: 'detached' })
  assert.deepEqual(faults, [])
  await context.close()
})
