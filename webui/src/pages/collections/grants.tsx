// The dialog in which the owner of a collection lets colleagues read it or write to it.
import { useState } from 'preact/hooks'
import type { Collection, Grant } from '../../api/generated'
import { send, wordsOf } from '../../api/http'
import { useResource, type Items } from '../../live/resource'
import { closeDialog, Dialog } from '../../parts/dialog'
import { Field, Select } from '../../parts/formdialog'
import { Listing, type ListingColumn } from '../../parts/listing'
import { shown } from '../../words/shown'

const levels: [string, string][] = [['read', 'Read'], ['write', 'Read and write']]

export function Grants({ parent }: { parent: Collection }) {
  const path = `/collections/${parent.id}/grants`
  const loaded = useResource<Items<Grant>>(path, ['grant'])
  const [error, setError] = useState('')
  const change = (verb: 'PUT' | 'DELETE', user: string, body?: object) =>
    send(verb, `${path}/${encodeURIComponent(user)}`, body).then(() => (setError(''), true), (problem) => (setError(wordsOf(problem)), false))
  const grant = async (e: Event) => {
    e.preventDefault()
    const form = e.currentTarget as HTMLFormElement
    const fields = new FormData(form)
    if (await change('PUT', String(fields.get('user')).trim(), { access: fields.get('access') })) form.reset()
  }
  const columns: ListingColumn<Grant>[] = [
    ['User', (g) => g.user, 'name'],
    ['Access', (g) => levels.find(([id]) => id === g.access)?.[1], 'narrow'],
    [<span class="hidden">Actions</span>, (g) => <button type="button" class="text" aria-label={`Revoke the access of ${g.user}`} onClick={() => void change('DELETE', g.user)}>Revoke</button>, 'narrow'],
  ]
  return (
    <Dialog title={`Access to ${shown(parent.name)}`}>
      <form onSubmit={(e) => void grant(e)}>
        <Listing label="Grants" loaded={loaded} columns={columns} keyOf={(g) => g.user} empty={<p>No other user has access.</p>} />
        <Field label="User" name="user" required />
        <Select label="Access" name="access" options={levels} />
        <p class="quiet">
          Readers also see old versions and deleted files. Writers can add, replace and delete files, but cannot erase their versions. What they write counts against the owner's quota.
        </p>
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <button type="button" onClick={closeDialog}>Done</button>
          <button type="submit" class="primary">Grant</button>
        </footer>
      </form>
    </Dialog>
  )
}
