// Pins, and what the node runs short of. In a real Chromium over the mock of
// the API.
import assert from 'node:assert/strict'
import { test } from './cases.mjs'
import * as scenes from './scenes.mjs'
import { choose, goTo, mock, onStage, page, press, reads, says, show, soon, text, tidy, until } from './stage.mjs'

onStage()

const rows = (n) => until((k) => document.querySelectorAll('.grid .body .tr').length === k, n)

test('without a pin the page says what one is, and the command that makes it', async () => {
  await show(scenes.empty(), '/files')
  await page.getByRole('link', { name: 'Pins', exact: true }).click()
  await says('.empty', 'even if its content is deleted')
  await reads('.empty', /weir pin add CID/)
})

test('pins are listed with what they keep; one is made, what is refused is said', async () => {
  const world = await show(scenes.pinned(), '/pins')
  await rows(4)
  await says('h1', '4 pins')
  await reads('.grid .body', /Direct/)
  await press('New pin')
  await page.locator('dialog input[type=text]').first().fill('bafybeinothere')
  await press('Pin')
  await says('dialog .problem', 'A block is not here.')
  await page.locator('dialog input[type=text]').first().fill('bafybei' + 'n'.repeat(52))
  await page.locator('dialog input[type=text]').last().fill('night sky')
  await reads('dialog .command', /weir pin add bafybein+ --name 'night sky'/)
  await press('Pin')
  await says('.toast', 'Pinned 34 blocks.')
  await page.mouse.move(5, 5)
  await rows(5)
  assert.equal(world.pins.size, 5)
})

test('the page of a content says what keeps it here, whatever becomes of it', async () => {
  const world = await show(scenes.done(), '/')
  await goTo(`/contents/${scenes.idOf(world, 'photographs')}`)
  await reads('section[aria-label=Details]', /Pins\s+None/)
  await choose('Actions for photographs', 'Pin…')
  await press('Pin')
  await reads('section[aria-label=Details]', /Pins\s+1 pin/)
})

test('a pin is taken away, also somebody else’s', async () => {
  const world = await show(scenes.pinned(), '/pins')
  await choose('Actions for survey.parquet', 'Unpin…')
  await reads('dialog', /What will be lost[\s\S]*88 MiB[\s\S]*What will be kept[\s\S]*weir pin rm/)
  await press('Unpin')
  await page.mouse.move(5, 5)
  await rows(3)
  const other = [...world.pins.values()].find((p) => p.owner !== 'local')
  await choose(`Actions for ${other.cid}`, 'Unpin…')
  await press('Unpin')
  await page.mouse.move(5, 5)
  await rows(2)
  assert.ok([...world.pins.values()].every((p) => p.owner === 'local'))
})

test('a content is pinned from its own menu', async () => {
  const world = await show(scenes.done(), '/files')
  await choose('Actions for photographs', 'Pin…')
  await press('Pin')
  await says('.toast', 'Pinned')
  assert.deepEqual([...world.pins.values()].map((p) => p.name), ['photographs'])
})

test('a disk that is nearly full is told of, with what to do', async () => {
  await show(scenes.scarce(), '/node')
  await says('.banner', 'Disk space is low: 3 GiB free.')
  await reads('section[aria-label=Store]', /To free disk space[\s\S]*weir store gc/)
})

test('a disk that fills up is told of on every page as it happens, and no more when there is room again', async () => {
  const world = await show(scenes.done(), '/files')
  assert.equal(await page.locator('.banner').count(), 0)
  const tell = (freeBytes) => {
    world.freeBytes = freeBytes
    mock.sendNode()
  }
  tell(9 * 2 ** 30)
  await says('.banner', 'Disk space is low: 9 GiB free.')
  tell(700 * 2 ** 20)
  await says('.banner', '700 MiB free.')
  await page.locator('.banner a').click()
  await says('section[aria-label=Store] .facts', '700 MiB · Low')
  tell(2 ** 40)
  await until(() => !document.querySelector('.banner') && !document.querySelector('section[aria-label=Store] .words'))
})

test('pins that others make or take are seen without a reload; they are found by name and by whose they are', async () => {
  const world = await show(scenes.pinned(), '/pins')
  await rows(4)
  await page.mouse.move(5, 5)
  const [first] = world.pins.values()
  const cid = 'bafkrei' + 'q'.repeat(52)
  world.pins.delete(`${first.cid}@${first.owner}`)
  world.pin(cid, { name: 'from elsewhere' })
  mock.sendNode()
  await says('.grid .body', 'from elsewhere')
  await rows(4)
  await page.locator('[data-search]').fill('ELSE')
  await rows(1)
  await says('h1', '1 pin')
  await page.locator('[data-search]').fill('')
  await page.locator('.filter select').selectOption('ffs')
  await rows(1)
  await reads('.grid .body', /Hot copy for/)
  await choose(/^Actions for/, 'Unpin…')
  await reads('dialog', /still requests a hot copy/)
})

test('what an instance pinned itself is its own, and no hot copy', async () => {
  const world = scenes.pinned()
  const of = world.ffs.addInstance('observatory')
  world.pin('bafkrei' + 't'.repeat(52), { owner: `tenant/${of.id}` })
  await show(world, '/pins?owner=own')
  await rows(3)
  await page.locator('.filter select').selectOption('tenant')
  await rows(1)
  await says('.grid .body a', 'observatory')
  assert.doesNotMatch(await text('.grid .body'), /Hot copy|tenant/)
  await choose(/^Actions for/, 'Unpin…')
  await reads('dialog', /weir pin rm bafkreit+ --owner tenant/)
  assert.doesNotMatch(await text('dialog'), /config/)
})

test('a wallet with nothing on it is told of, with what that means', async () => {
  await show(Object.assign(scenes.done(), { balance: '0' }), '/node')
  await says('section[aria-label=Wallets] .words', 'no deals can be proposed until an address is funded')
})

test('the node page lists a failing service with its last error, and reloads on request', async () => {
  const pinService = { queued: 3, failing: 2, lastError: 'bafy: The disk is full.', lastErrorAt: 1_700_000_000_000 }
  const world = await show(Object.assign(scenes.done(), { pinService }), '/node')
  await reads('table[aria-label=Services]', /pins\s+0\s+3\s+0\s+2\s.*The disk is full/)
  await reads('table[aria-label="Lanes of the pool"]', /read\s+1 of 8/)
  world.pinService = { ...pinService, queued: 0, failing: 0 }
  await page.getByRole('button', { name: 'Refresh' }).click()
  await reads('table[aria-label=Services]', /pins\s+0\s+0\s+0\s+0\s/)
})

test('the DataCap of a verified client stands beside its address', async () => {
  await show(scenes.done(), '/node')
  await says('section[aria-label=Wallets] table', 'deals, default, 32 GiB of DataCap')
})

test('what the chain does not tell is unknown, not nothing', async () => {
  await show(Object.assign(scenes.done(), { chainSilent: true }), '/node')
  await says('section[aria-label=Wallets] .words', 'unavailable. The chain node does not answer.')
  assert.doesNotMatch(await text('section[aria-label=Wallets]'), /0 FIL|are empty/)
})

test('on a narrow screen a pin can be taken away too', async () => {
  await show(scenes.pinned(), '/pins', { viewport: { width: 360, height: 740 } })
  await soon(() => page.locator('.rail [aria-current]').innerText(), 'Files')
  await choose('Actions for survey.parquet', 'Unpin…')
  await says('dialog', 'What will be lost')
})

test('none of it is wider than a narrow screen, and every control has a name', async () => {
  await show(scenes.pinned(), '/pins', { viewport: { width: 360, height: 740 } })
  await tidy(['/pins', '/node', '/files'])
})
