// Approves the deals of a piece that waits because it is mostly padding.
import { at, send } from '../api/http'
import type { Problem } from '../api/types'
import { session } from '../live/session'
import { Confirm } from '../parts/confirm'
import { ask } from '../parts/dialog'
import { shortCid } from '../words/names'
import { weir } from '../words/shell'

/** Renders nothing unless `problem` asks for approval and the operator is signed in. */
export function ApproveButton({ piece, problem }: { piece: string; problem: Problem }) {
  if (problem.code !== 'needs-approval' || !session.value?.admin || at.value !== null) return null
  const confirm = () =>
    ask(
      <Confirm
        title={`Approve piece ${shortCid(piece, 12)}?`}
        verb="Approve and pay"
        command={weir('piece approve', [piece])}
        run={() => send('POST', `/pieces/${piece}/approve`)}
        done="The piece was approved."
      >
        <p>{problem.message}</p>
        <p>Providers charge for the padded size. Published deals cannot be cancelled.</p>
      </Confirm>,
    )
  return <button type="button" class="primary" onClick={confirm}>Approve…</button>
}
