// What an operator may change of an instance, its default config, and its end.
import { useEffect, useState } from 'preact/hooks'
import { at, type CidConfig, type Instance } from '../../api/ffs'
import { asError, getNow, send, type ApiError } from '../../api/http'
import type { Deal, Page } from '../../api/types'
import { Answer, Crumbs } from '../../parts/answer'
import { useReturn } from '../../live/again'
import { tenant } from '../../live/node'
import { Confirm } from '../../parts/confirm'
import { ask } from '../../parts/dialog'
import { Command, Facts, When } from '../../parts/text'
import { say } from '../../parts/toast'
import { Trouble, Waiting } from '../../parts/trouble'
import { go, link } from '../../routes'
import { removalTexts } from '../../words/copies'
import { amount, hasLimit, type LimitKind } from '../../words/limits'
import { weir } from '../../words/shell'
import { shown } from '../../words/shown'
import { ConfigForm } from './configform'
import { LimitsForm } from './limits'
import { SchedulerSection } from './move'

async function askDelete(of: Instance): Promise<void> {
  const deals = await getNow<Page<Deal>>(at(of.id, 'deals'), { state: 'active', limit: 1000 }).catch(() => undefined)
  ask(
    <Confirm
      title={`Delete instance ${shown(of.name)}?`}
      lost={['All tokens of the instance. Clients that use them are disconnected immediately.', 'All CIDs, configs, jobs and logs of the instance, and its local data unless another owner stores the same blocks.', ...removalTexts(deals?.items.filter((d) => !d.copy?.outlastsRemoval) ?? [])]}
      kept={[...(deals ? removalTexts(deals.items.filter((d) => d.copy?.outlastsRemoval)) : ['Its copies at providers could not be listed.']), 'The addresses of the instance and their funds. The node keeps the keys.']}
      name={of.name}
      verb="Delete"
      command={weir('ffs rm', [of.id], { yes: true })}
      run={async () => {
        await send('DELETE', at(of.id))
        go(link('ffs'))
      }}
      done={`${shown(of.name)} was deleted.`}
    />,
  )
}

/// A default config, of the node or of an instance: what a push begins with.
export function DefaultConfig({ path, instance, command }: { path: string; instance?: string; command?: (set: string[]) => string }) {
  const [config, setConfig] = useState<CidConfig | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  useEffect(() => {
    getNow<CidConfig>(path).then((c) => (setConfig(c), setError(null))).catch((e) => setError(asError(e)))
  }, [path, useReturn(error)])
  if (!config) return error ? <Trouble error={error} command={command?.([])} /> : <Waiting />
  const run = async (wished: CidConfig) => {
    setConfig(await send<CidConfig>('PUT', path, wished))
    say('The default config was saved. Existing CIDs keep their current config.')
  }
  return <ConfigForm key={JSON.stringify(config)} preset={config} instance={instance} verb="Save default config" command={command} run={run} />
}

function limitWords({ limits }: Instance): string {
  const labels: Record<LimitKind, string> = { bytes: 'Storage limit', jobs: 'Queued job limit', spend: 'Spending limit' }
  const set = (Object.keys(labels) as LimitKind[]).filter((kind) => hasLimit(limits, kind))
  return set.map((kind) => `${labels[kind]}: ${amount(kind, limits[kind])}`).join(' · ') || 'This instance has no limits.'
}

export function SettingsTab({ of }: { of: Instance }) {
  return (
    <>
      <Answer big={shown(of.name)} sentence="" more={limitWords(of)}>
        {!tenant.value && <button type="button" class="danger" onClick={() => askDelete(of)}>Delete…</button>}
      </Answer>
      <div class="stack">
        <div class="halves">
          <div>
            <LimitsForm key={of.name + JSON.stringify(of.limits)} of={of} />
            <SchedulerSection of={of} />
          </div>
          <div>
            <section aria-label="Details">
              <h2>Details</h2>
              <Facts rows={[['Instance ID', <code>{of.id}</code>], ['Owner ID', <code>{of.owner ?? `ffs/${of.id}`}</code>], ['Created', <When ms={of.created} />]]} />
              <p><Command line={weir('ffs show', [], { instance: of.id })} /></p>
            </section>
          </div>
        </div>
        <section aria-label="Default config">
          <h2>Default storage config</h2>
          <DefaultConfig path={at(of.id, 'config')} instance={of.id} command={(set) => weir('ffs config', [], { instance: of.id, set })} />
        </section>
      </div>
    </>
  )
}

/// What new instances begin with.
export function NodeDefaultPage() {
  return (
    <article>
      <Crumbs trail={[['FFS', link('ffs')]]} here="Default config" />
      <Answer big="Default" sentence="storage config for new instances" more="Each instance can change its own default. Existing instances are not affected." />
      <DefaultConfig path="/ffs/config" />
    </article>
  )
}
