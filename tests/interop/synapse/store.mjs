// Stores two pieces with the Synapse SDK, reads them back, removes one and ends the set. Argument: the control URL.
import assert from 'node:assert/strict'
import { devnet } from '@filoz/synapse-core/chains'
import { Synapse } from '@filoz/synapse-sdk'
import { http, parseUnits } from 'viem'
import { generatePrivateKey, privateKeyToAccount } from 'viem/accounts'

const control = process.argv[2]

async function command(path, body) {
  const response = await fetch(`${control}/devnet/${path}`, body && { method: 'POST', body: JSON.stringify(body) })
  assert.equal(response.status, 200, await response.clone().text())
  return response.json()
}

const { contracts } = await command('warm')
const names = {
  usdfc: 'token', filecoinPay: 'pay', fwss: 'service', fwssView: 'view', serviceProviderRegistry: 'registry',
  pdp: 'verifier', endorsements: 'endorsements',
}
const chain = { ...devnet, blockTime: 1000, contracts: { ...devnet.contracts } }
for (const [theirs, ours] of Object.entries(names))
  chain.contracts[theirs] = { ...devnet.contracts[theirs], address: contracts[ours] }

const account = privateKeyToAccount(generatePrivateKey())
const synapse = Synapse.create({ chain, account, transport: http(`${control}/rpc/v1`), source: 'interop' })

async function landed(hash) {
  assert.equal((await synapse.client.waitForTransactionReceipt({ hash })).status, 'success')
}

for (const amount of ['10FIL', '100USDFC']) await command('fund', { address: account.address, amount })
await assert.rejects(synapse.payments.withdraw({ amount: 1n }))
await landed(await synapse.payments.depositWithPermitAndApproveOperator({ amount: parseUnits('10', 18) }))
assert.equal(await synapse.payments.balance(), parseUnits('10', 18))

// This version of the SDK signs the provider's account as the payee, so it needs the provider that is its own payee. It
// also predates two members of the service's record of a set and cannot find a set again, so one context does everything.
const context = await synapse.storage.createContext({ providerId: 5n })
const stored = []
for (const size of [1000, 300_000]) {
  const data = Uint8Array.from({ length: size }, (_, i) => i % 251)
  const { pieceCid, copies } = await context.upload(data, { pieceMetadata: { name: `${size}` } })
  assert.equal(copies.length, 1)
  assert.deepEqual(await context.download({ pieceCid }), data)
  stored.push(pieceCid.toString())
}
let [set, ...others] = (await command('warm')).sets
assert.deepEqual([set.pieces.map((piece) => piece.cid), set.metadata.source, others], [stored, 'interop', []])

await landed(await context.deletePiece({ piece: 0n }))
await command('advance', { epochs: 500 })
const left = []
for await (const piece of context.getPieces()) left.push(piece.pieceCid.toString())
assert.deepEqual(left, stored.slice(1))

await landed(await context.terminate())
set = (await command('warm')).sets[0]
assert.ok(set.end > 0 && set.provenPeriods > 0)
