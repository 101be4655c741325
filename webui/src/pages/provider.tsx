import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { at, send } from '../api/http'
import type { Deal, Provider, Rejection } from '../api/types'
import { useList } from '../live/list'
import { useRecord } from '../live/record'
import { session } from '../live/session'
import { Answer, Crumbs } from '../parts/answer'
import { checkOf } from '../parts/dealhealth'
import { History } from '../parts/history'
import { Rejections } from '../parts/rejections'
import { Cid, Command, EpochTime, Facts } from '../parts/text'
import { say } from '../parts/toast'
import { ProblemLine, Trouble, Waiting } from '../parts/trouble'
import { link } from '../routes'
import { bytes, fil, plural } from '../words/amounts'
import { withShort } from '../words/names'
import { weir } from '../words/shell'
import { avoided, Operator, providerStatuses, Score, standing } from './providers'

/// Only a person knows it; configs of FFS may ask for some countries.
function Country({ p }: { p: Provider }) {
  const [code, setCode] = useState(p.country ?? '')
  const save = async (e: Event) => {
    e.preventDefault()
    try {
      await send('PATCH', `/providers/${p.id}`, { country: code.trim().toUpperCase() })
      say(code.trim() ? `The country of ${p.id} was set to ${code.trim().toUpperCase()}.` : `The country of ${p.id} was cleared.`)
    } catch (problem) {
      say((problem as Error).message, true)
    }
  }
  if (at.value !== null || !session.value?.admin) return <>{p.country || 'Unknown'}</>
  return (
    <form class="row" onSubmit={save}>
      <input type="text" class="code-field" aria-label="Two-letter country code" placeholder="–" maxLength={2} value={code} onInput={(e) => setCode(e.currentTarget.value)} />
      <button type="submit" class="text" disabled={code.trim().toUpperCase() === (p.country ?? '')}>Save</button>
    </form>
  )
}

/** How many of the provider's active deals passed their last retrieval check. */
function Checks({ id }: { id: string }) {
  const list = useList<Deal>({
    path: '/deals',
    params: { state: 'active', provider: id },
    table: 'deals',
    key: (d) => d.uuid,
    match: (d) => d.state === 'active' && d.provider === id,
  })
  if (list.unknown) return <span class="quiet">…</span>
  const tones = [...list.items.values()].filter((d) => d.state === 'active').map((d) => checkOf(d).tone)
  const counted = (tone: string) => tones.filter((t) => t === tone).length
  return <Score ok={counted('good')} bad={counted('wait')} none="No deals checked yet" />
}

type Row = [string, ComponentChildren]

function termsOf(p: Provider): Row[] {
  const sizes: Row = ['Piece sizes', `${bytes(p.minPiece)} to ${bytes(p.maxPiece)}`]
  if (p.kind === 'warm') return [['Kind', 'Warm storage'], sizes, ['Endorsed', p.endorsed ? 'Yes' : 'No'], ['IPFS indexing', p.indexesIpfs ? 'Offered' : 'Not offered']]
  return [
    ['Price', `${fil(p.price)} per GiB per epoch`],
    ['Verified price', `${fil(p.verifiedPrice)} per GiB per epoch`],
    sizes,
    ['Sector size', bytes(p.sectorSize)],
    ['Ask updated', <EpochTime epoch={p.askedAt} />],
    ['Ask expires', <EpochTime epoch={p.askExpiry} />],
  ]
}

function addressesOf(p: Provider): Row[] {
  if (p.kind === 'warm') return [['Address', <Cid cid={p.id} head={16} />], ['Registry ID', p.registryId], ['Service URL', <code class="line">{p.serviceUrl}</code>]]
  return [
    ['Owner address', p.owner || '—'],
    ['Worker address', p.worker || '—'],
    ['Peer ID', p.peerId || '—'],
    ['Addresses', p.multiaddrs.length ? p.multiaddrs.map((m) => <code key={m} class="line">{m}</code>) : '—'],
  ]
}

export function ProviderPage({ id }: { id: string }) {
  const { value: p, error, reload } = useRecord<Provider>({
    path: `/providers/${id}`,
    concerns: (c) => c.key === id || c.table === 'selections',
  })
  if (!p) return error ? <Trouble error={error} command="weir provider ls" retry={reload} /> : <Waiting />
  const selections = p.lastSelections ?? []
  const chosen = selections.filter((s) => s.chosen.includes(id))
  const refused = selections.flatMap((s) => s.rejections.filter((r) => r.provider === id).map((r): Rejection & { piece: string } => ({ ...r, piece: s.piece })))
  return (
    <article>
      <Crumbs trail={[['Providers', link('providers')]]} here={withShort(id)} />
      <Answer big={withShort(id)} sentence={providerStatuses[standing(p)]} more={avoided(p) ? <>Skipped until: <EpochTime epoch={p.avoidUntil} /></> : undefined}>
        <a class="button" href={`${link('deals')}?provider=${encodeURIComponent(id)}`}>View deals</a>
      </Answer>
      <ProblemLine problem={p.problem} />
      <div class="halves">
        <div>
          {(session.value?.admin || selections.length > 0) && (
            <section aria-label="Selections">
              <h2>Recent selections</h2>
              <p>{selections.length === 0 ? 'This provider has not been part of a selection yet.' : `This provider was chosen in ${chosen.length} of ${plural(selections.length, 'recent selection')}.`}</p>
              {refused.length > 0 && <Rejections rows={refused} subject />}
            </section>
          )}
          <History subject={id} />
        </div>
        <div>
          <section aria-label="Details">
            <h2>Details</h2>
            <Facts
              rows={[
                ...termsOf(p),
                ['Deal success', <Score ok={p.dealsMade} bad={p.dealsFailed} none="No deals yet" />],
                ['Download success', <Score ok={p.retrievalsOk} bad={p.retrievalsFailed} none="No downloads yet" />],
                ['Retrieval checks passed', <Checks id={p.id} />],
                ...((p.checksFailingSince ?? -1) >= 0 ? [['Checks failing since', <EpochTime epoch={p.checksFailingSince!} />] as [string, ComponentChildren]] : []),
                ['Operator', <Operator provider={p} />],
                ['Country', <Country p={p} />],
                ...addressesOf(p),
              ]}
            />
            <p><Command line={weir('provider show', [id])} /></p>
          </section>
        </div>
      </div>
    </article>
  )
}
