// How close a bucket is to being packed: one labelled bar for its size and one for its age.
import type { Bucket } from '../api/types'
import { fillWords } from '../parts/bucketage'
import { share } from '../words/amounts'

export function Bar({ part, label }: { part: number; label: string }) {
  const filled = Math.min(1, part)
  return (
    <span class="level-bar" role="img" aria-label={`${label}: ${share(filled, 1)} of its limit`}>
      {filled > 0 && <span style={{ width: `${100 * filled}%` }} />}
    </span>
  )
}

/** `age` is the part of the bucket's time that has passed, or null if it has no due time. */
export function Level({ bucket, age }: { bucket: Bucket; age: number | null }) {
  const waits = bucket.state === 'init' && bucket.ready === 'open' && age !== null
  return (
    <span class="level">
      <span class="quiet">Size</span>
      <span>{fillWords(bucket)}</span>
      {bucket.threshold > 0 && <Bar part={bucket.size / bucket.threshold} label="Size" />}
      {waits && <><span class="quiet">Time</span><span>{share(age, 1)} has passed</span><Bar part={age} label="Age" /></>}
    </span>
  )
}
