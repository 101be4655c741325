// An operator and a colleague who have only a browser, in Chromium against a real node. WEIR names the binary.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join as pathOf } from 'node:path'
import { after, before } from 'node:test'
import { test } from './cases.mjs'
import { findings } from './axe.mjs'
import * as step from './colleague.mjs'
import { launch, open, shotPath } from './harness.mjs'
import { deadline, RealNode } from './realnode.mjs'
import { soon } from './soon.mjs'

const node = new RealNode('', ['--require-token', '--s3', '127.0.0.1:0'])
let browser, adminToken, operator

const asAdmin = (...args) => node.cli(...args, '--token', adminToken)
const api = async (method, path, body, token = adminToken) =>
  (await fetch(`${node.url}/api/v1${path}`, { method, headers: { Authorization: `Bearer ${token}` }, body: JSON.stringify(body) })).json()
const s3 = ({ AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret, AWS_ENDPOINT_URL: endpoint }, path) => {
  const signed = ['--aws-sigv4', 'aws:amz:us-east-1:s3', '--user', `${id}:${secret}`, '-H', 'x-amz-content-sha256: UNSIGNED-PAYLOAD']
  return execFileSync('curl', ['-fsS', ...signed, endpoint + path], { encoding: 'utf8' })
}

/** With WEIR_SHOTS, saves the page as it is and at the width of a phone. */
async function screenshots(page, name) {
  if (!process.env.WEIR_SHOTS) return
  const size = page.viewportSize()
  await page.screenshot({ path: shotPath(name) })
  await page.setViewportSize({ width: 390, height: 844 })
  await page.screenshot({ path: shotPath(`${name}-390`) })
  await page.setViewportSize(size)
}

async function newColleague(name) {
  const { token } = await api('POST', '/users', { name, password: 'correct horse' })
  const opened = await open(browser, `${node.url}/`)
  await step.signIn(opened.page, name, 'correct horse')
  return { ...opened, token }
}

const downloaded = async (page, action) => (await Promise.all([page.waitForEvent('download'), action()]))[0].path()

before(async () => {
  await node.start()
  adminToken = readFileSync(pathOf(node.folder, 'data', 'admin-token'), 'utf8').trim()
  browser = await launch()
  operator = await open(browser, `${node.url}/`)
  await step.signInByLink(operator.page, asAdmin('dashboard')[0].url)
})

after(async () => {
  await browser?.close()
  await node.end()
})

test('a colleague joins by link, uploads, shares, makes an S3 key and changes the password', { timeout: deadline }, async () => {
  const invitation = await step.invite(operator.page, '1GiB')
  const { page, context, faults } = await open(browser, invitation)
  await page.getByLabel('User name').fill('ann')
  await step.enterPassword(page, 'correct horse', 'correct house')
  await step.press(page, 'Create account')
  await page.getByText('The two passwords differ.').waitFor()
  assert.deepEqual(await findings(page), [])
  await step.join(page, invitation, 'ann', 'correct horse')
  assert.equal(page.url(), `${node.url}/#/`)
  assert.deepEqual(await page.locator('.rail li a').allInnerTexts(), ['Overview', 'Files', 'Access'])
  await page.waitForSelector('dt:has-text("Quota") + dd:has-text("of 1 GiB")')

  for (const text of ['Draft', 'Final']) await step.upload(page, 'report.txt', text)
  await step.choose(page, 'report.txt', 'Details')
  await soon(() => page.locator('.versions li').count(), 2)
  const { link, expiry } = await step.share(page, 'report.txt')
  assert.match(expiry, /^It expires on .*\(in [67] d/)
  assert.equal(await (await fetch(link)).text(), 'Final')

  await step.createBucket(page, 'lab-data')
  const key = await step.createS3Key(page, 'laptop')
  assert.equal(key.expiry, 'It does not expire.')
  assert.match(s3(key.env, '/'), /<Name>lab-data<\/Name>/)
  assert.equal(s3(key.env, '/my-files/report.txt'), 'Final')
  await step.press(page, 'New bucket')
  await page.getByLabel('Name', { exact: true }).fill('Lab Data')
  await step.press(page, 'Create')
  await page.waitForSelector('dialog .problem:has-text("lower-case")')

  await step.changePassword(page, 'battery staple')
  await Promise.all([page.waitForEvent('load'), step.press(page, 'Sign out')])
  await page.waitForSelector('.login')
  await page.goto(invitation)
  await page.getByLabel('User name').fill('second')
  await step.enterPassword(page, 'correct horse')
  await step.press(page, 'Create account')
  await page.locator('.login .problem', { hasText: /invitation/i }).waitFor()
  await step.signIn(page, 'ann', 'battery staple')
  assert.deepEqual(faults, [])
  await context.close()
})

test("the operator sees a user's data, and is warned of a budget in the wrong currency", { timeout: deadline }, async () => {
  const { page, faults } = operator
  const { token } = await api('POST', '/users', { name: 'bea' })
  await api('POST', '/collections', { name: 'notes' }, token)
  await api('PUT', '/collections/notes/data?path=a.txt', 'text', token)
  await step.goTo(page, '')
  await page.getByRole('link', { name: /users? (has|have) \d collections?/ }).click()
  const row = page.getByRole('row', { name: /^bea/ })
  await row.getByText('1 collection').waitFor()
  assert.match(await row.innerText(), /In progress\s+6 B[^]*No limit\s+\d+ \w+/)
  await step.choose(page, 'bea', 'Change budget…')
  await page.getByLabel('Budget', { exact: true }).fill('5 USDFC/30d')
  await step.press(page, 'Save')
  await page.waitForSelector('dialog [role=alert]:has-text("FIL")')
  await step.press(page, 'Change budget')
  await page.getByLabel('Budget', { exact: true }).fill('2FIL/30d')
  await step.press(page, 'Save')
  await row.getByText('2 FIL per 30 d').waitFor()
  assert.match(await row.innerText(), /5 USDFC a month/)
  assert.deepEqual([...(await findings(page)), ...faults], [])
})

test('removing an administrator names the keys of others that end, and can keep them', { timeout: deadline }, async () => {
  const { page, faults } = operator
  await api('POST', '/users', { name: 'carl' })
  for (const [name, keep] of [['dora', true], ['emil', false]]) {
    const { token } = await api('POST', '/users', { name, admin: true })
    const { accessKey } = await api('POST', '/s3/keys', { owner: 'carl', name: 'scanner' }, token)
    await step.goTo(page, 'access/users')
    for (const verb of ['Disable', 'Delete']) {
      await step.choose(page, name, `${verb}…`)
      await page.locator('dialog li', { hasText: accessKey }).waitFor()
      if (verb === 'Delete') {
        await page.getByLabel('Keep these keys working').setChecked(keep)
        await page.getByLabel('To confirm').fill(name)
      }
      await step.press(page, verb)
      await page.waitForSelector('dialog', { state: 'detached' })
    }
    await page.getByRole('row', { name }).waitFor({ state: 'detached' })
    await soon(async () => (await api('GET', '/s3/keys')).items.some((key) => key.accessKey === accessKey), keep)
  }
  assert.deepEqual(faults, [])
})

test('two colleagues work in one folder, until its owner revokes the grant', { timeout: deadline }, async () => {
  const [fay, gus] = [await newColleague('fay'), await newColleague('gus')]
  await api('POST', '/collections', { name: 'plans', versions: true }, fay.token)
  await step.openCollection(fay.page, 'plans')
  await step.add(fay.page, 'budget.txt', 'First')
  await step.goTo(gus.page, 'files')
  await step.grant(fay.page, 'plans', 'gus', 'read')
  await step.press(fay.page, 'Done')
  await gus.page.getByText('Granted by fay').waitFor()
  await step.openCollection(gus.page, 'plans')
  await gus.page.getByText('lets you read this collection').waitFor()
  assert.equal(await gus.page.getByRole('button', { name: 'Add files' }).count(), 0)

  await step.grant(fay.page, 'plans', 'gus', 'write')
  assert.deepEqual(await findings(fay.page), [])
  await screenshots(fay.page, 'team-grants')
  await step.press(fay.page, 'Done')
  await step.add(gus.page, 'budget.txt', 'Second')
  await step.add(fay.page, 'notes.txt', 'Notes')
  await gus.page.getByRole('button', { name: 'Actions for notes.txt' }).waitFor()
  assert.deepEqual(step.filesInZip(await downloaded(gus.page, () => step.press(gus.page, 'Download'))), ['plans/budget.txt', 'plans/notes.txt'])
  for (const { page } of [fay, gus]) {
    await step.choose(page, 'budget.txt', 'Details')
    await page.locator('.details > header + .versions li', { hasText: 'by gus' }).waitFor()
  }
  await screenshots(gus.page, 'team-common-folder')
  await step.choose(gus.page, 'the collection plans', 'New S3 key…')
  await step.press(gus.page, 'Create')
  const key = Object.fromEntries((await gus.page.locator('.secret').innerText()).split('\n').map((line) => line.split(/=(.*)/, 2)))
  await step.press(gus.page, 'Done')
  assert.equal(s3(key, '/plans/budget.txt'), 'Second')
  assert.deepEqual([...(await findings(gus.page)), ...fay.faults, ...gus.faults], [])

  await step.choose(fay.page, 'the collection plans', 'Access for colleagues…')
  await step.press(fay.page, 'Revoke the access of gus')
  await gus.page.getByRole('heading', { name: 'plans', exact: true }).waitFor({ state: 'detached' })
  assert.throws(() => s3(key, '/plans/budget.txt'), /403/)
  for (const { context } of [fay, gus]) await context.close()
})

test('a backup offers no upload, and Restore downloads the version', { timeout: deadline }, async () => {
  const { page, faults } = operator
  const source = pathOf(node.folder, 'desk')
  mkdirSync(source)
  for (const text of ['Old', 'Newer']) {
    writeFileSync(pathOf(source, 'letter.txt'), text)
    asAdmin('backup', source)
    await soon(async () => (await api('GET', '/collections/desk')).lastCompleteRun?.bytes, text.length)
  }
  await step.openCollection(page, 'desk')
  await page.getByText('This is a backup of').waitFor()
  assert.equal(await page.getByRole('button', { name: /Add files|Add folder|New folder/ }).count(), 0)
  await step.choose(page, 'letter.txt', 'Details')
  assert.equal(readFileSync(await downloaded(page, () => step.press(page, 'Restore')), 'utf8'), 'Old')
  await screenshots(page, 'team-backup')
  assert.equal((await api('GET', '/collections/desk/entry?path=letter.txt')).size, 'Newer'.length)
  assert.deepEqual([...(await findings(page)), ...faults], [])
})

test("the operator sees who else has the operator's rights, keeps one token, and resets a password", { timeout: deadline }, async () => {
  const { page, faults } = operator
  const { token } = await api('POST', '/users', { name: 'hana', admin: true })
  for (const name of ['deploy', 'spare']) await api('POST', '/tokens', { name, admin: true }, token)
  await step.goTo(page, 'access/operators')
  await page.getByRole('row', { name: /^Token spare hana Never.*weir token rm spare/ }).waitFor()
  assert.deepEqual(await findings(page), [])
  await screenshots(page, 'team-operators')
  await step.goTo(page, 'access/users')
  await step.choose(page, 'hana', 'Delete…')
  await page.getByLabel('Keep: Token deploy').check()
  await page.getByLabel('To confirm').fill('hana')
  await screenshots(page, 'team-delete-admin')
  await step.press(page, 'Delete')
  await soon(async () => (await api('GET', '/tokens')).items.map(({ name }) => name).filter((name) => /deploy|spare/.test(name)), ['deploy'])

  await api('POST', '/users', { name: 'ivan' })
  await api('PATCH', '/users/ivan', { budget: '5USDFC/30d' })
  const warning = page.locator('tr.remark td', { hasText: 'weir user set ivan' })
  assert.ok((await warning.boundingBox()).width > 0.9 * (await page.locator('table.listing').boundingBox()).width)
  await screenshots(page, 'team-users')
  await step.choose(page, 'ivan', 'Reset password…')
  await step.enterPassword(page, 'battery staple')
  await step.press(page, 'Change')
  await page.getByText('The password was changed.').waitFor()
  assert.match((await api('POST', '/login', { name: 'ivan', password: 'battery staple' })).token, /^weir_/)
  assert.deepEqual(faults, [])
})

test('a key says when it ends: never after a sign-in link, and with a token that expires', { timeout: deadline }, async () => {
  assert.equal((await step.createS3Key(operator.page, 'lasting')).expiry, 'It does not expire.')
  const { token } = await api('POST', '/tokens', { name: 'dashboard-brief', admin: true, expires: '2h' })
  const { page, context, faults } = await open(browser, `${node.url}/`)
  await step.signInByLink(page, `${node.url}/#/signin?token=${token}`)
  assert.match((await step.createS3Key(page, 'brief')).expiry, /^It expires on .*\(in [12] h/)
  await page.locator('tr:has-text("brief") [data-label=Expires] time').waitFor()
  await step.press(page, 'New S3 key')
  await page.getByText('It cannot last beyond').waitFor()
  assert.doesNotMatch(await page.getByLabel('Expires after').getAttribute('placeholder'), /Never/)
  assert.match(await step.invite(page), /#\/join\?code=./)
  assert.deepEqual(faults, [])
  await context.close()
})
