// The node's conditions with their remedies, and the operator's mutes.
import { at, send } from '../../api/http'
import type { Summary } from '../../api/types'
import { conditions, needsAttention, notices, type Condition } from '../../live/conditions'
import { hasChain } from '../../live/node'
import { recoveryChecks } from '../../live/recovery'
import { session } from '../../live/session'
import { nextStep } from '../../live/status'
import { loadSummary } from '../../live/summary'
import { report } from '../../parts/formdialog'
import { Menu } from '../../parts/menu'
import { When } from '../../parts/text'
import { count } from '../../words/amounts'
import { capitalized } from '../../words/names'
import { Staged } from '../staged'
import { Cause } from './cause'
import { useFolded } from './folded'
import { Message, Prose } from './prose'

const maxConditions = 3
const maxCauses = 3
const lossCodes = ['data-lost', 'replicas-lost']
const day = 86_400
const muteChoices: [name: string, seconds?: number][] = [['Until it affects more'], ['For a day', day], ['For a week', 7 * day], ['For 30 days', 30 * day]]

/** The code is the title, so that the page, `weir status` and the alerts use the same words. */
const titleOf = (c: Condition) => capitalized(c.code.replace(/-/g, ' '))

/** The condition moves and its button is replaced, so the keyboard's focus goes to the section. */
async function changeMute(verb: 'mute' | 'unmute', c: Condition, seconds?: number): Promise<void> {
  await send('POST', `/conditions/${verb}`, { condition: c.id, for: seconds })
  document.querySelector<HTMLElement>('.needs')?.focus({ preventScroll: true })
  await loadSummary()
}

function MuteButton({ c }: { c: Condition }) {
  if (!session.value?.admin || at.value !== null) return null
  const unmute = () => report(changeMute('unmute', c), 'The condition is no longer muted.')
  if (c.muted) return <button type="button" aria-label={`Unmute: ${titleOf(c)}`} onClick={unmute}>Unmute</button>
  const mute = (seconds?: number) => report(changeMute('mute', c, seconds), 'The condition is muted. It sends no alerts and does not stop the heartbeat.')
  const choices = () => muteChoices.map(([name, seconds]) => ({ name, run: () => mute(seconds) }))
  return c.severity === 'notice' ? null : <Menu label={`Mute: ${titleOf(c)}`} text="Mute…" choices={choices} />
}

function AcknowledgeButton({ c }: { c: Condition }) {
  if (c.code !== 'backup-covers-less' || at.value !== null) return null
  const { subject, name } = c.causes[0]!
  const acknowledge = async () => {
    await send('POST', `/collections/${encodeURIComponent(subject)}/acknowledge`, {})
    await loadSummary()
  }
  const choices = () => [{
    name: 'Let the earlier files expire',
    run: () => report(acknowledge(), `The warning has ended. The earlier files of ${name} now expire by its rule.`),
  }]
  return <Menu label={`Acknowledge: ${name}`} text="Acknowledge…" choices={choices} />
}

function ConditionItem({ c }: { c: Condition }) {
  const [causes, moreCauses] = useFolded(c.causes, maxCauses, 'causes')
  const [effects, moreEffects] = useFolded(c.effects, maxCauses, 'effects')
  return (
    <li class={`${c.muted ? 'muted' : c.severity} ${lossCodes.includes(c.code) ? 'is-loss' : ''}`} data-condition={c.id}>
      <div class="head">
        <p>
          <b title={c.id}>{c.severity !== 'notice' && `${capitalized(c.severity)}: `}{titleOf(c)}</b>{' '}
          {c.since > 0 && <span class="quiet">since <When ms={c.since} /></span>}
        </p>
        <AcknowledgeButton c={c} />
        <MuteButton c={c} />
      </div>
      {c.muted && <p>{c.mutedUntil > 0 ? <>Muted until <When ms={c.mutedUntil} />.</> : 'Muted until it affects more.'}</p>}
      {causes.map((cause) => <Cause key={cause.kind + cause.subject + cause.problem.message} cause={cause} />)}
      {moreCauses}
      {[...new Set(causes.map((cause) => cause.remedy))].map((remedy) => (
        <p key={remedy} class="remedy">{c.severity !== 'notice' && <b>Fix: </b>}<Prose text={remedy} /></p>
      ))}
      {c.effects.length > 0 && (
        <ul class="effects quiet" aria-label="Effects">
          {effects.map((effect) => <li key={effect.id}><b title={effect.id}>{titleOf(effect)}:</b> <Message text={effect.problem.message} /></li>)}
        </ul>
      )}
      {moreEffects}
    </li>
  )
}

const otherTitles = (hidden: Condition[]) => `Also: ${[...new Set(hidden.map((c) => titleOf(c) + (c.muted ? ' (muted)' : '')))].join(', ')}`

/** Long texts scroll inside the list, so it takes the keyboard's focus. */
function ConditionList({ items }: { items: Condition[] }) {
  const [listed, more] = useFolded(items, maxConditions, 'conditions', otherTitles)
  if (items.length === 0) return null
  return <><ul class="conditions" tabIndex={0}>{listed.map((c) => <ConditionItem key={c.id} c={c} />)}</ul>{more}</>
}

/** Whether a banner or another section asks for something, which "Nothing needs your attention" would contradict. */
function isSetupOpen(): boolean {
  return !hasChain.value || !!nextStep.value || recoveryChecks.value.some((check) => check.status === 'warning')
}

export function NeedsAttention({ s, isStale }: { s: Summary; isStale: boolean }) {
  const urgent = conditions.value.filter(needsAttention)
  const muted = conditions.value.filter((c) => c.muted)
  const isCalm = urgent.length + muted.length === 0 && s.contents.count > 0 && !isStale && !isSetupOpen()
  return (
    <section aria-label="Needs attention" class="needs" tabIndex={-1}>
      <ConditionList items={[...urgent, ...muted]} />
      {s.needs > s.attention.length && <p class="quiet">Only {count(s.attention.length)} of {count(s.needs)} causes are listed.</p>}
      <Staged summary={s} none={isCalm ? <p class="quiet">Nothing needs your attention.</p> : null} />
    </section>
  )
}

/** What the node is working on by itself. */
export function Notices() {
  if (notices.value.length === 0) return null
  return (
    <section aria-label="Notices">
      <h2>Notices</h2>
      <ConditionList items={notices.value} />
    </section>
  )
}
