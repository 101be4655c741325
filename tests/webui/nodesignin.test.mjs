// The link of `weir dashboard`, in Chromium against a real node. WEIR names the binary.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { launch, open } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'

const node = new RealNode('', ['--require-token'])
let browser

before(async () => {
  await node.start()
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await node.end()
})

test('a sign-in link works only with a token of the operator, and leaves the address', { timeout: deadline }, async () => {
  const admin = ['--token', readFileSync(join(node.folder, 'data', 'admin-token'), 'utf8').trim()]
  const [{ token }] = node.cli('token', 'new', 'ann', ...admin)
  const { page, context } = await open(browser, `${node.url}/#/signin?token=${token}`)
  await page.waitForSelector('.login .problem:has-text("weir dashboard")')
  assert.equal(page.url(), `${node.url}/#/signin`)
  await page.goto(node.cli('dashboard', ...admin)[0].url)
  await page.waitForSelector('.account:has-text("Token: dashboard-")')
  await page.waitForURL(`${node.url}/#/`)
  await context.close()
})
