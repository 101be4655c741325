// Webhooks of an instance: how each stands, told by the event stream; tried at
// the press of a button.
import { useState } from 'preact/hooks'
import { at, type Instance, type Webhook } from '../../api/ffs'
import { send, wordsOf } from '../../api/http'
import { revision } from '../../live/feed'
import { useList } from '../../live/list'
import { Answer } from '../../parts/answer'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Menu, type Choice } from '../../parts/menu'
import { Command, When } from '../../parts/text'
import { copy } from '../../parts/toast'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { count, plural } from '../../words/amounts'
import { shortId } from '../../words/names'
import { weir } from '../../words/shell'
import { now } from '../../words/time'
import { hookState, nextWords, toldOf, upToWords } from '../../words/webhooks'
import { WebhookDialog } from './webhookform'

function askRemove(of: Instance, h: Webhook): void {
  ask(
    <Confirm
      title="Remove this webhook?"
      lost={[`${h.url} receives no more events.`, ...(h.failures > 0 ? ['Pending deliveries are discarded.'] : []), 'The signing secret. A new webhook gets a different one.']}
      kept={['The events themselves, which remain on the Events page.']}
      verb="Remove"
      command={weir('ffs webhook rm', [h.id], { instance: of.id })}
      run={() => send('DELETE', at(of.id, 'webhooks', h.id))}
      done="The webhook was removed."
    />,
  )
}

function choices(of: Instance, h: Webhook): Choice[] {
  return [
    { name: 'Edit…', run: () => ask(<WebhookDialog of={of} known={h} />) },
    { name: 'Copy URL', run: () => void copy(h.url) },
    { name: 'Copy ID', run: () => void copy(h.id) },
    { name: 'Remove…', run: () => askRemove(of, h), loss: true },
  ]
}

function Standing({ h }: { h: Webhook }) {
  const state = hookState(h)
  if (state === 'failing')
    return (
      <>
        <p class="wait">
          <b>Failing</b> · Consecutive failures: {count(h.failures)} · Next attempt: <b>{nextWords(h, now.value)}</b>
          <span class="line">First failure: <When ms={h.failingSince || h.lastTry} /></span>
        </p>
        <p>
          {h.err.message} <span class="quiet">{h.err.value && h.err.value !== h.url && `Value: ${h.err.value}. `}{h.err.limit && `Limit: ${h.err.limit}. `}</span>
        </p>
        <p class="quiet">
          {upToWords(h)} Later events are queued in order.{h.lastSuccess > 0 && <span class="line">Last delivery: <When ms={h.lastSuccess} /></span>}
        </p>
      </>
    )
  if (state === 'new') return <p class="quiet">{upToWords(h)}</p>
  return (
    <>
      <p>
        <span class="good">Healthy</span> · Last delivery: <When ms={h.lastSuccess} /> <span class="quiet line">{upToWords(h)}</span>
      </p>
      {h.err.code !== 'none' && <p class="wait">{h.err.message}</p>}
    </>
  )
}

interface Tested { delivered: boolean; err: { code: string; message: string } }

/// What came of the last test, here and now; the node keeps nothing of it.
function Test({ of, h }: { of: Instance; h: Webhook }) {
  const [busy, setBusy] = useState(false)
  const [said, setSaid] = useState<{ good: boolean; words: string; time: number } | null>(null)
  const test = async () => {
    setBusy(true)
    setSaid(null)
    const done = (good: boolean, words: string) => setSaid({ good, words, time: Date.now() })
    await send<Tested>('POST', at(of.id, 'webhooks', h.id, 'test')).then(
      (t) => done(t.delivered, t.delivered ? 'The receiver accepted the test event.' : t.err.message),
      (e) => done(false, wordsOf(e)),
    )
    setBusy(false)
  }
  return (
    <>
      <div class="acts row">
        <button type="button" disabled={busy} onClick={() => void test()} aria-label={`Test ${h.url}`}>{busy ? 'Sending…' : 'Test'}</button>
        <Menu label={`Actions for ${h.url}`} choices={() => choices(of, h)} />
      </div>
      <p class={`tested ${said ? (said.good ? 'good' : 'wait') : ''}`} role="status">
        {said && <><b>{said.good ? 'Test succeeded.' : 'Test failed.'}</b> {said.words} <When ms={said.time} /></>}
      </p>
    </>
  )
}

function Hook({ of, h }: { of: Instance; h: Webhook }) {
  return (
    <li class={hookState(h)}>
      <p class="to"><b>{h.url}</b> <code class="quiet" title={h.id}>{shortId(h.id)}</code></p>
      <p class="quiet">Events: {toldOf(h.events)} · Created: <When ms={h.created} /></p>
      <Standing h={h} />
      <Test of={of} h={h} />
    </li>
  )
}

export function WebhooksTab({ of }: { of: Instance }) {
  const list = useList<Webhook>({
    path: at(of.id, 'webhooks'),
    table: 'ffs-webhooks',
    key: (h) => `${h.instance}/${h.id}`,
    match: (h) => h.instance === of.id,
    compare: (a, b) => a.created - b.created,
  })
  if (list.error) return <Trouble error={list.error} command={weir('ffs webhook ls', [], { instance: of.id })} retry={() => void list.load()} />
  if (!list.complete) return <Waiting />
  const hooks = list.order.map((k) => list.items.get(k)!)
  const failing = hooks.filter((h) => h.failures > 0).length
  return (
    <>
      <Answer
        big={failing ? count(failing) : count(hooks.length)}
        sentence={failing ? `of ${plural(hooks.length, 'webhook')} failing` : hooks.length === 1 ? 'webhook' : 'webhooks'}
        more={hooks.length > 0 && `Events are delivered in order and at least once. The latest revision is r${count(revision.value)}.`}
      >
        <button type="button" class="primary" onClick={() => ask(<WebhookDialog of={of} />)}>New webhook</button>
      </Answer>
      {hooks.length === 0 ? (
        <Empty title="No webhooks yet." command={weir('ffs webhook add', ['https://example.org/hook'], { event: 'alerts', instance: of.id })}>
          A webhook sends the events of this instance to a URL as signed POST requests. If the receiver is down, deliveries resume when it is back.
        </Empty>
      ) : (
        <>
          <ul class="hooks" aria-label="Webhooks">{hooks.map((h) => <Hook key={h.id} of={of} h={h} />)}</ul>
          <p><Command line={weir('ffs webhook ls', [], { instance: of.id })} /></p>
        </>
      )}
    </>
  )
}
