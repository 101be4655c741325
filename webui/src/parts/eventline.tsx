// One event as a line: what it is about, what happened, the small facts.
import type { ComponentChildren } from 'preact'
import type { Transaction, WeirEvent } from '../api/types'
import { nameOf } from '../live/names'
import { EpochTime } from './text'
import { bytes, fil, usdfc } from '../words/amounts'
import { firstSentence } from '../words/ffs'
import { bucketTitle, kindTone, kindWords, shortCid, shortId, subjectRoute, withShort } from '../words/names'
import { shortName } from '../words/shown'

const isAboutProvider = ({ kind }: WeirEvent) => kind.startsWith('deal.') || kind === 'warm.set'

export function subjectName(event: WeirEvent): string {
  if (event.fields?.name) return event.kind.startsWith('bucket.') ? bucketTitle(event.fields.name) : shortName(event.fields.name)
  if (isAboutProvider(event) && event.fields?.provider) return withShort(event.fields.provider)
  if (event.kind.startsWith('entry.') && event.fields?.path) return shortName(event.fields.path)
  const s = event.subject
  if (!s) return ''
  const known = nameOf(event.kind.split('.')[0], s)
  if (known) return event.kind.startsWith('bucket.') ? bucketTitle(known) : shortName(known)
  return /^[0-9a-f]{8}-/.test(s) ? shortId(s) : withShort(s) // names of tokens are names
}

export interface Group { key: string; time: number; events: WeirEvent[] }

/// Neighbours of one kind as one line, so that six deals do not push all else away.
export function grouped(transactions: Transaction[], most: number, wanted: (e: WeirEvent) => boolean = () => true): Group[] {
  const groups: Group[] = []
  for (const t of transactions)
    for (const [i, event] of t.events.entries()) {
      if (!wanted(event)) continue
      const last = groups.at(-1)
      if (last?.events[0].kind === event.kind) last.events.push(event)
      else if (groups.length === most) return groups
      else groups.push({ key: `${t.revision}.${i}`, time: t.time, events: [event] })
    }
  return groups
}

export function GroupWords({ group }: { group: Group }) {
  const [first, ...rest] = group.events
  if (rest.length === 0) return <EventWords event={first} facts={false} />
  const names = [...new Set(group.events.map(subjectName))].slice(0, 8).join(', ')
  return (
    <span class="event" title={names}>
      <span class={`did ${kindTone(first.kind)}`}>{kindWords(first.kind)}</span> <span class="quiet">× {group.events.length}</span>
    </span>
  )
}

const factLabels: Record<string, string> = { why: 'reason', wanted: 'needed', chosen: 'selected', what: 'change', by: 'successor', dealId: 'deal ID', cid: 'CID' }

/// "paddedSize" → "padded size".
function factName(key: string): string {
  return factLabels[key] ?? key.replace(/[A-Z]/g, (c) => ' ' + c.toLowerCase())
}

/// Of these 0 says that there is none to tell of.
const noNews = new Set(['dealId', 'active', 'copies'])

/// attoFIL.
const amounts = new Set(['value', 'price', 'verifiedPrice', 'amount', 'paid'])

function factValue(key: string, value: string): ComponentChildren {
  if (key === 'message') return withShort(firstSentence(value)[0])
  if (/(size|threshold|bytes)$/i.test(key) && /^\d+$/.test(value)) return bytes(Number(value))
  if ((key === 'start' || key === 'end') && /^\d+$/.test(value)) return <EpochTime epoch={Number(value)} bare />
  if (key === 'state' || key === 'step') return value.replaceAll('_', ' ')
  if (key === 'provenAt' && /^-?\d+$/.test(value)) return <EpochTime epoch={Number(value)} bare />
  if ((key === 'funds' || key === 'rent') && /^\d+$/.test(value)) return usdfc(value)
  if (amounts.has(key) && /^\d+$/.test(value)) return fil(value)
  if (key === 'bucket') {
    const name = nameOf('bucket', value)
    return name ? bucketTitle(name) : shortId(value)
  }
  return value.length > 46 && !value.includes(' ') ? shortCid(value) : withShort(value)
}

export function EventWords({ event, facts = true }: { event: WeirEvent; facts?: boolean }) {
  const to = subjectRoute(event.kind, event.subject, event.owner)
  const subject = subjectName(event)
  const name = subject === event.kind.split('.')[0] ? '' : subject // the node is the node
  const said = isAboutProvider(event) ? 'provider' : event.kind.startsWith('entry.') ? 'path' : 'name'
  const rest = Object.entries(event.fields ?? {}).filter(([k, v]) => k !== said && !(v === '0' && noNews.has(k)))
  return (
    <span class="event">
      <span class={`did ${kindTone(event.kind)}`} title={event.kind}>{kindWords(event.kind)}</span>{name && ': '}
      {name && (to ? <a href={'#' + to} title={event.subject}>{name}</a> : <span title={event.subject}>{name}</span>)}{' '}
      {facts && rest.length > 0 && (
        <span class="quiet facts-line">
          {rest.map(([k, v]) => (
            <span key={k} title={v}>
              {k === 'message' ? '' : factName(k) + ': '}{factValue(k, v)}
            </span>
          ))}
        </span>
      )}
    </span>
  )
}
