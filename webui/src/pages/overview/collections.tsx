// The caller's collections with their verdicts and last runs.
import { signal } from '@preact/signals'
import { useEffect, useMemo, useRef } from 'preact/hooks'
import type { CollectionWithVerdict } from '../../api/generated'
import type { Summary } from '../../api/types'
import { useResource, type Items } from '../../live/resource'
import { throttle } from '../../live/throttle'
import { RunHeadline, runHeadline } from '../../parts/runheadline'
import { Bytes, When } from '../../parts/text'
import { Trouble, Waiting } from '../../parts/trouble'
import { VerdictWord } from '../../parts/verdict'
import { link } from '../../routes'
import { count, plural } from '../../words/amounts'
import { shortName, shown } from '../../words/shown'
import { absolute } from '../../words/time'

/** The same number as in `weir status`. */
const maxShown = 20
const paceMs = 3000

/** A verdict can change without an event, so the list is requested again after each new summary. */
function useCollections(s: Summary) {
  const loaded = useResource<Items<CollectionWithVerdict>>('/collections', [], { limit: maxShown }, paceMs)
  const reload = useRef(loaded.reload)
  reload.current = loaded.reload
  const reloadSoon = useMemo(() => throttle(paceMs, () => reload.current()), [])
  const first = useRef(s)
  useEffect(() => void (s !== first.current && reloadSoon()), [s])
  return loaded
}

function LastRun({ c }: { c: CollectionWithVerdict }) {
  const { lastCompleteRun: complete, incompleteRun: later } = c
  const outcome = later?.state === 'unfinished' ? 'has not finished' : later?.state === 'partial' ? `could not store ${plural(later.failed, 'path')}` : 'failed'
  return (
    <>
      {complete ? <When ms={complete.ended} /> : <span class="quiet">{later ? 'None' : 'Not synced'}</span>}
      {later && <span class={`line ${later.state === 'unfinished' ? 'quiet' : 'wait'}`} title={shown(later.problem)}>The run of {absolute(later.started)} {outcome}.</span>}
    </>
  )
}

function Row({ c }: { c: CollectionWithVerdict }) {
  return (
    <tr>
      <td class="first"><a href={link('collections', c.id)} title={c.name}>{shortName(c.name, 40)}</a></td>
      <td class="whole" data-label="Verdict">{c.files === 0 && c.verdict === 'safe' ? <span class="quiet">Empty</span> : <VerdictWord of={c} />}</td>
      <td class="right" data-label="Files">{count(c.files)}</td>
      <td class="right" data-label="Size"><Bytes n={c.size} /></td>
      <td class="last-run" data-label="Complete run"><LastRun c={c} /></td>
    </tr>
  )
}

/** The listed collections that have a headline. The top of the page shows the first few. */
const withRuns = signal<CollectionWithVerdict[]>([])
const maxHeadlines = 5

export function SafeRuns() {
  if (withRuns.value.length === 0) return null
  return (
    <section aria-label="Safe runs">
      {withRuns.value.slice(0, maxHeadlines).map((c) => <h2 key={c.id}><bdi>{shortName(c.name, 40)}</bdi>: <RunHeadline parent={c} /></h2>)}
    </section>
  )
}

export function Collections({ s }: { s: Summary }) {
  const { value, error } = useCollections(s)
  useEffect(() => {
    withRuns.value = value?.items.filter((c) => runHeadline(c.runs)) ?? []
    return () => void (withRuns.value = [])
  }, [value])
  if (s.contents.count === 0 && !value?.items.length) return null
  return (
    <section aria-label="Your collections">
      <h2><a href={link('files')}>Your collections</a></h2>
      {error ? <Trouble error={error} command="weir collection ls" /> : !value && <Waiting />}
      {value?.items.length === 0 && <p class="quiet">You have no collections. <b>Add folder</b> or <code>weir sync DIR NAME</code> creates one.</p>}
      {!!value?.items.length && (
        <table class="small stacks">
          <thead><tr><th>Name</th><th>Verdict</th><th class="right">Files</th><th class="right">Size</th><th class="last-run">Last complete run</th></tr></thead>
          <tbody>{value.items.map((c) => <Row key={c.id} c={c} />)}</tbody>
        </table>
      )}
      {value?.next && <p class="quiet">These are the first {maxShown}. <a href={link('files')}>View all collections</a></p>}
    </section>
  )
}
