// Errors and empty states teach: what happened, what it means for the data,
// what to do, and the command line that does the same.
import type { ComponentChildren } from 'preact'
import type { ApiError } from '../api/http'
import type { Problem } from '../api/types'
import { firstSentence } from '../words/ffs'
import { Command, Said } from './text'

const meanings: Record<string, string> = {
  unreachable: 'Stored data is not affected. This page resumes when the node is back.',
  'not-found': 'It may have been deleted, or the link may be wrong.',
  compacted: 'The journal is kept for a limited time. Older revisions have been compacted.',
  'disk-full': 'Stored data is not affected. New data is rejected until disk space is freed.',
  'shutting-down': 'The node is shutting down. Stored data is not affected.',
  overloaded: 'The node is busy. Try again in a moment.',
  forbidden: 'Nothing was changed.',
}

export function Trouble({ error, command, retry }: { error: ApiError; command?: string; retry?: () => void }) {
  return (
    <div class="trouble" role="alert">
      <p>
        <b>{error.message}</b>
      </p>
      {meanings[error.code] && <p>{meanings[error.code]}</p>}
      {(error.value || error.limit) && (
        <p class="quiet">
          {error.value && <>Value: {error.value}. </>}
          {error.limit && <>Limit: {error.limit}.</>}
        </p>
      )}
      <p class="row">
        {retry && (
          <button type="button" onClick={retry}>
            Try again
          </button>
        )}
        {command && <Command line={command} />}
      </p>
    </div>
  )
}

export function Empty({ title, children, command }: { title: string; children?: ComponentChildren; command?: string }) {
  return (
    <div class="empty">
      <p>
        <b>{title}</b>
      </p>
      {children && <p>{children}</p>}
      {command && (
        <p>
          <Command line={command} />
        </p>
      )}
    </div>
  )
}

export function hasProblem(problem: Problem | undefined | null): problem is Problem {
  return !!problem && !!problem.code && problem.code !== 'none'
}

/// The node's own words about what is wrong with a thing.
export function ProblemLine({ problem }: { problem: Problem | undefined | null }) {
  if (!hasProblem(problem)) return null
  const [first, rest] = firstSentence(problem.message)
  return (
    <div class="problem">
      <span class="code">{problem.code}</span> <Said text={first} />
      {rest && <details><summary>Full message</summary><Said text={rest} /></details>}
    </div>
  )
}

export function Waiting() {
  return (
    <p class="waiting" role="status">
      Loading…
    </p>
  )
}
