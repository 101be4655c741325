// The Peers page, pinning by CID and the DAG explorer, in Chromium against two real nodes. WEIR names the binary.
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { launch, open, shotPath } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'

const swarm = ['--swarm', '/ip4/127.0.0.1/tcp/0']
const [source, node] = [new RealNode('', swarm), new RealNode('', swarm)]
let browser, cid, origin

before(async () => {
  await Promise.all([source.start(), node.start()])
  browser = await launch()
  const folder = join(source.folder, 'survey')
  mkdirSync(join(folder, 'plates'), { recursive: true })
  writeFileSync(join(folder, '<b>notes.txt'), 'Clear sky.\n')
  writeFileSync(join(folder, 'plates/0001.fits'), Buffer.alloc(3_000_000).map((_, i) => i % 251))
  cid = source.cli('add', folder, '--public').at(-1).cid
  origin = source.cli('swarm', 'id')[0].addresses[0]
})

after(async () => {
  await browser?.close()
  await Promise.all([source.end(), node.end()])
})

test('a CID is fetched from a peer, explored, and counted in the traffic', { timeout: 3 * deadline }, async () => {
  const { page, context, faults } = await open(browser, `${node.url}/#/peers`)
  const press = (name) => page.getByRole('button', { name, exact: true }).click()
  await page.waitForSelector('.empty:has-text("No peer is connected")')

  await page.goto(`${node.url}/#/dag/${cid}`)
  await press('Fetch and pin…')
  await press('Pin')
  await page.waitForSelector('.fetches tr:has-text("0 blocks")') // no peer has it yet
  await page.screenshot({ path: shotPath('ipfs-fetches') })
  await press('Cancel')
  await page.waitForSelector('.fetches', { state: 'detached' })

  await press('New pin')
  await page.getByLabel('CID', { exact: true }).fill(cid)
  await page.getByLabel('Fetch missing blocks').check()
  await page.getByLabel('Origin').fill(origin)
  await press('Pin')
  await page.waitForSelector('.tr:has-text("2.86 MiB")')

  await page.goto(`${node.url}/#/dag/${cid}`)
  await page.waitForSelector('h1:has-text("Folder with 2 links")')
  await page.waitForSelector('section[aria-label=Links] a:text-is("<b>notes.txt")')
  await page.screenshot({ path: shotPath('ipfs-explorer') })
  await page.getByRole('link', { name: 'plates' }).click()
  await page.getByRole('link', { name: '0001.fits' }).click()
  await page.waitForSelector('h1:has-text("File with 3 links")')

  await page.getByRole('link', { name: 'Peers' }).click()
  await page.waitForSelector('.traffic span:has-text("Received"):has-text("2.86 MiB in total")')
  await page.waitForSelector('table[aria-label=Peers] td[data-label=Received]:has-text("MiB")')
  await press('Disconnect')
  await page.waitForSelector('.empty:has-text("No peer is connected")')
  await press('Connect to a peer')
  await page.getByLabel('Address').fill(origin)
  await page.getByLabel('Stay connected').check()
  await press('Connect')
  await page.waitForSelector('section[aria-label=Peering] td:text-is("Connected")')
  await page.screenshot({ path: shotPath('ipfs-peers') })
  assert.deepEqual(faults, [])
  await context.close()
})
