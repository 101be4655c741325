// The operator's vaults: whether each is up to date, which runs it has, and when it was last seen and checked.
import type { Vault, VaultList } from '../../api/generated'
import { useResource } from '../../live/resource'
import { Bytes, When } from '../../parts/text'
import { Trouble } from '../../parts/trouble'
import { plural } from '../../words/amounts'
import { shortName, shown } from '../../words/shown'

const maxRuns = 3
const stateWords: Record<Vault['state'], string> = { ready: 'Attached', filling: 'Filling', failing: 'Failing', 'read-only': 'Read-only', absent: 'Absent' }

function VaultFacts({ v }: { v: Vault }) {
  return (
    <div class="vault">
      <p>
        <b title={shown(v.place)}>{v.name}</b>: <span class={v.state === 'failing' || v.state === 'read-only' ? 'wait' : ''} title={shown(v.problem.message)}>{stateWords[v.state]}</span>
        , <Bytes n={v.size} />{v.upToDate ? ', up to date' : `, lacks ${shown(v.lacks.join(', '))}`}{v.leftOut > 0 && <>, leaves out {plural(v.leftOut, 'piece')}</>}
      </p>
      {v.runs.length === 0 && <p class="quiet">It has no complete run.</p>}
      {v.runs.slice(0, maxRuns).map((r) => <p key={`${r.owner}/${r.collection}`}>Has {shortName(r.collection, 24)} as of <When ms={r.started} /></p>)}
      {v.runs.length > maxRuns && <p class="quiet">It has runs of {plural(v.runs.length - maxRuns, 'more collection')}.</p>}
      <p class="quiet">Last seen <When ms={v.seen} />. {v.checked ? <>Last checked <When ms={v.checked} />.</> : 'Not checked yet.'}</p>
    </div>
  )
}

export function Vaults() {
  const { value, error } = useResource<VaultList>('/vaults', ['vault'])
  if (!error && !value?.items.length) return null
  return (
    <section aria-label="Vaults">
      <h2>Vaults</h2>
      {error ? <Trouble error={error} command="weir vault ls" /> : value?.items.map((v) => <VaultFacts key={v.name} v={v} />)}
    </section>
  )
}
