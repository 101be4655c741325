// Closing a bucket commits money, so the dialog shows the estimated cost first.
import { useState } from 'preact/hooks'
import { send, wordsOf } from '../api/http'
import type { Bucket, Estimate } from '../api/types'
import { node } from '../live/node'
import { useRecord } from '../live/record'
import { session } from '../live/session'
import { closeDialog, Dialog } from '../parts/dialog'
import { useSubmit } from '../parts/submit'
import { Bytes, Command, Facts } from '../parts/text'
import { say } from '../parts/toast'
import { ProblemLine } from '../parts/trouble'
import { count, held, usdfc } from '../words/amounts'
import { bucketTitle } from '../words/names'
import { weir } from '../words/shell'
import { exactSpan } from '../words/time'

function UpperBoundNote() {
  const { value } = useRecord<{ enabled: boolean }>({ path: '/data-reduction', concerns: () => false })
  return value?.enabled ? <p class="quiet">These are upper bounds: data reduction can make encrypted pieces smaller.</p> : null
}

function EstimateFacts({ estimate: e }: { estimate: Estimate }) {
  const span = (epochs: number) => exactSpan(epochs * (node.value?.epochSeconds || 30))
  return (
    <>
      <Facts
        rows={[
          ['Estimated cost', <><b>{e.terms.map((t) => t.priceText).join(', and ')}</b> <span class="quiet">at current prices, excluding gas</span></>],
          ...(e.warm ? [['Fees', `Up to ${usdfc(e.warm.fees)}, once`] as [string, string]] : []),
          ['Copies', count(e.copies)],
          ['Term', e.terms.map((t) => t.termText).join(', and ')],
          ['Data', <Bytes n={e.size} />],
          ['Padded size', <><Bytes n={e.paddedSize} /> <span class="quiet">({e.paddingPercent} % padding)</span></>],
          ['Total upload', <Bytes n={e.uploadBytes} />],
          ...(e.budget ? [['Budget left', `${held(e.budget.remaining)} of ${held(e.budget.limit)} per ${span(e.budget.period)}`] as [string, string]] : []),
        ]}
      />
      {e.warm && <UpperBoundNote />}
      <ProblemLine problem={e.problem} />
      {e.providers.length < e.copies && <p class="wait">The estimate covers only {e.providers.length} of the {e.copies} copies.</p>}
    </>
  )
}

export function CloseBucket({ bucket: b }: { bucket: Bucket }) {
  const estimate = useRecord<Estimate>({ path: '/estimate', params: { bucket: b.id }, concerns: (c) => c.key === b.id && c.record?.ready === 'open', pace: 2000 })
  const [allowPadding, setAllowPadding] = useState(false)
  const [error, setError] = useState('')
  const { busy, submit } = useSubmit(async () => {
    try {
      await send('POST', `/buckets/${b.id}/close`, allowPadding ? { allowPadding } : undefined)
      closeDialog()
      say('The bucket was closed and is being packed.')
    } catch (problem) {
      setError(wordsOf(problem))
    }
  })
  const needsApproval = !!estimate.value?.needsApproval
  return (
    <Dialog title={`Close bucket ${bucketTitle(b.name)}?`}>
      <form onSubmit={submit}>
        <p>Weir packs the contents and proposes deals for them. Later uploads go to a new bucket with the same name.</p>
        {estimate.loading && <p class="waiting" role="status">Estimating the cost…</p>}
        {estimate.error && <p class="wait">The cost could not be estimated. {estimate.error.message}</p>}
        {estimate.value && <EstimateFacts estimate={estimate.value} />}
        {needsApproval && <p class="wait">The piece will be mostly padding, so its deals wait for the operator's approval.</p>}
        {needsApproval && session.value?.admin && (
          <label class="check"><input type="checkbox" checked={allowPadding} onChange={(e) => setAllowPadding(e.currentTarget.checked)} /> Approve the padding now</label>
        )}
        {error && <p class="problem" role="alert">{error}</p>}
        <footer>
          <Command line={weir('bucket close', [b.name || 'global'], { 'allow-padding': allowPadding })} />
          <button type="button" onClick={closeDialog}>Cancel</button>
          <button type="submit" class="primary" disabled={busy || estimate.loading}>Close and pack</button>
        </footer>
      </form>
    </Dialog>
  )
}
