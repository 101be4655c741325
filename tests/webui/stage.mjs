// What tests of pages over the mock of the API stand on: one browser, a page
// for each test, and short words for what somebody in front of it does.
import assert from 'node:assert/strict'
import { after, afterEach, before } from 'node:test'
import { findings } from './axe.mjs'
import { Mock } from './mock/server.mjs'
import { built, launch, open } from './harness.mjs'
import { patience, settled, soon } from './soon.mjs'

export { soon } from './soon.mjs'
export let browser
export let mock
export let page
export let context
let faults

let hooksRegistered = false

/// Once in each file of tests.
export function onStage() {
  if (hooksRegistered) return
  hooksRegistered = true
  before(async () => (browser = await launch()))
  after(() => browser.close())
  afterEach(async () => {
    assert.deepEqual(faults, [], 'script errors and refusals of the policy')
    await context.close()
    await mock.stop()
  })
}

/// `token`: the node wants one, so nothing is live yet.
export async function show(world, hash, { token, ...options } = {}) {
  mock = await new Mock(world, { dist: await built(), token }).start()
  ;({ page, context, faults } = await open(browser, `${mock.url}/#${hash}`, options))
  if (!token) await page.waitForSelector('.state.live')
  return world
}

/// Faults that a test brings about on purpose.
export function forgive(part) {
  faults.splice(0, faults.length, ...faults.filter((f) => !f.includes(part)))
}

export const text = (selector) => page.locator(selector).innerText()
/// What is not on the page yet has no text: that is waited for, too.
export async function until(fn, arg, on = page) {
  const late = Date.now() + patience
  for (;;)
    try {
      return await on.waitForFunction(fn, arg)
    } catch (e) {
      if (!/Cannot read properties of (null|undefined)/.test(e.message) || Date.now() > late) throw e
    }
}
export const goTo = (hash) => page.goto(`${mock.url}/#${hash}`)
export const says = (selector, words) => until(([s, w]) => document.querySelector(s)?.textContent.includes(w), [selector, words])
/// What is read there comes to match: parts of a page arrive one after the other.
export async function reads(selector, pattern) {
  assert.match(await settled(() => text(selector), (t) => pattern.test(t)), pattern)
}
export const field = (path) => page.locator(`[data-field="${path}"]`)
export const press = (name) => page.getByRole('button', { name, exact: true }).click()
export async function choose(opener, choice) {
  await page.getByRole('button', { name: opener }).click()
  await page.getByRole('menuitem', { name: choice }).click()
}

export async function enterToken(token) {
  if (await page.locator('.login').getByLabel('Password').or(page.locator('input[name=token]')).getAttribute('name') === 'password') await press('Use a token instead')
  await page.locator('input[name=token]').fill(token)
}

/// So many watches are open at the node.
export const watchers = (world, n) => soon(() => world.ffs.watchers.size, n)

/// Nothing is wider than the screen, every control has a name, and axe-core finds nothing.
export async function tidy(pages) {
  const found = []
  for (const p of pages) {
    await goTo(p)
    await page.waitForSelector('main h1')
    await until(() => !document.querySelector('.waiting'))
    const over = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)
    assert.ok(over <= 0, `${p} is ${over} px too wide`)
    const unnamed = await page.evaluate(() =>
      [...document.querySelectorAll('button, a[href], input, select, svg[role=img], [role=grid]')]
        .filter((e) => !(e.getAttribute('aria-label') || e.textContent.trim() || e.labels?.length || e.title))
        .map((e) => e.outerHTML.slice(0, 120)),
    )
    assert.deepEqual(unnamed, [], p)
    found.push(...(await findings(page)).map((line) => `${p}: ${line}`))
  }
  assert.deepEqual(found, [])
}
