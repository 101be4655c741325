// A dialog with a few named fields, and the helpers of actions that need no dialog.
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { wordsOf } from '../api/http'
import { closeDialog, Dialog } from './dialog'
import { useSubmit } from './submit'
import { say } from './toast'

export type Fields = Record<string, string>

export interface FormDialogProps {
  title: string
  verb: string
  children: ComponentChildren
  /** Gets the fields that are not empty. It may return a function that opens the next dialog. */
  run: (fields: Fields) => Promise<(() => void) | void>
}

export function FormDialog({ title, verb, children, run }: FormDialogProps) {
  const [error, setError] = useState('')
  let fields: Fields = {}
  const { busy, submit } = useSubmit(async () => {
    try {
      ;((await run(fields)) || closeDialog)()
    } catch (problem) {
      setError(wordsOf(problem))
    }
  })
  const onSubmit = (e: Event) => {
    fields = Object.fromEntries([...new FormData(e.currentTarget as HTMLFormElement)].filter(([, value]) => value)) as Fields
    void submit(e)
  }
  return (
    <Dialog title={title}>
      <form onSubmit={onSubmit}>
        {children}
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <button type="button" onClick={closeDialog}>Cancel</button>
          <button type="submit" class="primary" disabled={busy}>{verb}</button>
        </footer>
      </form>
    </Dialog>
  )
}

interface FieldProps { label: string; name: string; value?: string; hint?: string; required?: boolean; secret?: boolean }

export function Field({ label, name, value, hint, required, secret }: FieldProps) {
  return (
    <label>
      {label}
      <input type={(secret ? 'password' : 'text') as 'text'} name={name} defaultValue={value} placeholder={hint} required={required} autocomplete={secret ? 'new-password' : 'off'} spellcheck={false} />
    </label>
  )
}

export function Select({ label, name, options, onChange }: { label: string; name: string; options: [value: string, text: string][]; onChange?: (value: string) => void }) {
  return (
    <label>
      {label}
      <select name={name} onChange={(e) => onChange?.(e.currentTarget.value)}>
        {options.map(([value, text]) => <option key={value} value={value}>{text}</option>)}
      </select>
    </label>
  )
}

/** Reports the outcome of a request in a toast. */
export function report(request: Promise<unknown>, done: string): void {
  request.then(() => say(done), (problem) => say(wordsOf(problem), true))
}
