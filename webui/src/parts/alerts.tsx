// Alerts as lines: what happened to what, the words of whoever refused or
// failed, and the way to where something can be done.
import type { Alert } from '../live/alerts'
import { haveSeen, isNew, isOpen } from '../live/alerts'
import { nameOf } from '../live/names'
import { resolvedAt } from '../live/repairs'
import { alertRoute, alertWords, manyAlerts, manyRoute } from '../words/alerts'
import { shortCid } from '../words/names'
import { shown } from '../words/shown'
import { When } from './text'

/// ms
const together = 60_000

/// A provider that loses a sector ends many deals: what came with one cause is one line.
function grouped(list: Alert[]): Alert[][] {
  const groups: Alert[][] = []
  for (const a of [...list.filter(isOpen), ...list.filter((one) => !isOpen(one))]) {
    const same = ([b]: Alert[]) =>
      isOpen(b) === isOpen(a) && b.event.kind === a.event.kind && b.event.owner === a.event.owner && b.event.fields?.provider === a.event.fields?.provider && b.time - a.time < together
    const group = manyAlerts(a.event.kind, 2) && groups.find(same)
    if (group) group.push(a)
    else groups.push([a])
  }
  return groups
}

function Line({ group, of }: { group: Alert[]; of?: string }) {
  const [a] = group
  const { owner, kind, subject, fields } = a.event
  const instance = owner.startsWith('ffs/') ? owner.slice(4) : ''
  const { what, said, tone } = alertWords(a.event, kind.startsWith('content.') ? nameOf('content', subject) : '')
  const many = group.length > 1
  const to = many ? manyRoute(a.event) : alertRoute(a.event, of)
  const resolved = Math.max(...group.map((one) => resolvedAt.value.get(one.key) ?? 0))
  return (
    <li class={resolved ? 'resolved' : group.some(isNew) ? 'new' : ''}>
      <span class="event">
        {instance && instance !== of && <><a href={`#/ffs/${instance}`}>{shown(nameOf('instance', instance)) || shortCid(instance)}</a>{' · '}</>}
        <a class={resolved ? '' : tone} href={'#' + to} title={kind}>{many ? manyAlerts(kind, group.length, fields?.provider) : what}</a>
        {!resolved && said && <span class="line" title={fields?.message}>{said}</span>}
        {resolved > 0 && <span class="line"><b class="good">Resolved</b> <When ms={resolved} /></span>}
      </span>
      <When ms={a.time} />
    </li>
  )
}

/// At most so many lines.
export function AlertLines({ list, of, most = Infinity }: { list: Alert[]; of?: string; most?: number }) {
  return <ol class="ticker alerts">{grouped(list).slice(0, most).map((group) => <Line key={group[0].key} group={group} of={of} />)}</ol>
}

export function SeenButton({ list }: { list: Alert[] }) {
  if (!list.some(isNew)) return null
  return <button type="button" class="text" onClick={haveSeen} title="Clears the unread count in this browser">Mark all as read</button>
}
