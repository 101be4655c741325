// Is my data safe? The verdict, the conditions, the collections and the bill, as in `weir status`. They fit one screen.
import { at } from '../../api/http'
import { Safety } from '../../drawings/safety'
import { status } from '../../live/feed'
import { node, tenant } from '../../live/node'
import { session } from '../../live/session'
import { nextStep } from '../../live/status'
import { summary, summaryError } from '../../live/summary'
import { Command } from '../../parts/text'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { defaultCollection } from '../../upload/entries'
import { FirstStaged } from '../staged'
import { Collections } from './collections'
import { NeedsAttention } from './conditions'
import { Headline } from './headline'
import { Prose } from './prose'
import { Recovery } from './recovery'
import { Terms } from './terms'
import { Vaults } from './vaults'

function NextStep() {
  const step = nextStep.value
  if (!step) return null
  return (
    <section aria-label="Next step" class="setup-step">
      <h2>Next step</h2>
      <p><Prose text={step.text} /></p>
      <p><Command line={step.command} /></p>
    </section>
  )
}

function Introduction() {
  if (tenant.value) return <FirstStaged />
  return (
    <Empty title="Drop files or folders anywhere on this page." command="weir sync DIR NAME">
      A folder becomes a collection, and files go into the collection <b>{defaultCollection}</b>. They are safe when
      {node.value?.needsVault ? ' a vault has them.' : ' all their copies are active with different storage providers.'}
    </Empty>
  )
}

export function OverviewPage() {
  const s = summary.value
  if (!s) return summaryError.value ? <Trouble error={summaryError.value} command="weir status" /> : <Waiting />
  // A broken stream has its own banner, and greys the page.
  const error = status.value.state === 'broken' ? null : summaryError.value
  return (
    <div class="overview">
      <Headline s={s} isStale={!!error} />
      {error && <Trouble error={error} command="weir status" />}
      <NeedsAttention s={s} isStale={!!error} />
      <NextStep />
      {s.contents.count > 0 ? <Safety summary={s} /> : <Introduction />}
      {at.value === null && (
        <div class="holdings">
          {!tenant.value && <Collections s={s} />}
          <div class="stack">
            <Terms s={s} />
            <Recovery />
            {session.value?.admin && <Vaults />}
          </div>
        </div>
      )}
    </div>
  )
}
