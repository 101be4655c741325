// Is my data safe? The verdict, the conditions and the collections come first, as in `weir status`. The pipeline follows.
import { at } from '../../api/http'
import type { Summary } from '../../api/types'
import { Course } from '../../drawings/course'
import { FlowSection } from '../../drawings/flowplot'
import { Lesson } from '../../drawings/lesson'
import { Safety } from '../../drawings/safety'
import { status } from '../../live/feed'
import { hasChain, tenant } from '../../live/node'
import { session } from '../../live/session'
import { nextStep } from '../../live/status'
import { summary, summaryError } from '../../live/summary'
import { Command } from '../../parts/text'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { LookAt } from '../ffs/lookat'
import { FirstStaged } from '../staged'
import { WarmFunds } from '../warmfunds'
import { Collections, SafeRuns } from './collections'
import { NeedsAttention, Notices } from './conditions'
import { Headline } from './headline'
import { Buckets, LastEvents } from './pipeline'
import { Prose } from './prose'
import { Recovery } from './recovery'
import { Sending } from './sending'
import { Terms } from './terms'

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
    <div>
      <Empty title="Drop files or folders anywhere on this page." command="weir add PATH…">
        A folder becomes a collection. Each file becomes a content and moves through the stages below. It is fully replicated when all its copies (six by
        default) are active with different storage providers.
      </Empty>
      <Lesson />
    </div>
  )
}

/** A past revision has only the summary, the buckets and the events. */
function Pipeline({ s }: { s: Summary }) {
  const isPresent = at.value === null
  return (
    <>
      <section aria-label="Pipeline">
        <h2>Pipeline</h2>
        <Course summary={s} />
      </section>
      <div class="halves">
        <div>
          <Buckets />
          {isPresent && <FlowSection title="Data flow" mode="total" />}
        </div>
        <div>
          <Notices />
          {isPresent && session.value?.admin && hasChain.value && <WarmFunds />}
          {isPresent && <LookAt all />}
        </div>
        <div>
          <LastEvents />
        </div>
      </div>
    </>
  )
}

export function OverviewPage() {
  const s = summary.value
  if (!s) return summaryError.value ? <Trouble error={summaryError.value} command="weir status" /> : <Waiting />
  const hasData = s.contents.count > 0
  const isPresent = at.value === null
  // A broken stream has its own banner, and greys the page.
  const error = status.value.state === 'broken' ? null : summaryError.value
  return (
    <div class="overview">
      <Headline s={s} isStale={!!error} />
      {error ? <Trouble error={error} command="weir status" /> : <SafeRuns />}
      <NeedsAttention s={s} isStale={!!error} />
      <NextStep />
      {hasData ? <Safety summary={s} /> : <Introduction />}
      {isPresent && (
        <div class="holdings">
          {!tenant.value && <Collections s={s} />}
          <div class="stack">
            <Sending />
            <Terms s={s} />
            <Recovery />
          </div>
        </div>
      )}
      {hasData ? <Pipeline s={s} /> : (
        <>
          <Notices />
          {isPresent && <LookAt all />}
          <LastEvents />
        </>
      )}
    </div>
  )
}
