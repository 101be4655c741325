// The dashboard's part of the team rehearsal (tests/interop/team_test.py). Arguments: its URL, and a name for the screenshots.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { filesInZip } from './colleague.mjs'
import { launch, open, shotPath } from './harness.mjs'

const [url, name] = process.argv.slice(2)
const browser = await launch('--ignore-certificate-errors') // the other clients verify the certificate
try {
  const { page, context, faults } = await open(browser, `${url}/#/collections`)
  const press = (label) => page.getByRole('button', { name: label, exact: true }).last().click()
  await page.getByLabel('User name').fill('ann')
  await page.getByLabel('Password').fill('correct horse')
  await press('Sign in')
  await page.getByRole('link', { name: 'docs' }).waitFor()
  assert.deepEqual((await context.cookies()).map((cookie) => [cookie.secure, cookie.httpOnly]), [[true, true]])

  // The page learns of a change by its event stream, which the proxy must not hold back.
  await page.evaluate(() => fetch('/api/v1/collections', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"name":"live"}' }))
  await page.getByRole('link', { name: 'live' }).waitFor()

  await page.getByRole('link', { name: 'docs' }).click()
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press('Add files')])
  const added = Buffer.alloc(3 << 20, 'over the default limit of nginx ')
  await chooser.setFiles({ name: 'added.txt', mimeType: 'text/plain', buffer: added })
  await page.getByRole('button', { name: 'Actions for added.txt' }).waitFor()
  await page.screenshot({ path: shotPath(`team-${name}`) })

  const [archive] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: /^Download/ }).first().click()])
  assert.ok(filesInZip(await archive.path()).includes('docs/added.txt'))

  await press('Actions for added.txt')
  await page.getByRole('menuitem', { name: 'Share…' }).click()
  await press('Create link')
  const link = await page.locator('.secret').innerText()
  assert.ok(link.startsWith(url), link)
  assert.ok(execFileSync('curl', ['-fsS', link], { maxBuffer: 2 * added.length }).equals(added))
  assert.deepEqual(faults, [])
} finally {
  await browser.close()
}
