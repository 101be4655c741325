// A config for a CID, new or changed: every field says what it means, and what
// the node refuses is said at its field.
import { useEffect, useState } from 'preact/hooks'
import { at, type CidConfig, type CidShown, type Instance } from '../../api/ffs'
import { ApiError, asError, getNow, send } from '../../api/http'
import { useReturn } from '../../live/again'
import { Answer, Crumbs } from '../../parts/answer'
import { say } from '../../parts/toast'
import { Trouble, Waiting } from '../../parts/trouble'
import { go, link } from '../../routes'
import { shortCid } from '../../words/names'
import { weir } from '../../words/shell'
import { ConfigForm } from './configform'

interface Known { preset: CidConfig; known: boolean }

/// The config that the CID has; the instance's default where it has none.
async function load(of: string, cid: string): Promise<Known> {
  try {
    if (cid) return { preset: (await getNow<CidShown>(at(of, 'cids', cid))).config, known: true }
  } catch (e) {
    if (!(e instanceof ApiError) || e.status !== 404) throw e
  }
  return { preset: await getNow<CidConfig>(at(of, 'config')), known: false }
}

export function PushPage({ of, cid: given, trail }: { of: Instance; cid: string; trail: [string, string][] }) {
  const [state, setState] = useState<Known | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  const [cid, setCid] = useState(given)
  const [wrongCid, setWrongCid] = useState('')
  const [noExec, setNoExec] = useState(false)
  useEffect(() => {
    load(of.id, given).then((s) => (setState(s), setError(null))).catch((e) => setError(asError(e)))
  }, [of.id, given, useReturn(error)])
  if (!state) return error ? <Trouble error={error} command={weir('ffs config', [], { instance: of.id })} /> : <Waiting />
  const run = async (config: CidConfig) => {
    setWrongCid('')
    if (!cid.trim()) return setWrongCid('Enter a CID that is stored on this node or available to the hot layer.')
    try {
      const { job } = await send<{ job: string | null }>('PUT', at(of.id, 'cids', cid.trim()), { config, override: state.known, noExec })
      say(job ? 'The config was pushed and a job was queued.' : 'The config was saved. No job was started.')
      go(job ? link('ffs', of.id, 'jobs', job) : link('ffs', of.id, 'cids', cid.trim()))
    } catch (e) {
      if (e instanceof ApiError && e.code === 'invalid-cid') return setWrongCid(e.message)
      throw e
    }
  }
  return (
    <article>
      <Crumbs trail={trail} here={given ? shortCid(given) : 'Push config'} />
      <Answer
        big={state.known ? 'Edit' : 'Push'}
        sentence={given ? `the storage config for ${shortCid(given)}` : 'a storage config'}
        more={state.known ? 'The new config replaces the current one and cancels any queued job for this CID.' : 'The form starts with the default config of the instance. Pushing it queues a job that applies it.'}
      />
      {!given && (
        <div class={`field cid-field ${wrongCid ? 'wrong' : ''}`}>
          <label for="field-cid">CID</label>
          <input id="field-cid" type="text" value={cid} spellcheck={false} autocomplete="off" placeholder="bafy…" aria-invalid={!!wrongCid} aria-describedby={wrongCid ? 'field-cid-no' : undefined} onInput={(e) => (setCid(e.currentTarget.value), setWrongCid(''))} />
          {wrongCid && <p class="no" id="field-cid-no" role="alert">{wrongCid}</p>}
        </div>
      )}
      <ConfigForm preset={state.preset} instance={of.id} verb={noExec ? 'Save config' : 'Push'} command={(set) => weir('ffs push', [cid.trim() || 'CID'], { instance: of.id, override: state.known, 'no-exec': noExec, set })} run={run} unchanged>
        <label class="check">
          <input type="checkbox" checked={noExec} onChange={(e) => setNoExec(e.currentTarget.checked)} /> Save the config without starting a job
        </label>
      </ConfigForm>
    </article>
  )
}
