// The newest safe run of a collection, and how far its running backup is.
import { useEffect } from 'preact/hooks'
import type { CollectionWithVerdict, QueueJob, RunSafety } from '../api/generated'
import { useResource, type Items } from '../live/resource'
import { bytes, count, plural } from '../words/amounts'
import { capitalized } from '../words/names'
import { runTime } from '../words/time'

const progressMs = 3000

/** The sentences of `weir status`. Empty if there is nothing to say. */
export function runHeadline({ safe, recoverable, shortfall, newest, obstacle, pendingFiles, laterChanges }: RunSafety): string {
  if (!newest) return ''
  if (obstacle) return newest.isBackup ? `No run is safe. ${obstacle}` : ''
  const named = shortfall ? recoverable : safe
  const later = pendingFiles ? `${plural(pendingFiles, 'file')} ${pendingFiles === 1 ? 'is on its' : 'are on their'} way.` : safe && laterChanges && 'Later changes are not safe yet.'
  return [
    !named ? 'No run is safe.' : shortfall ? `${capitalized(runTime(named.started))} can be recovered. ${shortfall}` : `Safe as of ${runTime(named.started)}.`,
    named?.failed && `That run left out ${plural(named.failed, 'path')}.`,
    named?.busy && `${plural(named.busy, 'file')} changed while being read.`,
    !shortfall && later,
  ].filter(Boolean).join(' ')
}

function Progress({ parent }: { parent: CollectionWithVerdict }) {
  const { value, reload } = useResource<Items<QueueJob>>('/queue/jobs', ['queue'])
  const done = value?.items.find((job) => job.progress && job.target === parent.name && job.owner === parent.owner)?.progress
  useEffect(() => { // the counters have no events
    const timer = done ? setTimeout(reload, progressMs) : undefined
    return () => clearTimeout(timer)
  }, [value])
  if (!done) return null
  return <> A backup is running: {done.scanning ? 'it is searching the folder for changes' : `${count(done.files)} of ${count(done.totalFiles)} new and changed files, ${bytes(done.bytes)} of ${bytes(done.totalBytes)}`}.</>
}

export function RunHeadline({ parent }: { parent: CollectionWithVerdict }) {
  return <>{runHeadline(parent.runs)}{parent.runs.newest?.state === 'unfinished' && <Progress parent={parent} />}</>
}
