// Which scheduler an instance is wired to, and moving it to another one.
import { useState } from 'preact/hooks'
import { at, type Instance, type Scheduler } from '../../api/ffs'
import { ApiError, send, wordsOf } from '../../api/http'
import type { Page } from '../../api/types'
import { useRecord } from '../../live/record'
import { ask, closeDialog, Dialog } from '../../parts/dialog'
import { useSubmit } from '../../parts/submit'
import { Command, Facts } from '../../parts/text'
import { say } from '../../parts/toast'
import { link } from '../../routes'
import { rowsOf } from '../../words/schedulers'
import { weir } from '../../words/shell'

/// Every job that comes or goes is a change of a CID of FFS.
export function useSchedulers(): { schedulers: Scheduler[] | null; error: ApiError | null; reload: () => void } {
  const { value, error, reload } = useRecord<Page<Scheduler>>({ path: '/ffs/schedulers', concerns: (c) => c.table === 'ffs-cids' || c.table === 'ffs-instances', pace: 1000 })
  return { schedulers: value?.items ?? null, error, reload }
}

function Move({ of, all }: { of: Instance; all: Scheduler[] }) {
  const others = all.filter((s) => s.name !== of.scheduler)
  const [to, setTo] = useState(others[0]?.name ?? '')
  const [error, setError] = useState('')
  const chosen = all.find((s) => s.name === to)
  const { busy, submit } = useSubmit(async () => {
    try {
      await send('PATCH', at(of.id), { scheduler: to })
      closeDialog()
      say(`${of.name} was moved to ${to}.`)
    } catch (problem) {
      setError(wordsOf(problem))
    }
  })
  return (
    <Dialog title={`Move ${of.name} to another scheduler`}>
      <form onSubmit={submit}>
        <label>
          Scheduler
          <select value={to} onChange={(e) => (setTo(e.currentTarget.value), setError(''))}>
            {others.map((s) => <option key={s.name} value={s.name}>{s.name}</option>)}
          </select>
        </label>
        {chosen && <Facts rows={rowsOf(chosen)} />}
        <h3>What changes</h3>
        <ul>
          <li>The new scheduler runs all future jobs. Queued jobs move and keep their order.</li>
          <li>Hot copies are copied to the new hot layer before the old layer releases them.</li>
          <li>Renewals and repairs use the provider selector and price cap of the new scheduler.</li>
        </ul>
        <h3>What stays the same</h3>
        <ul>
          <li>Running jobs finish on the current scheduler.</li>
          <li>Deals, configs, addresses and tokens are not affected.</li>
        </ul>
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <Command line={weir('ffs move', [of.id, to])} />
          <button type="submit" class="primary" disabled={busy || !to}>Move</button>
        </footer>
      </form>
    </Dialog>
  )
}

/// What a tenant sees is its name: what it is set up with is the operator's.
export function SchedulerSection({ of }: { of: Instance }) {
  const { schedulers, error } = useSchedulers()
  const mine = schedulers?.find((s) => s.name === of.scheduler)
  const others = schedulers?.filter((s) => s.name !== of.scheduler).length ?? 0
  return (
    <section aria-label="Scheduler">
      <h2>Scheduler</h2>
      {of.movedFrom && <p class="words">This instance was moved from <b>{of.movedFrom}</b>. Some of its CIDs are still being migrated.</p>}
      {schedulers && !mine && <p class="words lost">The scheduler <b>{of.scheduler}</b> is no longer configured. Pushes are rejected until you configure it again or move the instance.</p>}
      <Facts rows={[['Name', <b>{of.scheduler}</b>], ...(mine ? rowsOf(mine) : [])]} />
      {error && error.status !== 403 && <p class="quiet">{error.message}</p>}
      {schedulers && (
        <p class="row">
          <button type="button" disabled={others === 0} onClick={() => ask(<Move of={of} all={schedulers} />)}>Change scheduler…</button>
          {others === 0 && <span class="quiet">No other scheduler is configured.</span>} <a href={link('ffs', 'schedulers')}>All schedulers</a>
        </p>
      )}
    </section>
  )
}
