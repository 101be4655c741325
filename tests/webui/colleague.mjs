// What the operator and a colleague do in a browser, for tests against a real node and for the team rehearsal.
// Each step takes a Playwright page that has the dashboard open, except those that open a link.
import { execFileSync } from 'node:child_process'

/** The sorted paths of the files in a downloaded archive. */
export const filesInZip = (archive) =>
  execFileSync('python3', ['-c', 'import sys, zipfile; print(*zipfile.ZipFile(sys.argv[1]).namelist(), sep="\\n")', archive], { encoding: 'utf8' })
    .split('\n').filter((path) => /[^/]$/.test(path)).sort()

export const press = (page, name) => page.getByRole('button', { name, exact: true }).last().click()

export async function choose(page, row, action) {
  await press(page, `Actions for ${row}`)
  await page.getByRole('menuitem', { name: action }).click()
}

export const goTo = (page, hash) => page.goto(`${new URL(page.url()).origin}/#/${hash}`)

/** Reads and closes the dialog that shows a secret once. */
async function takeSecret(page) {
  const [text, expiry] = [await page.locator('.secret').innerText(), await page.locator('dialog .expiry').innerText()]
  await press(page, 'Done')
  return { text, expiry }
}

/** A change of the identity can reload the page, so this waits until the overview of `name` is live. */
const signedInAs = (page, name) => page.locator(`#app:has(.account:has-text("${name}")):has(.state.live) .overview`).waitFor()

/** Opens the link of `weir dashboard`. */
export async function signInByLink(page, link) {
  await page.goto(link)
  await signedInAs(page, 'Token: dashboard-')
}

export async function signIn(page, name, password) {
  await goTo(page, 'signin')
  await page.getByLabel('User name').fill(name)
  await page.getByLabel('Password').fill(password)
  await press(page, 'Sign in')
  await signedInAs(page, name)
}

/** The operator's step. Returns the link of the invitation. */
export async function invite(page, quota = '') {
  await goTo(page, 'access/users')
  await press(page, 'Invite')
  await page.getByLabel('Quota').fill(quota)
  await press(page, 'Create link')
  return (await takeSecret(page)).text
}

export async function enterPassword(page, password, repeated = password) {
  await page.getByLabel('New password').fill(password)
  await page.getByLabel('Repeat the password').fill(repeated)
}

export async function join(page, link, name, password) {
  await page.goto(link)
  await page.getByLabel('User name').fill(name)
  await enterPassword(page, password)
  await press(page, 'Create account')
  await signedInAs(page, name)
}

export async function changePassword(page, password) {
  await goTo(page, 'access/account')
  await press(page, 'Change password')
  await enterPassword(page, password)
  await press(page, 'Change')
  await page.getByText('The password was changed.').waitFor()
}

/** Adds a file on the page Files, and opens the collection that it went into. */
export async function upload(page, name, data) {
  await goTo(page, 'files')
  await page.getByRole('link', { name: 'Pins' }).waitFor() // the previous page may have a button of the same name
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press(page, 'Add files')])
  await chooser.setFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(data) })
  await page.locator('.job.done').getByRole('link', { name }).click()
  await page.locator('.uploads').getByRole('button', { name: 'Close' }).click()
  await page.getByRole('button', { name: `Actions for ${name}` }).waitFor()
}

/** Adds a file to the open folder. */
export async function add(page, name, data) {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press(page, 'Add files')])
  await chooser.setFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(data) })
  await page.locator('.job.done').waitFor()
  await page.locator('.uploads').getByRole('button', { name: 'Close' }).click()
}

export async function openCollection(page, name) {
  await goTo(page, 'files')
  await page.locator('.grid').getByRole('link', { name, exact: true }).click()
  await page.getByRole('heading', { name, exact: true }).waitFor()
}

/** Gives a user access to the open collection, and leaves the dialog open. */
export async function grant(page, collection, user, access) {
  await choose(page, `the collection ${collection}`, 'Access for colleagues…')
  await page.getByLabel('User', { exact: true }).fill(user)
  await page.locator('dialog select').selectOption(access)
  await press(page, 'Grant')
  await page.getByRole('row', { name: `${user} ${access === 'write' ? 'Read and write' : 'Read Revoke'}` }).waitFor()
}

/** Shares a file of the open folder for the default time. Returns the link, and the dialog's sentence on its expiry. */
export async function share(page, name) {
  await choose(page, name, 'Share…')
  await press(page, 'Create link')
  const { text, expiry } = await takeSecret(page)
  return { link: text, expiry }
}

export async function createBucket(page, name) {
  await goTo(page, 'access/s3')
  await press(page, 'New bucket')
  await page.getByLabel('Name', { exact: true }).fill(name)
  await press(page, 'Create')
  await page.getByRole('heading', { name, exact: true }).waitFor()
}

/** Returns the `AWS_` variables of the new key with its endpoint, and the dialog's sentence on its expiry. */
export async function createS3Key(page, name) {
  await goTo(page, 'access/s3')
  await press(page, 'New S3 key')
  await page.getByLabel('Name', { exact: true }).fill(name)
  await press(page, 'Create')
  const { text, expiry } = await takeSecret(page)
  return { env: Object.fromEntries(text.split('\n').map((line) => line.split(/=(.*)/, 2))), expiry }
}
