// The file browser, the menu of each role and accessibility, in Chromium against a real node. WEIR names the binary.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { findings } from './axe.mjs'
import { filesInZip } from './colleague.mjs'
import { launch, open, shotPath } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'
import { soon } from './soon.mjs'

const node = new RealNode()
const svg = '<svg xmlns="http://www.w3.org/2000/svg" onload="top.ran=1"><script>top.ran=1</script></svg>'
const desktop = { width: 1280, height: 860 }
const phone = { width: 390, height: 844 }
let browser
let beforeChange
let photosId

function write(files) {
  for (const [path, data] of Object.entries(files)) {
    mkdirSync(dirname(join(node.folder, path)), { recursive: true })
    writeFileSync(join(node.folder, path), data)
  }
}

/** PNGs of a sky over a hill, one for each hue. */
async function landscapes(hues) {
  const page = await browser.newPage()
  const urls = await page.evaluate((all) => all.map((hue) => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 640, height: 480 })
    const pen = canvas.getContext('2d')
    for (const [colour, x, y, radius] of [[`${hue} 55% 75%`, 0, 0, 900], ['45 90% 70%', 80 + hue, 120, 50], [`${hue + 60} 30% 35%`, 500 - hue, 780, 500]]) {
      pen.fillStyle = `hsl(${colour})`
      pen.beginPath()
      pen.arc(x, y, radius, 0, 7)
      pen.fill()
    }
    return canvas.toDataURL()
  }), hues)
  await page.close()
  return urls.map((url) => Buffer.from(url.split(',')[1], 'base64'))
}

before(async () => {
  browser = await launch()
  const [beach, dunes, harbour] = await landscapes([200, 30, 280])
  write({
    'photos/2026/beach.png': beach, 'photos/2026/dunes.png': dunes, 'photos/2026/harbour.png': harbour, 'photos/2026/logo.svg': svg,
    'photos/2026/not-an-image.png': svg, 'photos/notes.txt': 'Summer', 'photos/old.txt': 'Deleted later', 'survey/plates/0001.fits': 'plate',
    'thesis/chapter 1.txt': 'One', 'thesis/chapter 2.txt': 'Two', 'invoice.txt': 'Paid', password: 'correct horse',
  })
  node.options = ['--reference-root', join(node.folder, 'survey'), '--versions']
  await node.start()
  const at = (path) => join(node.folder, path)
  node.cli('user', 'create', 'alice', '--password-file', at('password'))
  const [{ token }] = node.cli('user', 'key', 'new', 'alice')
  const asAlice = (...args) => node.cli(...args, '--token', token)
  asAlice('sync', at('photos'), 'photos')
  photosId = asAlice('collection', 'ls')[0].id
  asAlice('add', at('thesis'))
  node.cli('prep', 'start', '--name', 'survey', '--path', at('survey'), '--deal-size', '256KiB', '--owner', 'alice')
  node.cli('prep', 'status', 'survey', '--watch')
  node.cli('bucket', 'close', 'global')
  asAlice('status', 'photos', '--wait')
  beforeChange = Math.max(...asAlice('collection', 'files', 'photos', '--recursive').map((entry) => entry.modified))
  write({ 'photos/notes.txt': 'Garbage' })
  rmSync(at('photos/old.txt'))
  asAlice('sync', at('photos'), 'photos', '--delete')
  node.cli('add', at('invoice.txt'))
})

after(async () => {
  await browser?.close()
  await node.end()
})

async function visit(role, options) {
  const opened = await open(browser, `${node.url}/#/${role === 'user' ? 'signin' : ''}`, options)
  const { page } = opened
  const press = (name) => page.getByRole('button', { name, exact: true }).last().click()
  if (role === 'user') {
    await page.getByLabel('User name').fill('alice')
    await page.getByLabel('Password').fill('correct horse')
    await Promise.all([page.waitForEvent('load'), press('Sign in')])
  }
  await page.waitForSelector('.state.live')
  const go = (hash) => page.goto(`${node.url}/#/${hash}`)
  /** Each row as NAME: SAFETY. */
  const rows = () => page.locator('.grid .body .tr').evaluateAll((all) => all.map((row) => `${row.querySelector('bdi').textContent}: ${row.querySelector('.n-sub').textContent}`))
  const choose = async (row, action) => (await press(`Actions for ${row}`), page.getByRole('menuitem', { name: action, exact: true }).click())
  const saved = async (action) => (await Promise.all([page.waitForEvent('download'), action()]))[0].path()
  const archived = async (action) => filesInZip(await saved(action))
  return { ...opened, press, go, rows, choose, saved, archived }
}

test('the top level has collections, data sets and contents with their verdicts, and not what is inside them', { timeout: deadline }, async () => {
  const { page, context, faults, go, rows, press, archived } = await visit('operator')
  await go('files')
  await soon(rows, ['survey: Unprotected', 'photos: In progress · 19 B in old versions', 'invoice.txt: In progress · In bucket', 'thesis: Safe'])
  write({ 'more/inside.txt': 'An object', 'later.txt': 'A content' })
  node.cli('sync', join(node.folder, 'more'), 'more')
  node.cli('add', join(node.folder, 'later.txt'))
  await soon(async () => (await rows()).map((row) => row.split(':')[0]), ['more', 'survey', 'photos', 'later.txt', 'invoice.txt', 'thesis'])
  for (const name of ['more', 'survey', 'invoice.txt', 'thesis']) await page.getByLabel(`Select ${name}`).check()
  assert.deepEqual(await archived(() => press('Download selection')), ['invoice.txt', 'more/inside.txt', 'survey/plates/0001.fits', 'thesis/chapter 1.txt', 'thesis/chapter 2.txt'])
  await page.getByRole('button', { name: 'Actions for photos' }).click()
  await page.getByRole('menuitem', { name: 'Delete…' }).click()
  assert.equal(await page.locator('dialog code').innerText(), `weir collection delete ${photosId} --force`, "the name would mean the operator's own")
  await press('Cancel')
  await page.getByRole('link', { name: 'thesis' }).click()
  await soon(rows, ['chapter 1.txt: Safe', 'chapter 2.txt: Safe'])
  await go('pieces')
  await soon(async () => [...new Set(await page.locator('.grid .body .state-word').allInnerTexts())].sort(), ['Fully replicated', 'No copies requested'])
  assert.deepEqual(faults, [])
  await context.close()
})

test('images have thumbnails and a next and a previous one, and nothing that is stored runs', { timeout: deadline }, async () => {
  const { page, context, faults, go, press, archived } = await visit('user')
  await go('collections/photos?path=2026')
  await press('Thumbnails')
  await soon(() => page.locator('.gallery img').evaluateAll((all) => all.map((img) => img.naturalWidth)), [320, 320, 320])
  await press('harbour.png')
  await page.waitForSelector('.preview img[alt="harbour.png"]')
  await press('Previous')
  await page.waitForSelector('.preview img[alt="dunes.png"]')
  await press('Next')
  await page.keyboard.press('ArrowRight')
  await page.waitForSelector('.preview pre:has-text("<script>")')
  await page.keyboard.press('ArrowRight')
  await page.waitForSelector('.preview:has-text("not a valid image")')
  await press('Close')
  assert.equal(await page.evaluate(() => window.ran), undefined)
  await page.getByLabel('Select beach.png').click()
  await page.getByLabel('Select harbour.png').click({ modifiers: ['Shift'] })
  assert.deepEqual(await archived(() => press('Download selection')), ['beach.png', 'dunes.png', 'harbour.png'])
  assert.deepEqual(faults, [])
  await context.close()
})

const byLink = ['activity', 'buckets', 'pieces', 'deals', 'providers', 'jobs', 'events'].map((hash) => [hash, hash])
const sections = {
  operator: 'Overview Activity Files Data sets FFS Buckets Pieces Deals Providers Peers Cluster Jobs Access Events Node',
  user: 'Overview Files Access',
}

for (const role of ['operator', 'user'])
  test(`every page in the menu of the ${role} works, fits a phone and passes axe-core`, { timeout: 5 * deadline }, async () => {
    const { page, context, faults, go, press, choose } = await visit(role, { colorScheme: role === 'user' ? 'dark' : 'light' })
    const links = await page.locator('.rail li a').evaluateAll((all) => all.map((a) => [a.firstChild.textContent, a.hash.slice(2)]))
    assert.equal(links.map(([name]) => name).join(' '), sections[role])
    const refused = []
    page.on('response', (response) => response.status() === 403 && refused.push(response.url()))
    const problems = []
    const screenshot = (name) => process.env.WEIR_SHOTS && page.screenshot({ path: shotPath(`${role}-${name}`) })
    const examine = async (name) => {
      await page.waitForFunction(() => document.querySelector('main h1') && !document.querySelector('.waiting'))
      problems.push(...[...(await findings(page)), ...(await page.locator('.trouble').allInnerTexts())].map((line) => `${name}: ${line}`))
      await screenshot(`${name}-desktop`)
      await page.setViewportSize(phone)
      await soon(() => page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), true, `${name} fits a phone`)
      await screenshot(`${name}-phone`)
      await page.setViewportSize(desktop)
    }
    for (const [name, hash] of [...links, ...(role === 'user' ? byLink : []), ['Data set files', 'datasets/survey/files'], ['Search', 'files?q=png'], ['Sign in', 'signin']]) {
      await go(hash)
      if (name === 'Search') await page.waitForSelector('.below td')
      await examine(name.toLowerCase().replaceAll(' ', '-'))
    }
    await go('files')
    await page.getByRole('link', { name: 'photos' }).click()
    await choose('notes.txt', 'Details')
    await page.waitForSelector('.details :text("Local copy")')
    await examine('details')
    await page.getByRole('link', { name: '2026', exact: true }).click()
    await press('Thumbnails')
    await soon(() => page.locator('.gallery img').count(), 3)
    await page.getByLabel('Select dunes.png').check()
    await examine('thumbnails')
    await press('beach.png')
    await examine('preview')
    assert.deepEqual([...problems, ...refused, ...faults], [])
    await context.close()
  })

test('a user who follows a link to a page of the operator is told so', { timeout: deadline }, async () => {
  const { page, context, go } = await visit('user')
  await go('cluster')
  await page.waitForSelector('.empty:has-text("Your account cannot use this page")')
  await page.goto(`${node.url}/api/v1/shared/unknown`)
  assert.equal(await page.locator('h1').innerText(), 'This link does not work')
  await context.close()
})

test('the pages of a user say what is unprotected, and offer nothing of the operator', { timeout: deadline }, async () => {
  const { page, context, go } = await visit('user')
  await page.waitForSelector('.answer .more:has-text("2 contents are only on this node.")')
  for (const [hash, title, absent] of [['datasets', 'data set', 'New data set'], ['providers/f01000', 'f01000', 'selection'], ['node', 'uptime', 'Wallets']]) {
    await go(hash)
    await page.waitForSelector(`.answer:has-text("${title}")`)
    assert.doesNotMatch(await page.locator('main').innerText(), new RegExp(absent))
  }
  await context.close()
})

test('earlier versions and deleted files are seen, downloaded and restored', { timeout: deadline }, async () => {
  const { page, context, faults, go, rows, press, choose, saved, archived } = await visit('user')
  await go('collections/photos')
  await soon(rows, ['2026: Safe', 'notes.txt: In progress'])
  await page.getByLabel('As of').fill('2001-01-01')
  await page.waitForSelector('.empty:has-text("No files of that time")')
  await go(`collections/photos?asOf=${beforeChange}`)
  await soon(rows, ['2026: Safe', 'notes.txt: Safe', 'old.txt: Safe'])
  assert.equal(readFileSync(await saved(() => choose('notes.txt', 'Download')), 'utf8'), 'Summer')
  assert.ok((await archived(() => press('Download'))).includes('photos/old.txt'))
  await press('Return to the present')

  await soon(rows, ['2026: Safe', 'notes.txt: In progress'])
  await choose('notes.txt', 'Details')
  assert.equal(readFileSync(await saved(() => page.locator('.versions li:nth-child(2) a').click()), 'utf8'), 'Summer')
  await press('Restore')
  await soon(() => page.locator('.versions li').count(), 3)
  await press('Close the details')
  await press('Deleted files')
  await page.locator('summary', { hasText: 'old.txt' }).click()
  await press('Restore')
  await page.waitForSelector('dialog:has-text("No deleted files")')
  await press('Close')
  await soon(rows, ['2026: Safe', 'notes.txt: Safe', 'old.txt: Safe'])

  await choose('the collection photos', 'Version settings…')
  await page.getByLabel('Keep every version for').fill('30d')
  await page.getByLabel('Months').fill('12')
  assert.deepEqual(await findings(page), [])
  const rule = async () => {
    const { keepWithin, keepMonthly } = await page.evaluate(async () => (await fetch('/api/v1/collections/photos')).json())
    return [keepWithin, keepMonthly]
  }
  await press('Save')
  await page.getByLabel('To confirm').fill('photos')
  assert.deepEqual(await rule(), [0, 0])
  await press('Save and delete')
  await soon(rule, [30 * 86400, 12])

  node.cli('collection', 'change', photosId, '--no-versions')
  await page.reload()
  await choose('notes.txt', 'Details')
  await press('Restore')
  await page.waitForSelector('.toast:has-text("Turn versions on")')
  assert.deepEqual(faults, [])
  await context.close()
})
