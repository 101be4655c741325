// A webhook, new or changed: where to, and of what it is told. What the node
// refuses is said at the field that it is about.
import { useState } from 'preact/hooks'
import { at, type Instance, type Webhook } from '../../api/ffs'
import { send, wordsOf } from '../../api/http'
import { ask, closeDialog, Dialog } from '../../parts/dialog'
import { SecretShown } from '../../parts/secret'
import { useSubmit } from '../../parts/submit'
import { Command } from '../../parts/text'
import { say } from '../../parts/toast'
import { weir } from '../../words/shell'
import { hookGroups, namesIn } from '../../words/webhooks'

type Choice = 'alerts' | 'all' | 'some'

function choiceOf(h: Webhook | undefined): Choice {
  if (!h || (h.events.length === 1 && h.events[0] === 'alerts')) return 'alerts'
  return h.events.length === 0 ? 'all' : 'some'
}

const choices: [Choice, string, string][] = [
  ['alerts', 'Alerts', 'Low balance, failed or slashed deal, lost copy, failed or stalled job'],
  ['all', 'All events', 'Every event of this instance'],
  ['some', 'Selected events', 'Only the events that you list'],
]

function Events({ choice, text, set, problem }: { choice: Choice; text: string; set: (choice: Choice, text: string) => void; problem: string }) {
  return (
    <fieldset class="plain">
      <legend>Events</legend>
      {choices.map(([value, name, what]) => (
        <label key={value} class="check">
          <input type="radio" name="events" checked={choice === value} onChange={() => set(value, text)} /> <b>{name}</b> <span class="quiet">{what}</span>
        </label>
      ))}
      {choice === 'some' && (
        <label>
          <span class="hidden">Event names</span>
          <input type="text" value={text} placeholder="job.done, deal" spellcheck={false} autocomplete="off" aria-invalid={!!problem} onInput={(e) => set(choice, e.currentTarget.value)} />
          <span class="quiet">Enter event names such as job.done, or these categories: {hookGroups.join(', ')}.</span>
        </label>
      )}
      {problem && <span class="no" role="alert">{problem}</span>}
    </fieldset>
  )
}

interface Problems { url?: string; events?: string; rest?: string }

/// The node's words begin with what they are about.
function placed(problem: unknown): Problems {
  const words = wordsOf(problem)
  return /^[^.]*\burl\b/i.test(words) ? { url: words } : /event/.test(words) ? { events: words } : { rest: words }
}

function commandOf(of: Instance, known: Webhook | undefined, url: string, events: string[]): string {
  const [to, more] = [url || 'URL', { event: events, instance: of.id }]
  return known ? weir('ffs webhook set', [known.id], { url: to, ...more }) : weir('ffs webhook add', [to], more)
}

export function WebhookDialog({ of, known }: { of: Instance; known?: Webhook }) {
  const [url, setUrl] = useState(known?.url ?? '')
  const [choice, setChoice] = useState(choiceOf(known))
  const [text, setText] = useState(choiceOf(known) === 'some' ? known!.events.join(', ') : '')
  const [problems, setProblems] = useState<Problems>({})
  const events = choice === 'all' ? [] : choice === 'alerts' ? ['alerts'] : namesIn(text)
  const unsaid = choice === 'some' && events.length === 0
  const { busy, submit } = useSubmit(async () => {
    try {
      const body = { url: url.trim(), events }
      if (known) {
        await send('PATCH', at(of.id, 'webhooks', known.id), body)
        closeDialog()
        return say('The webhook was updated.')
      }
      const made = await send<Webhook>('POST', at(of.id, 'webhooks'), body)
      ask(<SigningSecret made={made} />)
    } catch (problem) {
      setProblems(placed(problem))
    }
  })
  return (
    <Dialog title={known ? 'Edit webhook' : `New webhook for ${of.name}`}>
      <form onSubmit={submit} noValidate>
        <label>
          URL
          <input type="url" required value={url} maxLength={2000} placeholder="https://example.org/hook" spellcheck={false} aria-invalid={!!problems.url} onInput={(e) => (setUrl(e.currentTarget.value), setProblems({}))} />
          {problems.url && <span class="no" role="alert">{problems.url}</span>}
        </label>
        <Events choice={choice} text={text} problem={problems.events ?? ''} set={(c, t) => (setChoice(c), setText(t), setProblems({}))} />
        {problems.rest && <p class="problem" role="alert">{problems.rest}</p>}
        <footer>
          <Command line={commandOf(of, known, url.trim(), events)} />
          <button type="submit" class="primary" disabled={busy || !url.trim() || unsaid}>{known ? 'Save' : 'Create'}</button>
        </footer>
      </form>
    </Dialog>
  )
}

function SigningSecret({ made }: { made: Webhook }) {
  return (
    <SecretShown title="Webhook created" what="signing secret" text={made.signingSecret ?? ''} why="The receiver needs it to verify deliveries.">
      <p class="quiet">Deliveries follow the Standard Webhooks specification and carry the headers webhook-id, webhook-timestamp and webhook-signature. Use webhook-id to detect duplicates.</p>
    </SecretShown>
  )
}
