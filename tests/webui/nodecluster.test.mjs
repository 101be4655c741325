// The Cluster page, in Chromium against three real members. WEIR names the binary.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { mkdirSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { launch, open, shotPath } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'

class Member extends RealNode {
  async join(name, ...options) {
    const [data, any] = [join(this.folder, name), '127.0.0.1:0']
    mkdirSync(data)
    const log = openSync(join(this.folder, 'log'), 'a')
    this.child = spawn(process.env.WEIR, ['node', '--data', data, '--api', any, '--gateway', any, '--pieces', any, '--swarm', '/ip4/127.0.0.1/tcp/0',
      '--election-timeout', '2s', '--metric-interval', '300ms', '--no-require-token', ...options], { stdio: ['ignore', log, log] })
    this.url = (await this.addresses(data)).api
  }
}

const [a, b, c] = [new Member(), new Member(), new Member()]
let browser, cid

before(async () => {
  await a.join('athens', '--cluster', '--member-tags', 'region=eu')
  await b.join('boston', '--join', a.cli('cluster', 'invite')[0].token)
  await c.join('cairo', '--join', a.cli('cluster', 'invite')[0].token)
  writeFileSync(join(a.folder, 'notes.txt'), 'Clear sky.\n')
  cid = a.cli('add', join(a.folder, 'notes.txt')).at(-1).cid
  a.cli('cluster', 'pin', 'add', cid, '--name', '<b>notes', '--wait')
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await Promise.all([a.end(), b.end(), c.end()])
})

test('the page follows the members, and shows who held a CID before and after', { timeout: 3 * deadline }, async () => {
  const { page, context, faults } = await open(browser, `${a.url}/#/cluster`)
  page.setDefaultTimeout(deadline)
  await page.waitForSelector('h1:has-text("3 of 3 members are up")')
  await page.waitForSelector('[data-member]:has-text("leader")')
  await page.waitForSelector('[data-member=athens]:has-text("region=eu")')

  await page.getByLabel('CID of a pin').fill(cid)
  await page.waitForSelector('.holders:has-text("athens, boston, cairo")')
  await page.locator('[aria-label=Changes] tbody tr:has-text("Copy stored") button').last().click()
  await page.waitForSelector('.holders b:text-is("athens")')

  await c.stop()
  await page.waitForSelector('[data-member=cairo]:has-text("Not responding")')
  await page.waitForSelector('h1:has-text("2 of 3 members are up")')
  await page.screenshot({ path: shotPath('cluster'), fullPage: true })
  assert.deepEqual(faults, [])
  await context.close()
})
