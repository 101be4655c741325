// What can be done with a CID of an instance.
import { useState } from 'preact/hooks'
import { at, type CidShown } from '../../api/ffs'
import { ApiError, base, send } from '../../api/http'
import { Confirm } from '../../parts/confirm'
import { ask, closeDialog, Dialog } from '../../parts/dialog'
import type { Choice } from '../../parts/menu'
import { useSubmit } from '../../parts/submit'
import { Command } from '../../parts/text'
import { say } from '../../parts/toast'
import { go, link } from '../../routes'
import { copiesAfterRemoval } from '../../words/copies'
import { shortCid } from '../../words/names'
import { weir } from '../../words/shell'

function Replace({ entry: e }: { entry: CidShown }) {
  const [by, setBy] = useState('')
  const [error, setError] = useState('')
  const { busy, submit } = useSubmit(async () => {
    try {
      const { job } = await send<{ job: string | null }>('POST', at(e.instance, 'cids', e.cid, 'replace'), { by: by.trim() })
      closeDialog()
      if (job) go(link('ffs', e.instance, 'jobs', job))
      else say('The CID was replaced.')
    } catch (problem) {
      setError(problem instanceof ApiError ? problem.message : String(problem))
    }
  })
  return (
    <Dialog title={`Replace ${shortCid(e.cid)}`}>
      <form onSubmit={submit}>
        <p>The new CID takes over this storage config. The current CID is kept until the job for the new one succeeds.</p>
        <label>
          New CID
          <input type="text" required value={by} spellcheck={false} aria-invalid={!!error} onInput={(i) => (setBy(i.currentTarget.value), setError(''))} />
        </label>
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <Command line={weir('ffs replace', [e.cid, by.trim() || 'NEW'], { instance: e.instance })} />
          <button type="submit" class="primary" disabled={busy || !by.trim()}>Replace</button>
        </footer>
      </form>
    </Dialog>
  )
}

function askRemove(e: CidShown): void {
  const left = copiesAfterRemoval('kept', e.proposals)
  const ending = copiesAfterRemoval('lost', e.proposals)
  ask(
    <Confirm
      title={`Remove ${shortCid(e.cid)}?`}
      lost={['The storage config, log and job history of this CID.', ...ending]}
      kept={left.length > 0 ? left : [ending.length > 0 ? 'Nothing.' : 'Nothing. No provider has a copy for this instance.']}
      name={e.cid.slice(-8)}
      verb="Remove"
      command={weir('ffs remove', [e.cid], { instance: e.instance })}
      run={async () => {
        await send('DELETE', at(e.instance, 'cids', e.cid))
        go(link('ffs', e.instance))
      }}
      done="The CID was removed from the instance."
    />,
  )
}

export function cidChoices(e: CidShown): Choice[] {
  const on = e.config.hot.enabled || e.config.cold.enabled
  return [
    { name: 'Download hot copy', href: `${base}${at(e.instance, 'cids', e.cid, 'data')}/`, download: true, not: e.hot.enabled ? undefined : 'There is no hot copy.' },
    ...(e.cold.content ? [{ name: 'Content details', href: link('contents', e.cold.content) }] : []),
    { name: 'Replace with another CID…', run: () => ask(<Replace entry={e} />) },
    { name: 'Remove…', run: () => askRemove(e), loss: true, not: on ? 'First push a config that disables hot and cold storage.' : undefined },
  ]
}
