// The queue and last error of each service, and the load of the pool. No event reports these, so a button reloads them.
import { useEffect, useState } from 'preact/hooks'
import type { ServiceStatus, Services } from '../api/generated'
import { asError, getNow, type ApiError } from '../api/http'
import { useReturn } from '../live/again'
import { Command, Said, When } from '../parts/text'
import { count } from '../words/amounts'

function ServiceRow({ service: s }: { service: ServiceStatus }) {
  return (
    <tr>
      <td class="first">{s.name} {!s.running && <span class="quiet">{s.leaderOnly ? 'runs on the leader' : 'stopped'}</span>}</td>
      <td class="right" data-label="Open requests">{count(s.openRequests)}</td>
      <td class="right" data-label="Queued">{count(s.queued)}</td>
      <td class="right" data-label="Scheduled">{count(s.scheduled)}</td>
      <td class={s.failing > 0 ? 'right wait' : 'right'} data-label="Failing">{count(s.failing)}</td>
      <td data-label="Last error">{s.lastError ? <><When ms={s.lastErrorAt} /> <Said text={s.lastError} /></> : <span class="quiet">None</span>}</td>
    </tr>
  )
}

export function ServicesSection() {
  const [report, setReport] = useState<Services | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  const load = () => void getNow<Services>('/debug/services').then((r) => (setReport(r), setError(null)), (e) => setError(asError(e)))
  useEffect(load, [useReturn(error)])
  return (
    <section aria-label="Services">
      <h2>Services</h2>
      {error && <p class="quiet">{error.message}</p>}
      {report && (
        <>
          <table class="small stacks" aria-label="Services">
            <thead><tr><th>Service</th><th class="right">Open requests</th><th class="right">Queued</th><th class="right">Scheduled</th><th class="right">Failing</th><th>Last error</th></tr></thead>
            <tbody>{report.services.map((s) => <ServiceRow key={s.name} service={s} />)}</tbody>
          </table>
          <table class="small stacks" aria-label="Lanes of the pool">
            <thead><tr><th>Blocking work</th><th class="right">Running</th><th class="right">Waiting</th></tr></thead>
            <tbody>
              {report.lanes.map((lane) => (
                <tr key={lane.name}>
                  <td class="first">{lane.name}</td>
                  <td class="right" data-label="Running">{count(lane.running)} <span class="quiet">of {count(lane.maxRunning)}</span></td>
                  <td class="right" data-label="Waiting">{count(lane.waiting)} <span class="quiet">of {count(lane.maxWaiting)}</span></td>
                </tr>
              ))}
            </tbody>
          </table>
        </>
      )}
      <p><button type="button" onClick={load}>Refresh</button> <Command line="weir debug services" /></p>
    </section>
  )
}
