// Why not the others: each rejection with its reason and the value that decided.
import type { Rejection, Selection } from '../api/types'
import { ProviderLink } from './providerlink'
import { link } from '../routes'
import { bytes, fil } from '../words/amounts'
import { shortCid } from '../words/names'
import { EpochTime, Facts, Said } from './text'

/// What decided, in the unit of what it was about.
function amount(r: Rejection, value: string): string {
  // The one that it is about decided nothing.
  if (value === r.provider) return '—'
  if (!/^\d+$/.test(value)) return value || '—'
  if (r.code === 'none' && /^[ft]410f/.test(r.provider)) return '—' // warm providers have one price
  // Without a code it was eligible, and its price decided.
  if (['none', 'price-too-high', 'insufficient-funds'].includes(r.code)) return fil(value)
  return r.code === 'too-large' || /size|bytes|smaller|larger/i.test(r.reason) ? bytes(Number(value)) : value
}

/// An address may be long; a price is read in one line.
function Amount({ text }: { text: string }) {
  return <td class={`value n-out ${text.length < 20 ? 'whole' : ''}`}>{text}</td>
}

/** When a provider selection ran, how many providers it needed and which ones it chose. */
export function Selected({ selection: s }: { selection: Selection }) {
  const links = s.chosen.map((id) => <ProviderLink key={id} id={id} />)
  return <Facts rows={[['Time', <EpochTime epoch={s.at} />], ['Needed', s.wanted], ['Selected', links.length ? <span class="row">{links}</span> : 'None']]} />
}

export function Rejections({ rows, subject = false }: { rows: (Rejection & { piece?: string })[]; subject?: boolean }) {
  if (rows.length === 0) return <p class="quiet">No provider was passed over.</p>
  const [values, limits] = [rows.some((r) => amount(r, r.value) !== '—'), rows.some((r) => amount(r, r.limit) !== '—')]
  return (
    <table class="small">
      <thead>
        <tr>
          <th>{subject ? 'Piece' : 'Provider'}</th>
          <th>Reason not selected</th>
          {values && <th class="n-out">Value</th>}
          {limits && <th class="n-out">Limit</th>}
        </tr>
      </thead>
      <tbody>
        {rows.map((r, i) => (
          <tr key={i}>
            <td class="whole">{subject ? <a href={link('pieces', r.piece ?? '')}>{shortCid(r.piece ?? '', 10)}</a> : <ProviderLink id={r.provider} />}</td>
            <td class="reason" title={r.code}><Said text={r.reason || r.code} /></td>
            {values && <Amount text={amount(r, r.value)} />}
            {limits && <Amount text={amount(r, r.limit)} />}
          </tr>
        ))}
      </tbody>
    </table>
  )
}
