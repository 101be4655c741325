// What an instance may use, beside what it uses: changed by an operator.
import { useState } from 'preact/hooks'
import { at, type Instance, type Quota } from '../../api/ffs'
import { send, wordsOf } from '../../api/http'
import { Used } from '../../drawings/used'
import { tenant } from '../../live/node'
import { useRecord, type Loaded } from '../../live/record'
import { Command } from '../../parts/text'
import { say } from '../../parts/toast'
import { link } from '../../routes'
import { exactFil, exactSize, parseBytes, parseFil, usdfc } from '../../words/amounts'
import { amount, atLimit, fullness, hasLimit, limitFlags, limitsOf, type Limit, type LimitKind } from '../../words/limits'
import { weir } from '../../words/shell'

const pace = 3000

/// With what it uses: it changes with what the instance keeps, its jobs, deals and messages.
export function useUse(of: Instance): Loaded<Instance> {
  const owner = `ffs/${of.id}`
  return useRecord<Instance>({
    path: at(of.id),
    params: { usage: 1 },
    pace,
    concerns: (c) => (c.table === 'ffs-cids' && c.key.startsWith(of.id)) || c.key === of.id || c.table === 'deals' || c.table === 'messages' || (c.table === 'contents' && c.record?.owner === owner),
  })
}

type Draft = Record<LimitKind, string>

const fields: { kind: LimitKind; label: string; help: string; wrong: string }[] = [
  { kind: 'bytes', label: 'Storage limit', help: 'Each stored or staged CID counts once, whether hot or cold. Uploads over the limit are rejected. Existing data is kept.', wrong: 'Enter a size such as 10 GiB or 500 MB, or 0 for no limit.' },
  { kind: 'jobs', label: 'Queued job limit', help: 'Pushes over the limit are rejected. Repairs and renewals are exempt.', wrong: 'Enter a whole number, or 0 for no limit.' },
  { kind: 'spend', label: 'Spending limit', help: 'The total of market deal payments and transfers since the instance was created.', wrong: 'Enter an amount such as 5 FIL or 20 nanoFIL, or 0 for no limit.' },
]

function draftOf(limits: Quota): Draft {
  const text = { bytes: exactSize(limits.bytes), jobs: String(limits.jobs), spend: exactFil(limits.spend) }
  return Object.fromEntries(fields.map(({ kind }) => [kind, hasLimit(limits, kind) ? text[kind] : ''])) as Draft
}

/// What stands in a field; null when it cannot be read. Nothing is no limit.
function read(kind: LimitKind, text: string): number | string | null {
  const words = text.trim() || '0'
  if (kind === 'bytes') return parseBytes(words)
  if (kind === 'spend') return parseFil(words)
  return /^\d+$/.test(words) ? Number(words) : null
}

function UseLine({ kind, limit, use }: { kind: LimitKind; limit?: Limit; use?: Quota }) {
  if (!use) return <p class="help">…</p>
  if (!limit) return <p class="help use">{amount(kind, use[kind])} {kind === 'jobs' ? 'queued' : 'used'} (no limit)</p>
  return <p class="help use"><Used limit={limit} /> {fullness(limit.part) === 'full' && <span class="wait">{atLimit[kind]}</span>}</p>
}

export function LimitsForm({ of }: { of: Instance }) {
  const [name, setName] = useState(of.name)
  const [draft, setDraft] = useState(() => draftOf(of.limits))
  const [error, setError] = useState('')
  const { usage: use, warm } = useUse(of).value ?? {}
  const now = Object.fromEntries(fields.map(({ kind }) => [kind, read(kind, draft[kind])])) as Record<LimitKind, number | string | null>
  const bad = fields.some(({ kind }) => now[kind] === null)
  const wished = (bad ? of.limits : now) as unknown as Quota
  const flags = limitFlags(wished, of.limits)
  const other = Object.keys(flags).length > 0
  const same = name === of.name && !other
  const submit = async (e: Event) => {
    e.preventDefault()
    if (bad || same || !name.trim()) return
    try {
      await send('PATCH', at(of.id), { ...(name !== of.name ? { name } : {}), ...(other ? { limits: wished } : {}) })
      say('The instance was updated.')
      setError('')
    } catch (problem) {
      setError(wordsOf(problem))
    }
  }
  const used = use ? limitsOf(of.limits, use) : []
  // A tenant sees them; they are the operator's to change.
  const theirs = !!tenant.value
  return (
    <section aria-label="Name and limits">
      <h2>Name and limits</h2>
      <form class="config limits" onSubmit={submit} noValidate>
        <div class="field">
          <label for="instance-name">Name</label>
          <input id="instance-name" type="text" disabled={theirs} value={name} maxLength={100} onInput={(e) => setName(e.currentTarget.value)} />
        </div>
        {fields.map(({ kind, label, help, wrong }) => (
          <div key={kind} class={`field ${now[kind] === null ? 'wrong' : ''}`}>
            <label for={`instance-${kind}`}>{label}</label>
            <input id={`instance-${kind}`} type="text" disabled={theirs} inputMode={kind === 'jobs' ? 'numeric' : undefined} placeholder="No limit" autocomplete="off" spellcheck={false} value={draft[kind]} aria-invalid={now[kind] === null} aria-describedby={`instance-${kind}-help`} onInput={(e) => setDraft({ ...draft, [kind]: e.currentTarget.value })} />
            <UseLine kind={kind} limit={used.find((l) => l.kind === kind)} use={use} />
            <p class="help" id={`instance-${kind}-help`}>{help}</p>
            {now[kind] === null && <p class="no" role="alert">{wrong}</p>}
          </div>
        ))}
        {warm && (
          <div class="field">
            <p class="help use">Warm storage: {usdfc(warm.used)} a month {warm.limit ? `of a budget of ${usdfc(warm.limit)}` : '(no budget)'}</p>
            {!theirs && <Command line={weir('warm budget', ['AMOUNT'], { owner: `ffs/${of.id}` })} />}
          </div>
        )}
        {error && <p class="problem" role="alert">{error}</p>}
        {!theirs && (
          <footer class="row">
            <button type="submit" class="primary" disabled={same || bad || !name.trim()}>Save</button>
            {other && <Command line={weir('ffs limit', [of.id], flags)} />}
          </footer>
        )}
      </form>
    </section>
  )
}

function Near({ of }: { of: Instance }) {
  const use = useUse(of).value?.usage
  const [near] = use ? limitsOf(of.limits, use).filter((l) => fullness(l.part)) : []
  if (!near) return null
  const full = fullness(near.part) === 'full'
  return (
    <a class="plain near" href={link('ffs', of.id, 'settings')} title={full ? atLimit[near.kind] : 'View limits in Settings'}>
      <Used limit={near} named /> <span class="wait">{full ? 'Limit reached' : 'Near limit'}</span>
    </a>
  )
}

/// Beside the way to its pages, where nothing moves when it comes: the limit that is near, or reached.
export function NearLimit({ of }: { of: Instance }) {
  return limitsOf(of.limits, of.limits).length > 0 ? <Near of={of} /> : null
}
