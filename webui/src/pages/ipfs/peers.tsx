// The node's IPFS peers, with live traffic.
import { useEffect } from 'preact/hooks'
import type { Peering, Swarm } from '../../api/generated'
import { at } from '../../api/http'
import { useRecord } from '../../live/record'
import { rateOf, useSwarm, type SwarmSample } from '../../live/swarm'
import { Answer } from '../../parts/answer'
import { ask } from '../../parts/dialog'
import { Bytes, Cid, Command, Facts } from '../../parts/text'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { link } from '../../routes'
import { count, rate } from '../../words/amounts'
import { shown } from '../../words/shown'
import { act, ConnectDialog, PeeringSection } from './peering'
import { Traffic } from './traffic'

function PeerTable({ before, now }: { before?: SwarmSample; now: SwarmSample }) {
  if (now.items.length === 0)
    return <Empty title="No peer is connected." command="weir swarm connect MULTIADDR">To join the public network, start the node with --bootstrap public.</Empty>
  return (
    <table class="small stacks" aria-label="Peers">
      <thead><tr><th>Peer</th><th>Connection</th><th class="right">Received</th><th class="right">Sent</th><th><span class="hidden">Actions</span></th></tr></thead>
      <tbody>
        {[...now.items].sort((a, b) => a.id.localeCompare(b.id)).map((p) => (
          <tr key={p.id}>
            <td class="first"><Cid cid={p.id} head={12} /><div class="quiet">{shown(p.agent)}{p.allowed && ' · may read all blocks'}</div></td>
            <td class="value">{p.address}<div class="quiet">{p.direction}, {p.security}</div></td>
            {(['bytesReceived', 'bytesSent'] as const).map((counter) => (
              <td key={counter} class="right" data-label={counter === 'bytesSent' ? 'Sent' : 'Received'}>
                <Bytes n={p[counter]} /><div class="quiet">{rate(rateOf(before, now, counter, p.id))}</div>
              </td>
            ))}
            <td class="right"><button type="button" class="text" onClick={() => act('DELETE', `/swarm/peers/${p.id}`)}>Disconnect</button></td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function Connected() {
  const { samples, error } = useSwarm()
  const now = samples.at(-1)
  const peering = useRecord<Peering>({ path: '/peering', concerns: () => false })
  useEffect(() => void (now && peering.reload()), [now?.items.map((p) => p.id).join()])
  if (error) return <Trouble error={error} command="weir swarm peers" />
  if (!now) return <Waiting />
  return (
    <>
      <Answer big={count(now.items.length)} sentence={now.items.length === 1 ? 'peer is connected' : 'peers are connected'}
        more={now.share === 'all' ? 'Every peer can fetch every block of this node.' : 'Peers can fetch only the data that is marked public.'}>
        <a class="button" href={link('dag')}>Explore a DAG</a>
        <a class="button" href={link('pins')}>Pins</a>
        <button type="button" class="primary" onClick={() => ask(<ConnectDialog done={peering.reload} />)}>Connect to a peer</button>
      </Answer>
      <div class="halves">
        <div>
          <Traffic samples={samples} />
          <PeerTable before={samples.at(-2)} now={now} />
        </div>
        <div>
          <section aria-label="This node">
            <h2>This node</h2>
            <Facts rows={[
              ['Peer ID', <Cid cid={now.id} head={16} />],
              ['Addresses', now.addresses.map((a) => <div key={a}><Command line={a} /></div>)],
              ['Blocks received', count(now.blocksReceived)],
              ['Blocks sent', count(now.blocksSent)],
            ]} />
          </section>
          {peering.value && <PeeringSection peering={peering.value} reload={peering.reload} />}
        </div>
      </div>
    </>
  )
}

function Present() {
  const swarm = useRecord<Swarm>({ path: '/swarm', concerns: () => false })
  if (!swarm.value) return swarm.error ? <Trouble error={swarm.error} command="weir swarm id" retry={swarm.reload} /> : <Waiting />
  if (swarm.value.enabled) return <Connected />
  return (
    <>
      <Answer big="Off" sentence="This node is not on an IPFS network.">
        <a class="button" href={link('dag')}>Explore a DAG</a>
      </Answer>
      <Empty title="The swarm is off." command="weir node --data DIR --swarm /ip4/0.0.0.0/tcp/4001 --bootstrap public">
        With a swarm address the node can fetch CIDs from peers and serve them the data that you mark public.
      </Empty>
    </>
  )
}

export function PeersPage() {
  if (at.value === null) return <Present />
  return <Empty title="Peers are not available for past revisions."><button type="button" class="as-link" onClick={() => (at.value = null)}>Return to the present</button></Empty>
}
