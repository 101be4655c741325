// The operator's checks of what the seed words would recover. The overview shows them once the node has data.
import { computed, effect, signal } from '@preact/signals'
import type { CatalogStatus } from '../api/generated'
import { asError, at, getNow, type ApiError } from '../api/http'
import { isOnOverview } from '../routes'
import { generation, onTransaction } from './feed'
import { session } from './session'
import { summary } from './summary'
import { throttle } from './throttle'

const allChecks = signal<CatalogStatus['checks']>([])
export const recoveryError = signal<ApiError | null>(null)

const applies = computed(() => !!session.value?.admin && isOnOverview.value && at.value === null && (summary.value?.contents.count ?? 0) > 0)

/** The catalog's state and the warnings. Paused payments are a condition, and are listed with those. */
export const recoveryChecks = computed(() =>
  applies.value ? allChecks.value.filter((c) => c.name === 'catalog' || (c.status === 'warning' && c.name !== 'payments')) : [],
)

function load(): void {
  if (!applies.peek()) return
  getNow<CatalogStatus>('/catalog').then(
    ({ checks }) => ((allChecks.value = checks), (recoveryError.value = null)),
    (problem) => (recoveryError.value = asError(problem)),
  )
}

/** The node reads every piece record for a response. */
export function followRecovery(): void {
  onTransaction(throttle(5000, load))
  effect(() => {
    void generation.value
    if (applies.value) load()
  })
}
