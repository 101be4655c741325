// The newest safe run of a collection, and how far its running backup is.
import { useEffect } from 'preact/hooks'
import type { CollectionWithVerdict, QueueJob, RunSafety } from '../api/generated'
import { useResource, type Items } from '../live/resource'
import { bytes, count, plural } from '../words/amounts'
import { runTime } from '../words/time'

const progressMs = 3000

/** The sentences of `weir status`. Empty if there is nothing to say. */
export function runHeadline({ safe, newest, obstacle, pendingFiles, laterChanges }: RunSafety): string {
  if (!newest) return ''
  if (obstacle) return newest.isBackup ? `No run is safe. ${obstacle}` : ''
  return [
    safe ? `Safe as of ${runTime(safe.started)}.` : 'No run is safe.',
    safe?.failed && `That run left out ${plural(safe.failed, 'path')}.`,
    safe?.busy && `${plural(safe.busy, 'file')} changed while being read.`,
    pendingFiles ? `${plural(pendingFiles, 'file')} ${pendingFiles === 1 ? 'is on its' : 'are on their'} way.` : safe && laterChanges && 'Later changes are not safe yet.',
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
