// Whole folders in Chromium against a real node: uploading, selecting and restoring them. WEIR names the binary.
import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { launch, open, shotPath } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'
import { soon } from './soon.mjs'

const node = new RealNode()
node.options = ['--reference-root', join(node.folder, 'watched')]
let browser

before(async () => {
  writeFolder('watched', { kept: 'kept', 'left.tmp': 'left out' })
  await node.start()
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await node.end()
})

function writeFolder(name, files) {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(node.folder, name, path)), { recursive: true })
    writeFileSync(join(node.folder, name, path), text)
  }
  return join(node.folder, name)
}

async function api(method, path, body) {
  const response = await fetch(`${node.url}/api/v1${path}`, { method, headers: { 'Content-Type': 'application/json', Connection: 'close' }, body: body && JSON.stringify(body) })
  assert.ok(response.ok, await response.clone().text())
  return response.json()
}

const pathsIn = async (name) => (await api('GET', `/collections/${name}/entries?recursive=1`)).items.map((e) => e.path).filter((path) => !path.endsWith('/')).join(' ')

function inBrowser(name, run) {
  test(name, { timeout: 3 * deadline }, async () => {
    const { page, context, faults } = await open(browser, node.url)
    const press = (label) => page.getByRole('button', { name: label, exact: true }).last().click()
    const addFolder = async (folder) => (await Promise.all([page.waitForEvent('filechooser'), press('Add folder')]))[0].setFiles(folder)
    await run({ page, press, addFolder, goTo: (path) => page.goto(`${node.url}/#${path}`) })
    assert.deepEqual(faults, [])
    await context.close()
  })
}

inBrowser('an added folder becomes a collection, despite a lost response and a restart', async ({ page, addFolder }) => {
  await page.route(/data\?path=a&/, async (route) => {
    await route.fetch({ postData: 'a' }) // Playwright cannot see a body that is read from disk
    await node.stop()
    await route.abort()
  }, { times: 1 })
  const lost = page.waitForEvent('requestfailed', (request) => request.url().includes('data?path=a&'))
  const folder = writeFolder('letters', { a: 'a', b: 'b', 'deep/c': 'c' })
  await addFolder(folder)
  await lost
  await node.start()
  await page.waitForSelector('.job.done')
  assert.equal(await pathsIn('letters'), 'a b deep/c')
  await addFolder(folder)
  await page.waitForSelector('.job.failed:has-text("A collection of this name exists")')
})

inBrowser('refused files are shown on every page, and a retry sends only those', async ({ page, press, addFolder, goTo }) => {
  node.cli('sync', writeFolder('taken', { 'more/a': 'old', 'more/b': 'old' }), 'taken')
  await goTo('/collections/taken')
  await page.getByRole('link', { name: 'more' }).waitFor()
  await addFolder(writeFolder('more', { a: 'a', b: 'b', c: 'c' }))
  await goTo('/')
  await page.waitForSelector('.job.failed:has-text("2 of 3 files could not be uploaded")')
  await page.waitForSelector('section[aria-label=Recovery] .wait')
  await page.screenshot({ path: shotPath('upload-failures') })
  await api('POST', '/collections/taken/remove-many', { entries: [{ path: 'more/a' }, { path: 'more/b' }] })
  await press('Retry more')
  await page.waitForSelector('.job.done')
  assert.equal(await pathsIn('taken'), 'more/a more/b more/c')
})

inBrowser('selecting all includes the rows that are not loaded', async ({ page, press, goTo }) => {
  node.cli('sync', writeFolder('many', Object.fromEntries(Array.from({ length: 5001 }, (_, i) => [i, 'x']))), 'many')
  await goTo('/collections/many')
  await page.getByLabel('Select 0', { exact: true }).waitFor()
  await page.getByLabel('Select all').click()
  await page.getByText('5,001 selected').waitFor()
  await press('Delete…')
  await page.getByLabel('To confirm').fill('delete')
  await press('Delete')
  await page.getByText('Deleted 5,001 items.').waitFor()
  assert.equal(await pathsIn('many'), '')
})

inBrowser('a deleted folder and the state after a sync are restored, and an unfinished sync is shown', async ({ page, press, goTo }) => {
  node.cli('sync', writeFolder('work', { 'docs/a': 'a', 'docs/deep/b': 'b', top: 'top' }), 'work', '--versions')
  node.cli('sync', writeFolder('work', { later: 'later' }), 'work')
  await api('DELETE', '/collections/work/entries?path=docs&recursive=1')
  await api('DELETE', '/collections/work/entries?path=top')
  await api('POST', '/collections/work/runs', { host: 'laptop', source: '/work' })
  await goTo('/files')
  await page.getByText('Sync not complete').waitFor()
  await goTo('/collections/work')
  assert.match(await page.locator('.last-runs').innerText(), /Last complete sync[\s\S]*is not complete/)
  await press('Deleted files')
  await page.getByText('3 deleted files').waitFor()
  await page.screenshot({ path: shotPath('deleted-folders') })
  await press('Restore docs/')
  await soon(() => pathsIn('work'), 'docs/a docs/deep/b later')
  await press('Close')

  await press('All syncs')
  await page.getByRole('link', { name: 'Browse' }).last().waitFor()
  await page.getByRole('columnheader', { name: 'Added to each copy' }).waitFor()
  await page.screenshot({ path: shotPath('syncs') })
  await page.getByRole('link', { name: 'Browse' }).last().click()
  await press('Restore this folder…')
  await page.getByLabel('Files that are not shown').selectOption('delete')
  await press('Restore')
  await soon(() => pathsIn('work'), 'docs/a docs/deep/b top')
})

inBrowser('a folder job takes excludes and deletions, and an edit keeps them', async ({ page, press, goTo }) => {
  await api('POST', '/collections', { name: 'watched' })
  await goTo('/jobs')
  await press('New job')
  await page.getByLabel('Name', { exact: true }).fill('watch')
  await page.getByLabel('Kind').selectOption('folder')
  await page.getByLabel('Folder on the node').fill(join(node.folder, 'watched'))
  await page.getByLabel('Collection').fill('watched')
  await page.getByLabel('Patterns to exclude').fill('*.tmp\ncache/')
  await page.getByLabel('Delete what').check()
  await page.screenshot({ path: shotPath('folder-job') })
  await press('Save')
  await soon(() => pathsIn('watched'), 'kept')
  await press('Actions for watch')
  await page.getByRole('menuitem', { name: 'Edit…' }).click()
  await page.getByLabel('Run every').fill('1d')
  await press('Save')
  await page.waitForSelector('tr:has-text("watch"):has-text("Every")')
  const job = await api('GET', '/queue/jobs/watch')
  assert.deepEqual([job.exclude, job.delete, job.excludeCaches], [['*.tmp', 'cache/'], true, false])
})
