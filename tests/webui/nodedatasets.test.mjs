// The pages of data sets, in Chromium against a real node. WEIR names the binary.
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { launch, open, shotPath } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'

const node = new RealNode()
const source = join(node.folder, 'survey')
let browser

before(async () => {
  mkdirSync(join(source, 'plates'), { recursive: true })
  writeFileSync(join(source, '<b>notes.txt'), 'Clear sky.\n')
  for (const n of [1, 2, 3]) writeFileSync(join(source, `plates/000${n}.fits`), Buffer.alloc(200_000, n))
  node.options = ['--reference-root', source]
  await node.start()
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await node.end()
})

test('a data set is prepared, searched and replicated by criteria', { timeout: 2 * deadline }, async () => {
  const { page, faults } = await open(browser, `${node.url}/#/datasets`)
  page.setDefaultTimeout(deadline)
  const press = (name) => page.getByRole('button', { name, exact: true }).click()
  await press('New data set')
  await page.getByLabel('Name', { exact: true }).fill('survey')
  await page.getByLabel('Source').fill(source)
  await page.getByLabel('Deal size').fill('256KiB')
  await press('Prepare')

  await page.getByRole('link', { name: 'Browse files' }).click()
  await press('<b>notes.txt')
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Download' }).click()])
  await press('Close')
  assert.equal(readFileSync(await download.path(), 'utf8'), 'Clear sky.\n')
  await page.getByLabel('Search this folder').fill('*2.fits')
  await page.getByRole('button', { name: 'plates/0002.fits', exact: true }).waitFor()
  assert.equal(await page.locator('.grid .body .tr').count(), 1)
  await page.getByRole('link', { name: 'Preparation and replication' }).click()

  assert.deepEqual(faults, [])
  await page.getByLabel('Criteria').fill('success_rate > high')
  await page.waitForSelector('[role=alert]:has-text("position 16")')
  await page.getByLabel('Criteria').fill('provider in (f01000, f01001, f01002) && success_rate > 0.5')
  await page.waitForSelector('summary:has-text("3 providers match")')
  await page.getByLabel('Replicas').fill('2')
  await press('Replicate')
  const total = node.cli('prep', 'cars', 'survey').length + 1
  await page.waitForSelector(`p:has-text("${total} of ${total} CARs have 2 replicas")`)
  await page.waitForFunction((n) => document.querySelectorAll('.replicas .mark.active').length === n, 2 * total)
  await page.screenshot({ path: shotPath('dataset') })

  await page.getByRole('link', { name: 'Data sets' }).first().click()
  await page.waitForSelector(`table[aria-label="Data sets"] tr:has-text("${total} of ${total} at 2 replicas")`)
  await page.screenshot({ path: shotPath('datasets') })
})
