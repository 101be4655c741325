// The stream, live, with its revision: pause, filter, jump; and from any line
// the way into the past, where all pages show that moment.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { at } from '../api/http'
import type { Transaction, WeirEvent } from '../api/types'
import { eventsOf, followEvents, keep, loadOlder, log, logError, oldest, upToThen } from '../live/events'
import { generation, revision } from '../live/feed'
import { Answer } from '../parts/answer'
import { EventWords } from '../parts/eventline'
import { park } from '../parts/roving'
import { Filter, Search } from '../parts/search'
import { When } from '../parts/text'
import { say } from '../parts/toast'
import { Empty, Trouble, Waiting } from '../parts/trouble'
import { route } from '../routes'
import { count } from '../words/amounts'
import { capitalized } from '../words/names'
import { alertKinds } from '../words/alerts'

const things = ['alerts', 'content', 'bucket', 'piece', 'deal', 'provider', 'wallet', 'message', 'chain', 'retrieval', 'instance', 'config', 'job', 'token', 'webhook', 'store', 'node']
const stepSize = 200
const firstRoom = 100

type Filtered = (items: Transaction[]) => Transaction[]

/// Of the same transaction always the same, so that its line is not drawn again with each that comes.
function filterOf(thing: string, words: string): Filtered {
  if (!thing && !words) return (items) => items
  const word = words.toLowerCase()
  const known = new WeakMap<Transaction, Transaction>()
  const matches = (e: WeirEvent) =>
    (!thing || (thing === 'alerts' ? alertKinds.includes(e.kind) : e.kind.startsWith(thing + '.'))) && (!word || `${e.kind} ${e.subject} ${Object.values(e.fields ?? {}).join(' ')}`.toLowerCase().includes(word))
  const one = (t: Transaction) => {
    const found = known.get(t) ?? { ...t, events: t.events.filter(matches) }
    known.set(t, found)
    return found
  }
  return (items) => items.map(one).filter((t) => t.events.length > 0)
}

function travel(to: number): void {
  if (!Number.isInteger(to) || to < 1) return say('The revision must be a positive whole number.', true)
  if (to > revision.peek()) return say(`The latest revision is ${count(revision.peek())}.`, true)
  if (to < oldest.peek()) return say(`The journal starts at revision ${count(oldest.peek())}. Earlier revisions have been compacted.`, true)
  at.value = to
}

function Line({ t, active }: { t: Transaction; active: boolean }) {
  const line = useRef<HTMLLIElement>(null)
  useLayoutEffect(() => park([line.current!], active ? line.current : null))
  return (
    <li ref={line} class={at.value === t.revision ? 'chosen' : ''} tabIndex={active ? 0 : -1} data-revision={t.revision}>
      <button type="button" class="text revision" title="View the dashboard as of this revision" onClick={() => travel(t.revision)}>
        r{count(t.revision)}
      </button>
      <When ms={t.time} seconds />
      <span class="lines">
        {t.events.map((event, i) => <EventWords key={i} event={event} />)}
      </span>
    </li>
  )
}

function moveFocus(e: KeyboardEvent): void {
  const line = (e.target as HTMLElement).closest('li')
  const step = e.key === 'ArrowDown' ? 'nextElementSibling' : e.key === 'ArrowUp' ? 'previousElementSibling' : null
  if (line && e.key === 'Enter' && e.target === line) travel(Number(line.dataset.revision))
  if (!line || !step) return
  e.preventDefault()
  ;(line[step] as HTMLElement | null)?.focus()
}

function Jump() {
  return (
    <form class="jump" onSubmit={(e) => (e.preventDefault(), travel(Number(new FormData(e.currentTarget as HTMLFormElement).get('r'))))}>
      <label>
        <span>Revision</span>
        <input type="number" name="r" min={Math.max(1, oldest.value)} max={revision.value} placeholder={String(revision.value)} />
      </label>
      <button type="submit">View revision</button>
    </form>
  )
}

function Lines({ items }: { items: Transaction[] }) {
  const [focused, setFocused] = useState(0)
  const active = items.some((t) => t.revision === focused) ? focused : items[0]?.revision
  const follow = (e: FocusEvent) => {
    const line = (e.target as HTMLElement).closest('li')
    if (line) setFocused(Number(line.dataset.revision))
  }
  return (
    <ol class="stream" aria-label="Events, newest first" onKeyDown={moveFocus} onFocusIn={follow}>
      {items.map((t) => <Line key={t.revision} t={t} active={t.revision === active} />)}
    </ol>
  )
}

/// Of one kind there may be few: they are looked for further back than all of them.
function useBefore(kind: string): Transaction[] {
  const [found, setFound] = useState<Transaction[]>([])
  useEffect(() => {
    let over = false
    setFound([])
    if (kind) eventsOf(kind).then((all) => !over && setFound(all)).catch(() => {})
    return () => void (over = true)
  }, [kind, generation.value])
  return found
}

function withBefore(newest: Transaction[], before: Transaction[]): Transaction[] {
  const first = newest.at(-1)?.revision ?? Infinity
  return before.length ? [...newest, ...before.filter((t) => t.revision < first)] : newest
}

function Newest() {
  return <>r{count(revision.value)}</>
}

/// What is searched for may lie far back: so many looks for one press of the button.
const looksBack = 10

/// Loads older ones until one of them is shown; says why there is none.
async function lookBack(filter: Filtered): Promise<string> {
  const before = filter(upToThen.peek()).length
  for (let i = 0; i < looksBack; i++) {
    if (!(await loadOlder().catch(() => false))) return upToThen.peek().length < keep ? 'There are no older events.' : `This page is limited to ${count(keep)} transactions. View an older revision to see earlier events.`
    if (filter(upToThen.peek()).length > before) return ''
  }
  return 'No matches so far. Load older events again to continue the search.'
}

export function EventsPage() {
  useEffect(followEvents, [])
  /// The newest revision that is shown while it is paused.
  const [paused, setPaused] = useState<number | null>(null)
  const [room, setRoom] = useState(firstRoom)
  const query = route.value.query
  const before = useBefore(query.get('kind') ?? '')
  const waiting = paused === null ? 0 : log.value.filter((t) => t.revision > paused).length
  const loaded = at.value === null ? log.value.slice(waiting) : upToThen.value
  const source = withBefore(loaded, before)
  const filter = useMemo(() => filterOf(query.get('kind') ?? '', query.get('q') ?? ''), [query.get('kind'), query.get('q')])
  const shown = filter(source).filter((t) => at.value === null || t.revision <= at.value)
  const older = async () => {
    setRoom(room + stepSize)
    const why = room + stepSize > shown.length ? await lookBack(filter) : ''
    if (why) say(why)
  }
  const searched = !!(query.get('kind') || query.get('q'))
  return (
    <>
      <Answer
        big={<Newest />}
        sentence="is the latest revision"
        more={oldest.value > 0 ? `The journal starts at r${count(oldest.value)}. Select a revision to view the dashboard as it was at that time.` : 'Select a revision to view the dashboard as it was at that time.'}
      />
      <div class="tools row">
        <Search label="Search events" />
        <Filter label="Type" field="kind" values={things.map((t) => [t, capitalized(t)])} />
        <button type="button" aria-pressed={paused !== null} onClick={() => setPaused(paused === null ? revision.peek() : null)}>{paused !== null ? `Resume${waiting > 0 ? ` (${count(waiting)} new)` : ''}` : 'Pause'}</button>
        <Jump />
      </div>
      {logError.value && <Trouble error={logError.value} command="weir watch --from 0" />}
      {oldest.value === 0 && !logError.value && <Waiting />}
      {shown.length === 0 && oldest.value > 0 && !logError.value && <Empty title={searched && loaded.length > 0 ? `No matching events since r${count(loaded.at(-1)!.revision)}.` : 'No events yet.'} command="weir watch --from 0">Every change is recorded as an event with a revision number. Events appear here as they are committed.</Empty>}
      <Lines items={shown.slice(0, room)} />
      {loaded.length > 0 && <p class="foot"><button type="button" onClick={() => void older()}>Load older events</button></p>}
    </>
  )
}
