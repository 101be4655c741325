// How long providers keep the data without a further payment, what it costs, and whether new data is encrypted.
import type { ComponentChildren } from 'preact'
import type { Summary } from '../../api/types'
import { useResource } from '../../live/resource'
import { session } from '../../live/session'
import { nodeStatus, statusError } from '../../live/status'
import { Facts, When } from '../../parts/text'
import { link } from '../../routes'
import { bytes, fil, usdfc } from '../../words/amounts'

/** The node reads the deals of every piece for a response. */
const sharePaceMs = 10_000

function Amounts({ lines }: { lines: (string | false)[] }) {
  return <>{lines.some(Boolean) ? lines.map((line) => line && <p key={line}>{line}</p>) : 'Nothing yet'}</>
}

function Share() {
  const { value, error } = useResource<{ cost: string; rent: string }>('/cost', ['deal', 'content'], {}, sharePaceMs)
  if (!value) return <>{error ? 'Unknown' : '…'}</>
  return <Amounts lines={[value.cost !== '0' && `${fil(value.cost)} for the current deals`, value.rent !== '0' && `${usdfc(value.rent)} a month in rent`]} />
}

function Bill() {
  const bill = nodeStatus.value?.bill
  if (!bill) return <>{nodeStatus.value || statusError.value ? 'Unknown' : '…'}</>
  return (
    <Amounts lines={[
      bill.warm !== '0' && `${usdfc(bill.warm)} for warm storage and fees`,
      bill.market !== '0' && `${fil(bill.market)} for market deals, without gas`,
    ]} />
  )
}

function KeptUntil({ s }: { s: Summary }) {
  if (!s.keptUntil) return <>No provider has a copy</>
  return <><When ms={s.keptUntil} /> <span class="quiet line">without a further payment or renewal</span></>
}

function encryptionText(): string {
  if (!nodeStatus.value) return statusError.value ? 'Unknown' : '…'
  return nodeStatus.value.encrypted ? 'On for new data' : nodeStatus.value.needsVault ? 'Off' : 'Off: providers can read new data'
}

const optional = (name: string, value: ComponentChildren): [string, ComponentChildren][] => (value ? [[name, value]] : [])

export function Terms({ s }: { s: Summary }) {
  const { topUp, quota, needsVault } = nodeStatus.value ?? {}
  const title = needsVault ? 'Encryption' : 'Term, cost and encryption'
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <Facts rows={[
        ...optional('Kept until', !needsVault && <KeptUntil s={s} />),
        ...(session.value?.admin ? optional('Monthly bill', !needsVault && <Bill />) : optional('Your share', !needsVault && <Share />)),
        ...optional('Top up by', topUp?.date && <a class={topUp.urgent ? 'wait' : ''} href={link('activity')}>{topUp.date}</a>),
        ...optional('Quota', quota && `${bytes(quota.used)} of ${bytes(quota.limit)} used`),
        ['Encryption', encryptionText()],
      ]} />
    </section>
  )
}
