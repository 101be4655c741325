// What the seed words would bring back if the node were lost now. Only the operator sees it.
import type { CatalogStatus } from '../api/generated'
import { useRecord } from '../live/record'
import { Said } from '../parts/text'
import { Trouble } from '../parts/trouble'

/// The node reads every piece record for an answer.
const pace = 5000

export function Recoverable() {
  const loaded = useRecord<CatalogStatus>({ path: '/catalog', concerns: () => true, pace })
  const shown = loaded.value?.checks.filter((c) => c.name === 'catalog' || c.status === 'warning') ?? []
  return (
    <section aria-label="Recovery">
      <h2>Recovery</h2>
      {loaded.error && <Trouble error={loaded.error} command="weir status" />}
      {shown.map((c) => (
        <p key={c.name} class={c.status === 'ok' ? 'quiet' : ''}>
          {`${c.detail} ${c.fix}`.trim().split('`').map((part, i) => (i % 2 ? <code key={i}>{part}</code> : <Said key={i} text={part} />))}
        </p>
      ))}
    </section>
  )
}
