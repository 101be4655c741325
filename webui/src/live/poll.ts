// Repeats a request whose response can change without an event.

/**
 * Calls `load` again `pauseMs()` after each call has ended, and returns the function that stops it.
 * A hidden tab makes no requests, and makes up for a missed one when it is shown. `load` must not reject.
 */
export function poll(pauseMs: () => number, load: () => Promise<void>, firstPauseMs = pauseMs()): () => void {
  let isStopped = false
  const run = async () => {
    if (isStopped) return
    if (document.hidden) return document.addEventListener('visibilitychange', run, { once: true })
    await load()
    setTimeout(run, pauseMs())
  }
  setTimeout(run, firstPauseMs)
  return () => void (isStopped = true)
}
