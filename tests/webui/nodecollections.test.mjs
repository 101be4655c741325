// The file manager and the pages of users, keys and jobs, in Chromium against a real node. WEIR names the binary.
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { launch, open, shotPath } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'
import { soon } from './soon.mjs'

const node = new RealNode()
const pdf = '%PDF-1.1\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n' +
  '3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 200 100]>>endobj\ntrailer<</Root 1 0 R>>'
let browser

before(async () => {
  await node.start()
  browser = await launch()
})

after(async () => {
  await browser?.close()
  await node.end()
})

async function visit(path) {
  const opened = await open(browser, `${node.url}/#/${path}`)
  const { page } = opened
  const press = (name) => page.getByRole('button', { name, exact: true }).last().click()
  const choose = async (row, action) => {
    await press(`Actions for ${row}`)
    await page.getByRole('menuitem', { name: action }).click()
  }
  const names = async () => (await page.locator('main .file-name bdi').allInnerTexts()).join(' ')
  return { ...opened, press, choose, names }
}

test('files are uploaded, moved, renamed, found, previewed, shared and deleted', { timeout: 3 * deadline }, async () => {
  const { page, context, faults, press, choose, names } = await visit('collections')
  const folder = join(node.folder, 'survey')
  mkdirSync(join(folder, 'plates'), { recursive: true })
  for (const [name, data] of [['<b>notes.txt', 'Clear sky.'], ['plates/0001.fits', 'x'], ['report.pdf', pdf], ['clip.webm', 'x'], ['sky.png', await page.screenshot()]])
    writeFileSync(join(folder, name), data)
  node.cli('sync', folder, 'survey')
  await page.getByRole('link', { name: 'survey' }).click()
  await soon(names, 'plates <b>notes.txt clip.webm report.pdf sky.png')

  for (const [name, shown] of [['sky.png', 'img'], ['report.pdf', 'iframe'], ['clip.webm', 'video']]) {
    await press(name)
    await page.waitForSelector(`.preview ${shown}`)
    await press('Close')
  }
  await page.getByLabel('Select <b>notes.txt').click()
  await page.getByLabel('Select report.pdf').click({ modifiers: ['Shift'] })
  await page.screenshot({ path: shotPath('collections-folder') })
  await press('Move…')
  await page.getByLabel('Folder', { exact: true }).fill('docs')
  await press('Move')
  await soon(names, 'docs plates sky.png')
  await choose('docs', 'Rename…')
  await page.getByLabel('New name').fill('papers')
  await press('Rename')
  await page.getByRole('link', { name: 'papers' }).click()
  await soon(names, '<b>notes.txt clip.webm report.pdf')
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press('Add files')])
  await chooser.setFiles({ name: 'added.txt', mimeType: 'text/plain', buffer: Buffer.from('From the browser.') })
  await press('New folder')
  await page.getByLabel('Name', { exact: true }).fill('drafts')
  await press('Create')
  await soon(names, 'drafts <b>notes.txt added.txt clip.webm report.pdf')

  await page.goto(`${node.url}/#/files`)
  await page.getByPlaceholder('Search names').fill('ADDED')
  await page.locator('.below tr', { hasText: 'added.txt' }).getByRole('link', { name: 'survey/papers/' }).click()
  await page.getByPlaceholder('Search this folder').fill('ADDED')
  await soon(names, 'added.txt')
  await choose('added.txt', 'Share…')
  await press('Create link')
  const link = await page.locator('.secret').innerText()
  assert.equal(await (await fetch(link)).text(), 'From the browser.')
  await press('Done')
  await choose('added.txt', 'Delete…')
  await page.getByLabel('To confirm').fill('added.txt')
  await press('Delete')
  await page.waitForSelector('.empty:has-text("No path contains")')
  assert.equal((await fetch(link)).status, 404)
  assert.deepEqual(faults, [])
  await context.close()
})

test('the operator creates a backup, and finds its renamed and deleted files', { timeout: 3 * deadline }, async () => {
  const { page, context, faults, press } = await visit('files')
  const folder = join(node.folder, 'papers')
  mkdirSync(folder)
  for (const name of ['draft.txt', 'draft-2.txt', 'draft-3.txt']) writeFileSync(join(folder, name), name)
  await press('New backup')
  await page.getByLabel('Folder on the node').fill(folder)
  await page.screenshot({ path: shotPath('backup') })
  await press('Start backup')
  await page.waitForSelector('dialog:has-text("every day at 02:00")')
  await press('Done')
  await page.goto(`${node.url}/#/jobs`)
  await page.waitForSelector('tr:has-text("Daily at 02:00"):has-text("Stored 3 files")')
  await page.screenshot({ path: shotPath('backup-job') })
  renameSync(join(folder, 'draft.txt'), join(folder, 'thesis.txt'))
  rmSync(join(folder, 'draft-2.txt'))
  node.cli('sync', folder, 'papers', '--delete')
  await page.goto(`${node.url}/#/files?q=draft`)
  await page.waitForSelector('tr:has-text("draft.txt"):has-text("Renamed to thesis.txt")')
  await page.screenshot({ path: shotPath('find') })
  await press('draft-2.txt')
  const [restored] = await Promise.all([page.waitForEvent('download'), press('Restore')])
  assert.equal(readFileSync(await restored.path(), 'utf8'), 'draft-2.txt')
  assert.deepEqual(faults, [])
  await context.close()
})

test('the operator runs a job and creates a user, who signs in and manages keys', { timeout: 3 * deadline }, async () => {
  const { page, context, faults, press, choose } = await visit('jobs')
  await press('New job')
  await page.getByLabel('Name', { exact: true }).fill('nightly')
  await page.getByLabel('Kind').selectOption('check')
  await page.getByLabel('Run every').fill('1d')
  await press('Save')
  await choose('nightly', 'Run now')
  await page.waitForSelector('tr:has-text("nightly"):has-text("Verified")')
  await page.screenshot({ path: shotPath('jobs') })

  await page.goto(`${node.url}/#/access`)
  await press('New user')
  await page.getByLabel('Name', { exact: true }).fill('alice')
  await page.getByLabel('Password').fill('correct horse')
  await page.getByLabel('Quota').fill('1GiB')
  await press('Create')
  await press('Done')
  await page.waitForSelector('tr:has-text("alice"):has-text("1 GiB")')
  await page.screenshot({ path: shotPath('users') })
  await choose('alice', 'Change limits…')
  await page.getByLabel('Maximum copies').fill('3')
  await page.getByLabel('Longest lock').fill('90 d')
  await page.getByLabel('Allowed storage').selectOption('market')
  await page.screenshot({ path: shotPath('limits') })
  await press('Save')
  await page.getByLabel('Maximum copies').waitFor({ state: 'detached' })

  await page.goto(`${node.url}/#/signin`)
  await page.getByLabel('User name').fill('alice')
  await page.getByLabel('Password').fill('correct horse')
  await Promise.all([page.waitForEvent('load'), press('Sign in')])
  await page.goto(`${node.url}/#/access`)
  await page.waitForSelector('tr:has-text("first key")')
  await page.getByRole('link', { name: 'S3 keys' }).click()
  await press('New S3 key')
  await page.getByLabel('Rights').selectOption('append')
  await press('Create')
  assert.match(await page.locator('.secret').innerText(), /^AWS_ACCESS_KEY_ID=\w+/)
  await press('Done')
  await page.waitForSelector('tr:has-text("Append only")')
  await press('Revoke…')
  await press('Revoke')
  await page.waitForSelector('.empty:has-text("No S3 keys")')
  await page.getByRole('link', { name: 'Account' }).click()
  assert.match(await page.locator('.facts').innerText(), /Maximum copies\s+3\s+Longest lock\s+90 d\s+Allowed locks\s+All\s+Allowed storage\s+Market deals$/)
  await page.screenshot({ path: shotPath('account') })
  assert.deepEqual(faults, [])
  await context.close()
})
