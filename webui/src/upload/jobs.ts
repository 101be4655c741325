// Uploads under way, one content after the other. What failed can be tried
// again for as long as this page is open.
import { signal } from '@preact/signals'
import { wordsOf } from '../api/http'
import { deliver, type Target } from './deliver'
import { noteSecrets } from './secrets'
import type { Parcel } from './walk'

export interface Job {
  key: number
  name: string
  files: number
  filesDone: number
  bytes: number
  sent: number
  startedAt: number
  /// reading: the browser looks what is in the folder; held: the node is away or asks to wait.
  state: 'reading' | 'waiting' | 'sending' | 'held' | 'closing' | 'done' | 'failed' | 'cancelled'
  problem: string
  content: string
}

export const jobs = signal<Job[]>([])

const controls = new Map<number, { abort: AbortController; parcel: Parcel; to: Target }>()
let nextKey = 1
let tail: Promise<void> = Promise.resolve()
let reading: Promise<void> = Promise.resolve()

export function isUnderWay(j: Job): boolean {
  return j.state === 'reading' || j.state === 'waiting' || j.state === 'sending' || j.state === 'held' || j.state === 'closing'
}

/// A folder without a file fails for good.
export function canTryAgain(j: Job): boolean {
  return j.state === 'failed' && j.files > 0
}

export function canCancel(j: Job): boolean {
  return isUnderWay(j) && j.state !== 'closing'
}

function change(key: number, part: Partial<Job>): void {
  jobs.value = jobs.value.map((j) => (j.key === key ? { ...j, ...part } : j))
}

function jobOf(key: number): Job | undefined {
  return jobs.peek().find((j) => j.key === key)
}

async function run(key: number): Promise<void> {
  const control = controls.get(key)
  if (!control || jobOf(key)?.state !== 'waiting') return
  const { parcel, to, abort } = control
  try {
    const content = await deliver(parcel, to, abort.signal, (progress) => !abort.signal.aborted && change(key, progress))
    change(key, { state: 'done', content: content.id })
    clearLater()
  } catch (e) {
    if (!abort.signal.aborted) change(key, { state: 'failed', problem: wordsOf(e) })
  }
}

function queue(key: number): void {
  const control = controls.get(key)
  if (control) noteSecrets(control.parcel)
  tail = tail.then(() => run(key))
}

/// What a parcel is, once it is known what is in it.
function contentsOf({ files }: Parcel): Pick<Job, 'files' | 'bytes' | 'state' | 'problem'> {
  const bytes = files.reduce((sum, f) => sum + f.file.size, 0)
  if (files.length > 0) return { files: files.length, bytes, state: 'waiting', problem: '' }
  return { files: 0, bytes, state: 'failed', problem: 'The folder contains no files.' }
}

const drawEvery = 100

async function read(key: number): Promise<void> {
  const { parcel, abort } = controls.get(key)!
  let drawn = performance.now()
  const tell = () => {
    abort.signal.throwIfAborted()
    if (performance.now() - drawn < drawEvery) return
    drawn = performance.now()
    change(key, { files: parcel.files.length })
  }
  try {
    tell()
    await parcel.read!(tell)
    tell()
    change(key, contentsOf(parcel))
    queue(key)
  } catch (e) {
    if (!abort.signal.aborted) change(key, { files: 0, state: 'failed', problem: `The browser could not read the folder: ${(e as Error).message}` })
  }
}

export function enqueue(parcels: Parcel[], to: Target = {}): void {
  const added = parcels.map((parcel): Job => {
    const key = nextKey++
    controls.set(key, { abort: new AbortController(), parcel, to })
    const known = parcel.read ? { files: 0, bytes: 0, state: 'reading' as const, problem: '' } : contentsOf(parcel)
    return { key, name: parcel.name, filesDone: 0, sent: 0, startedAt: 0, content: '', ...known }
  })
  jobs.value = [...jobs.value, ...added]
  for (const { key, state } of added) {
    if (state === 'reading') reading = reading.then(() => read(key))
    else queue(key)
  }
}

export function cancel(all: Job[]): void {
  const keys = new Set(all.filter(canCancel).map((j) => j.key))
  jobs.value = jobs.value.map((j) => (keys.has(j.key) ? { ...j, state: 'cancelled' } : j))
  for (const key of keys) controls.get(key)?.abort.abort()
}

export function again(all: Job[]): void {
  const keys = new Set(all.filter(canTryAgain).map((j) => j.key))
  jobs.value = jobs.value.map((j) => (keys.has(j.key) ? { ...j, state: 'waiting', problem: '' } : j))
  for (const key of keys) queue(key)
}

const goneAfter = 8000
let clearTimer: ReturnType<typeof setTimeout> | undefined

/// The panel goes by itself when all went well and nothing is left to read.
function clearLater(): void {
  clearTimeout(clearTimer)
  clearTimer = setTimeout(() => jobs.peek().every((j) => j.state === 'done') && clearEnded(), goneAfter)
}

export function clearEnded(): void {
  for (const j of jobs.value) if (!isUnderWay(j)) controls.delete(j.key)
  jobs.value = jobs.value.filter(isUnderWay)
}

/// Whether closing the page would lose something.
export function busy(): boolean {
  return jobs.peek().some((j) => isUnderWay(j) || canTryAgain(j))
}
