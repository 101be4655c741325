// The browser's part of tests/interop/team_cluster_test.py. Arguments: a scene, the link of `weir dashboard`, Ann's password, and the scene's own.
// Prints the scene's result as JSON.
import assert from 'node:assert/strict'
import * as step from './colleague.mjs'
import { launch, open, shotPath } from './harness.mjs'

const [scene, signInLink, password, ...more] = process.argv.slice(2)

const scenes = {
  async join(operator, ann, report) {
    await step.join(ann, await step.invite(operator, '1GiB'), 'ann', password)
    await step.upload(ann, 'report.txt', report)
    const { link } = await step.share(ann, 'report.txt')
    const key = await step.createS3Key(ann, 'scanner')
    assert.equal(key.expiry, 'It does not expire.')
    return { link, key: key.env }
  },

  async stopped(operator, ann) {
    await step.signIn(ann, 'ann', password)
    for (const page of [operator, ann]) await page.locator('.needs [data-condition^="source-stopped"]', { hasText: 'laptop' }).waitFor()
    return {}
  },
}

const browser = await launch('--ignore-certificate-errors') // the other clients verify the certificate
try {
  const { origin } = new URL(signInLink)
  const visitors = { operator: await open(browser, origin), ann: await open(browser, origin) }
  try {
    await step.signInByLink(visitors.operator.page, signInLink)
    console.log(JSON.stringify(await scenes[scene](visitors.operator.page, visitors.ann.page, ...more)))
  } finally {
    for (const [name, { page }] of Object.entries(visitors)) await page.screenshot({ path: shotPath(`team-${scene}-${name}`) })
  }
  assert.deepEqual(Object.values(visitors).flatMap(({ faults }) => faults), [])
} finally {
  await browser.close()
}
