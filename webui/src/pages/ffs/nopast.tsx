import { at } from '../../api/http'
import { Empty } from '../../parts/trouble'

/// Jobs and logs have no past that could be looked at.
export function NoPast() {
  return (
    <Empty title="FFS pages are not available for past revisions.">
      <button type="button" class="as-link" onClick={() => (at.value = null)}>Return to the present</button>
    </Empty>
  )
}
