// Pages whose script is downloaded when they are first opened, so that a new page does not slow down the others.
import { signal } from '@preact/signals'
import type { FunctionComponent } from 'preact'
import { useEffect } from 'preact/hooks'
import { ApiError } from '../api/http'
import { returns } from '../live/again'
import { Trouble, Waiting } from './trouble'

const notLoaded = new ApiError(0, 'script', 'This page could not be loaded. The node is unreachable, or it was upgraded.')

/** A browser remembers a failed import, so this reloads the dashboard when the node is back. */
function NotLoaded() {
  useEffect(() => {
    const before = returns.peek()
    return returns.subscribe((now) => now !== before && location.reload())
  }, [])
  return <Trouble error={notLoaded} retry={() => location.reload()} />
}

/** Returns a component that shows the one that `load` imports. */
export function lazy<Props extends object>(load: () => Promise<FunctionComponent<Props>>): FunctionComponent<Props> {
  const state = signal<{ Page?: FunctionComponent<Props>; failed?: boolean }>({})
  let started = false
  return (props) => {
    if (!started) load().then((Page) => (state.value = { Page }), () => (state.value = { failed: true }))
    started = true
    const { Page, failed } = state.value
    return Page ? <Page {...props} /> : failed ? <NotLoaded /> : <Waiting />
  }
}
