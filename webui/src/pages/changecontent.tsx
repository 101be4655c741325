// What its owner may change: what a content is called, and how many copies
// on distinct providers it is promised.
import { useState } from 'preact/hooks'
import { ApiError, send } from '../api/http'
import type { Content } from '../api/types'
import { closeDialog, Dialog } from '../parts/dialog'
import { useSubmit } from '../parts/submit'
import { say } from '../parts/toast'
import { removalTexts } from '../words/copies'
import { isStaged } from '../words/names'
import { shown } from '../words/shown'

const mostCopies = 64

export function ChangeContent({ content }: { content: Content }) {
  const [name, setName] = useState(content.name)
  const [copies, setCopies] = useState(content.copies)
  const [error, setError] = useState('')
  const fewer = copies < content.copies
  const { busy, submit } = useSubmit(async () => {
    try {
      await send('PATCH', `/contents/${content.id}`, {
        ...(name !== content.name ? { name } : {}),
        ...(copies !== content.copies ? { copies } : {}),
      })
      closeDialog()
      say(`${shown(name)} was updated.`)
    } catch (problem) {
      setError(problem instanceof ApiError ? problem.message : String(problem))
    }
  })
  const same = name === content.name && copies === content.copies
  return (
    <Dialog title={`Edit ${shown(content.name)}`}>
      <form onSubmit={submit}>
        <label>
          Name
          <input type="text" required value={name} onInput={(e) => setName(e.currentTarget.value)} />
        </label>
        {!isStaged(content) && <label>
          Desired copies, each with a different provider
          <input type="number" min={1} max={mostCopies} value={copies} onInput={(e) => setCopies(Number(e.currentTarget.value))} />
        </label>}
        {!isStaged(content) && <p class="quiet">
          {fewer
            ? ['Surplus copies are not replaced or renewed.', ...removalTexts(content.deals ?? [])].join(' ')
            : 'Raising the number proposes new deals immediately for every piece that holds this content.'}
        </p>}
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <button type="submit" class="primary" disabled={busy || same || !name.trim() || !(copies >= 1 && copies <= mostCopies)}>
            Save
          </button>
        </footer>
      </form>
    </Dialog>
  )
}
