// Warm storage's rent, dates and proofs, in Chromium against a real node. WEIR names the binary.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { findings } from './axe.mjs'
import { launch, open } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'
import { settled, soon } from './soon.mjs'

const node = new RealNode('', ['--storage', 'warm'])
let browser

before(async () => {
  await node.start()
  const file = join(node.folder, 'ledger.csv')
  writeFileSync(file, 'date,level\n'.repeat(900))
  node.cli('wallet', 'deposit', '10USDFC')
  node.cli('bucket', 'create', 'one', '--count', '1')
  node.cli('add', file, '--bucket', 'one', '--wait', 'active')
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await node.end()
})

test('the overview shows the bill, the activity the rent and its dates, and a copy its last proof', { timeout: deadline }, async () => {
  const { page, context, faults } = await open(browser, `${node.url}/#/`)
  const fundsShow = async (pattern) => assert.match(await settled(() => page.getByRole('region', { name: 'Warm storage' }).innerText(), (text) => pattern.test(text)), pattern)
  await page.waitForSelector('dt:has-text("Monthly bill") + dd:has-text("0.048")')
  await page.locator('dt:has-text("Top up by") + dd a').click()
  await fundsShow(/0\.048\d* USDFC a month/)
  await fundsShow(/Rented\s+[\d.]+\sKiB in all copies/)
  await fundsShow(/Top up by\s+[^—]+Kept until\s+[^—]+Last proof\s+[^—]+Providers\s+2/)
  const { topUp } = await (await fetch(`${node.url}/api/v1/warm`)).json()
  await fundsShow(new RegExp(`Top up by\\s+${topUp.date}[^]+Nothing is due yet`))
  assert.deepEqual(await findings(page), [])
  node.cli('wallet', 'deposit', '5USDFC')
  await fundsShow(/Free funds\s+1[34]\./)
  const { items } = await (await fetch(`${node.url}/api/v1/deals?state=active`)).json()
  await page.goto(`${node.url}/#/deals/${items[0].uuid}`)
  assert.match(await page.getByRole('region', { name: 'Details' }).innerText(), /Last proof\s+[^—]+Ends\s+Not while the rent is paid/)
  const [content] = node.cli('ls')
  await page.goto(`${node.url}/#/files`)
  await page.locator('.tr', { hasText: content.name }).locator('.opener').click()
  await page.getByRole('menuitem', { name: 'Delete…' }).click()
  assert.match(await page.locator('dialog').innerText(), /What will be lost[^]*2 copies\. Warm copies are removed[^]*What will be kept\s+Nothing\./)
  await page.keyboard.press('Escape')
  await page.setViewportSize({ width: 360, height: 740 })
  for (const [hash, text] of [[`contents/${content.id}`, 'Last proof'], [`providers/${items[0].provider}`, 'Service URL']]) {
    await page.goto(`${node.url}/#/${hash}`)
    await page.getByText(text, { exact: true }).waitFor({ state: 'attached' })
    await soon(() => page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), true, `${hash} fits a phone`)
  }
  assert.deepEqual(faults, [])
  await context.close()
})

test('the activity shows what is left to send, the rate and the time left', { timeout: deadline }, async (t) => {
  const slow = new RealNode('', ['--storage', 'warm', '--upload-limit', '32KiB'])
  t.after(() => slow.end())
  await slow.start()
  const file = join(slow.folder, 'video.bin')
  writeFileSync(file, randomBytes(6 << 20))
  slow.cli('wallet', 'deposit', '10USDFC')
  slow.cli('bucket', 'create', 'one', '--count', '1')
  slow.cli('add', file, '--bucket', 'one')
  await soon(async () => (await (await fetch(`${slow.url}/api/v1/status`)).json()).transfers.rate > 0, true, 'the upload moves')
  const { page, context, faults } = await open(browser, `${slow.url}/#/activity`)
  const text = await page.getByRole('region', { name: 'Sending to providers' }).innerText()
  assert.match(text, /Left to send\s+[\d.]+\sMiB\s+1 running, 0 waiting\s+Rate\s+[\d.]+\sKiB\/s\s+Time left\s+About \d/)
  assert.deepEqual(await findings(page), [])
  assert.deepEqual(faults, [])
  await context.close()
})
