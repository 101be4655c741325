// What the seed words would bring back if the node were lost now. Only the operator sees it.
import type { CatalogStatus } from '../api/generated'
import { recoveryChecks, recoveryError } from '../live/recovery'
import { Said } from '../parts/text'
import { Trouble } from '../parts/trouble'

export function CheckText({ check }: { check: CatalogStatus['checks'][number] }) {
  return <>{`${check.detail} ${check.fix}`.trim().split('`').map((part, i) => (i % 2 ? <code key={i}>{part}</code> : <Said key={i} text={part} />))}</>
}

/** Warnings are listed under "Needs attention" instead. */
export function Recoverable() {
  const catalog = recoveryChecks.value.find((c) => c.name === 'catalog' && c.status !== 'warning')
  if (!catalog && !recoveryError.value) return null
  return (
    <section aria-label="Recovery">
      <h2>Recovery</h2>
      {recoveryError.value && <Trouble error={recoveryError.value} command="weir status" />}
      {catalog && <p class={catalog.status === 'ok' ? 'quiet' : ''}><CheckText check={catalog} /></p>}
    </section>
  )
}
