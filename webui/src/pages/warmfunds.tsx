// The rent of warm storage and how long its funds last. Only the operator of a node that uses it sees this.
import type { WarmAccount } from '../api/generated'
import { useRecord } from '../live/record'
import { Command, EpochTime, Facts } from '../parts/text'
import { ProblemLine } from '../parts/trouble'
import { usdfc } from '../words/amounts'

/// Each answer costs the node several calls to the chain.
const pace = 15000

export function WarmFunds() {
  const { value: account } = useRecord<WarmAccount>({ path: '/warm', concerns: (c) => c.table.startsWith('warm'), pace })
  if (!account || account.readAt < 0) return null
  const unproven = account.sets.filter((set) => set.unprovenSince >= 0).length
  return (
    <section aria-label="Warm storage">
      <h2>Warm storage</h2>
      <ProblemLine problem={account.problem} />
      <Facts
        rows={[
          ['Rent', `${usdfc(account.rent)} a month`],
          ['Free funds', `${usdfc(account.available)} of ${usdfc(account.funds)}`],
          ['Top up by', <EpochTime epoch={account.topUpBy} />],
          ['Kept until', <EpochTime epoch={account.keptUntil} />],
          ['Last proof', <EpochTime epoch={Math.max(-1, ...account.sets.map((set) => set.provenAt))} />],
          ['Data sets', unproven > 0 ? <span class="wait">{unproven} of {account.sets.length} missed a proof</span> : String(account.sets.length)],
        ]}
      />
      <p><Command line="weir wallet deposit 10USDFC" /></p>
    </section>
  )
}
