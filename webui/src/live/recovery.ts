// The operator's checks of what the seed words would recover. Their warnings need attention once the node has data.
import { computed, effect, signal } from '@preact/signals'
import type { CatalogStatus } from '../api/generated'
import { asError, at, getNow, type ApiError } from '../api/http'
import { route } from '../routes'
import { generation, onTransaction } from './feed'
import { session } from './session'
import { summary } from './summary'
import { throttle } from './throttle'

export const recoveryChecks = signal<CatalogStatus['checks']>([])
export const recoveryError = signal<ApiError | null>(null)

const applies = computed(() => !!session.value?.admin && at.value === null && (summary.value?.contents.count ?? 0) > 0)
const isOnOverview = computed(() => !route.value.parts[0])

export const recoveryWarnings = computed(() => (applies.value ? recoveryChecks.value.filter((c) => c.status === 'warning') : []))
export const attentionCount = computed(() => (summary.value?.needs ?? 0) + recoveryWarnings.value.length)

function load(): void {
  if (!applies.peek()) return
  getNow<CatalogStatus>('/catalog').then(
    ({ checks }) => ((recoveryChecks.value = checks), (recoveryError.value = null)),
    (problem) => (recoveryError.value = asError(problem)),
  )
}

/** The node reads every piece record for a response, so pages that show only the count ask rarely. */
export function followRecovery(): void {
  const [soon, rarely] = [throttle(5000, load), throttle(60_000, load)]
  onTransaction(() => (isOnOverview.peek() ? soon() : rarely()))
  effect(() => {
    void generation.value
    if (applies.value && (isOnOverview.value || recoveryChecks.peek().length === 0)) load()
  })
}
