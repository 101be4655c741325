// Accessibility checks with axe-core.
import axe from 'axe-core'

/** Returns one line for each finding on the page as it is now: WCAG 2.2 A and AA, and axe's best practices. */
export async function findings(page) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source)
  const { violations } = await page.evaluate(() => window.axe.run({
    runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
    rules: { 'label-content-name-mismatch': { enabled: true } },
    resultTypes: ['violations'],
    preload: false, // it would fetch the style sheets and the media again
  }))
  return violations.map(({ id, nodes }) => `${id} (${nodes.length}): ${nodes[0].html.slice(0, 160)} ${nodes[0].any[0]?.message ?? ''}`)
}
