// What somebody should look at, of one instance.
import type { Instance } from '../../api/ffs'
import { isOpen, type FoundAlerts } from '../../live/alerts'
import { AlertLines, SeenButton } from '../../parts/alerts'
import { Answer } from '../../parts/answer'
import { Command } from '../../parts/text'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { link } from '../../routes'
import { count } from '../../words/amounts'
import { weir } from '../../words/shell'

export function AlertsTab({ of, found, error }: { of: Instance } & FoundAlerts) {
  const command = weir('ffs webhook add', ['URL'], { event: 'alerts', instance: of.id })
  if (!found) return error ? <Trouble error={error} command={command} /> : <Waiting />
  const open = found.filter(isOpen).length
  return (
    <>
      <Answer big={count(open)} sentence={open === 1 ? 'open alert' : 'open alerts'} more={found.length > open && `Resolved: ${count(found.length - open)}`}>
        <SeenButton list={found} />
      </Answer>
      {found.length === 0 ? (
        <Empty title="No recent alerts." command={command}>
          Alerts appear here when a balance is low, a deal fails or is slashed, a content loses a copy, or a job fails or stalls. To be notified, <a href={link('ffs', of.id, 'webhooks')}>add a webhook</a>.
        </Empty>
      ) : (
        <section aria-label="Alerts">
          <AlertLines list={found} of={of.id} />
          <p><Command line={command} /></p>
        </section>
      )}
    </>
  )
}
