// Before something is given up: what will be lost, what will still exist, the
// command that does the same. What cannot be undone needs the name typed.
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { asError, wordsOf } from '../api/http'
import { firstOf, typable } from '../words/shown'
import { closeDialog, Dialog } from './dialog'
import { useSubmit } from './submit'
import { Command } from './text'
import { say } from './toast'

export interface ConfirmProps {
  title: string
  lost?: string[]
  kept?: string[]
  children?: ComponentChildren
  /// Offered after the node has refused the action as unsafe.
  force?: { label: string; command: string }
  /// To be typed; left out when the act can be undone.
  name?: string
  verb: string
  command: string
  run: (force: boolean) => Promise<void>
  done: string
}

export function Confirm({ title, lost, kept, children, force, name, verb, command, run, done }: ConfirmProps) {
  const [typed, setTyped] = useState('')
  const [error, setError] = useState('')
  const [refused, setRefused] = useState(false)
  const [forced, setForced] = useState(false)
  // Nobody can type what cannot be seen.
  const wanted = name === undefined ? undefined : firstOf(name) || verb
  const part = !!wanted && wanted.length < typable(name!).length
  const ready = wanted === undefined || typable(typed) === wanted || typable(typed) === typable(name!)
  const { busy, submit } = useSubmit(async () => {
    if (!ready) return
    try {
      await run(forced)
      closeDialog()
      say(done)
    } catch (problem) {
      setError(wordsOf(problem))
      if (asError(problem).code === 'precondition') setRefused(true)
    }
  })
  return (
    <Dialog title={title}>
      <form onSubmit={submit}>
        {children}
        {lost && <><h3>What will be lost</h3><ul class="loss">{lost.map((l) => <li key={l}>{l}</li>)}</ul></>}
        {kept && <><h3>What will be kept</h3><ul>{kept.map((k) => <li key={k}>{k}</li>)}</ul></>}
        {wanted !== undefined && (
          <label>
            <span>
              {part ? 'To confirm, type the start of the name:' : 'To confirm, type'} <b class="name"><bdi>{wanted}</bdi></b>
            </span>
            <input type="text" value={typed} autocomplete="off" spellcheck={false} onInput={(e) => setTyped(e.currentTarget.value)} />
          </label>
        )}
        {error && <p class="problem" role="alert">{error}</p>}
        {force && refused && <label class="check"><input type="checkbox" checked={forced} onChange={(e) => setForced(e.currentTarget.checked)} /> {force.label}</label>}
        <footer>
          <Command line={force && forced ? force.command : command} />
          <button type="button" onClick={closeDialog}>Cancel</button>
          <button type="submit" class={wanted === undefined && !forced ? 'primary' : 'danger'} disabled={busy || !ready}>{verb}</button>
        </footer>
      </form>
    </Dialog>
  )
}
