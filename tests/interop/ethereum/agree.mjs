// agree.mjs DRIVER viem | agree.mjs DRIVER anvil ANVIL. The ABIs and the permissions come from the Synapse SDK, except
// those that this version of it lacks.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import * as Abis from '@filoz/synapse-core/abis'
import { calibration } from '@filoz/synapse-core/chains'
import * as Piece from '@filoz/synapse-core/piece'
import * as Sign from '@filoz/synapse-core/typed-data'
import * as viem from 'viem'
import { mnemonicToAccount } from 'viem/accounts'
import { startAnvil, startDriver } from './driver.mjs'

const [program, mode, anvil] = process.argv.slice(2)
const words = 'legal winner thank year wave sausage worth useful legal winner thank yellow'
const account = mnemonicToAccount(words)
const chainId = calibration.id
const service = viem.getAddress(calibration.contracts.fwss.address)
const [view, verifier, pay, registry, token, payee] = [1, 2, 3, 4, 5, 6].map((n) => viem.getAddress(`0x${`a${n}`.repeat(20)}`))
const numbered = (size) => Uint8Array.from({ length: size }, (_, i) => i % 251)
const pieceCids = [1000, 127, 70000].map((size) => Piece.calculate(numbered(size)))
const pieces = pieceCids.map(String)
const huge = 2n ** 255n + 12345n
const abi = [
  ...Abis.fwss, ...Abis.fwssView, ...Abis.serviceProviderRegistry, ...Abis.filecoinPay, ...Abis.pdp, ...Abis.erc20WithPermit,
  ...Abis.providerIdSet, ...viem.parseAbi(['function terminateService(uint256, bytes)']),
]

/** Weir asks for the head before it reads a contract, and then names the tipset before that one. */
const filecoinResults = {
  'Filecoin.StateNetworkName': 'calibrationnet',
  'Filecoin.ChainHead': { Height: 2, Cids: [{ '/': pieces[0] }], Blocks: [{ Timestamp: 0 }] },
}

/** A JSON-RPC server that leaves the Ethereum methods to `answer`. */
async function serveChain(answer) {
  const server = createServer(async (request, response) => {
    const { id, method, params } = JSON.parse(Buffer.concat(await request.toArray()))
    response.end(JSON.stringify({ jsonrpc: '2.0', id, result: filecoinResults[method] ?? await answer({ method, params }) }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return `http://127.0.0.1:${server.address().port}/`
}

/** Decodes each call with the SDK's ABI, and encodes the value in `results` with it. */
function answerAsContracts({ method, params }) {
  if (method !== 'eth_call') return viem.toHex(method === 'eth_chainId' ? chainId : huge)
  const item = abi.find((x) => x.type === 'function' && params[0].data.startsWith(viem.toFunctionSelector(x)))
  const { args = [] } = viem.decodeFunctionData({ abi: [item], data: params[0].data })
  const [contract, expected, value] = results[item.name]
  assert.deepEqual([viem.getAddress(params[0].to), args], [contract, expected], item.name)
  return viem.encodeFunctionResult({ abi: [item], result: value })
}

const capabilities = { serviceURL: 'https://sp.example/', minPieceSizeInBytes: 1024, maxPieceSizeInBytes: huge, ipniIpfs: 1 }
const results = {
  VERSION: [service, [], '1.3.1'],
  viewContractAddress: [service, [], view],
  pdpVerifierAddress: [service, [], verifier],
  paymentsContractAddress: [service, [], pay],
  serviceProviderRegistry: [service, [], registry],
  usdfcTokenAddress: [service, [], token],
  getPDPConfig: [view, [], [240n, 20n, 5n, 0n]],
  name: [token, [], 'USD for Filecoin Community'],
  version: [token, [], '1'],
  nonces: [token, [account.address], 3n],
  balanceOf: [token, [account.address], 11n],
  getAccountInfoIfSettled: [pay, [token, account.address], [2n ** 256n - 1n, 12n, 13n, 14n]],
  operatorApprovals: [pay, [token, account.address, service], [true, 15n, 16n, 17n, 18n, 19n]],
  getApprovedProviders: [view, [0n, 100n], [7n]],
  getProviderIds: [viem.getAddress(calibration.contracts.endorsements.address), [], [7n]],
  getProviderWithProduct: [registry, [7n, 0], {
    providerId: 7n,
    providerInfo: { serviceProvider: view, payee, name: 'Seven', description: 'x'.repeat(70), isActive: true },
    product: { productType: 0, capabilityKeys: Object.keys(capabilities), isActive: true },
    productCapabilityValues: Object.values(capabilities).map((x) => viem.bytesToHex(viem.toBytes(x))),
  }],
  getActivePiecesByCursor: [verifier, [9n, 2n, 100n], [pieceCids.map((x) => ({ data: viem.toHex(x.bytes) })), [2n, 4n, 8n], false]],
  clientNonces: [view, [account.address, huge], (5n << 128n) | 9n],
}

async function hashesAndTransactions(weir) {
  assert.equal(await weir('address', { words }), account.address)
  for (const size of [0, 1, 135, 136, 137, 271, 272, 1000])
    assert.equal(await weir('keccak', { data: viem.toHex(numbered(size)) }), viem.keccak256(numbered(size)))
  // These nonces include signatures whose r or s starts with a zero byte.
  for (let nonce = 0; nonce < 300; nonce++) {
    const [data, value] = [viem.toHex(numbered(nonce)), BigInt(nonce) ** 25n]
    const raw = await account.signTransaction({
      type: 'eip1559', chainId, nonce, to: pay, value, data, gas: 50_000_000n, maxFeePerGas: 200_000n, maxPriorityFeePerGas: BigInt(nonce),
    })
    assert.equal(await weir('transaction', { words, chainId, nonce, to: pay, value, data, gas: 50_000_000, feeCap: 200_000, premium: nonce }), raw)
    assert.deepEqual((await weir('decode', { raw })).map(String), [account.address, chainId, nonce, nonce, 200_000, 50_000_000, pay, value, data].map(String))
  }
}

async function permissions(weir) {
  const client = viem.createWalletClient({ account, chain: calibration, transport: viem.custom({ request: assert.fail }) })
  const metadata = [['source', 'weir'], ['withIPFSIndexing', ''], ['zone', 'é'.repeat(48)]]
  const theirs = { clientDataSetId: huge, nonce: 2n, payee, pieces: pieceCids.map((pieceCid) => ({ pieceCid })) }
  const ours = { words, client: huge, nonce: 2, payee, pieces, metadata }
  assert.equal(await weir('permitCreation', ours),
    await Sign.signCreateDataSetAndAddPieces(client, { ...theirs, metadata: metadata.map(([key, value]) => ({ key, value })) }))
  assert.equal(await weir('permitAddition', ours), await Sign.signAddPieces(client, theirs))
  assert.equal(await weir('permitRemoval', { ...ours, ids: [4, 0, 300] }),
    await Sign.signSchedulePieceRemovals(client, { clientDataSetId: huge, pieceIds: [4n, 0n, 300n] }))
  const termination = await account.signTypedData({
    domain: { name: 'FilecoinWarmStorageService', version: '1', chainId, verifyingContract: service },
    types: { TerminateService: [{ name: 'dataSetId', type: 'uint256' }] }, primaryType: 'TerminateService', message: { dataSetId: 9n },
  })
  assert.equal(await weir('permitTermination', { words, set: 9 }), viem.encodeAbiParameters([{ type: 'bytes' }], [termination]))
}

async function calls(weir) {
  const call = (to, functionName, ...args) => [to, viem.encodeFunctionData({ abi, functionName, args })]
  const { v, r, s } = viem.parseSignature(await account.signTypedData({
    domain: { name: results.name[2], version: '1', chainId, verifyingContract: token }, types: Sign.EIP712Types, primaryType: 'Permit',
    message: { owner: account.address, spender: pay, value: huge, nonce: 3n, deadline: 99n },
  }))
  const [deposit, permit] = [{ words, amount: huge, deadline: 99 }, [token, account.address, huge, 99n, Number(v), r, s]]
  const limits = { rate: 1, lockup: 2, period: 3 }
  assert.deepEqual(await weir('deposit', deposit), call(pay, 'depositWithPermit', ...permit))
  assert.deepEqual(await weir('deposit', { ...deposit, ...limits }), call(pay, 'depositWithPermitAndApproveOperator', ...permit, service, 1n, 2n, 3n))
  assert.deepEqual(await weir('approve', limits), call(pay, 'setOperatorApproval', token, service, true, 1n, 2n, 3n))
  assert.deepEqual(await weir('withdraw', { amount: huge }), call(pay, 'withdraw', token, huge))
  assert.deepEqual(await weir('giveNotice', { set: 9 }), call(service, 'terminateService', 9n, '0x'))
  assert.deepEqual(await weir('settle', { rail: 4, at: 5 }), call(pay, 'settleRail', 4n, 5n))
}

async function reads(weir) {
  assert.deepEqual(await weir('account', { payer: account.address }), [huge, 11, 12, 13, 14, 2n ** 62n, true, 15, 16, 17, 18, 19])
  assert.deepEqual(await weir('providers'), [[7, view, payee, 'Seven', '', 'https://sp.example', true, true, true, true, 1024, 1065353216]])
  assert.deepEqual(await weir('pieces', { set: 9, id: 2 }), [2, 4, 8].map((id, i) => [id, pieces[i]]))
  assert.deepEqual(await weir('nonce', { payer: account.address, nonce: huge }), [9, 5])
}

async function anvilAccepts() {
  const url = await startAnvil(anvil, ['--chain-id', String(chainId), '--mnemonic', words])
  const chain = viem.createPublicClient({ transport: viem.http(url), pollingInterval: 50 })
  const weir = startDriver(program, await serveChain(chain.request))
  for (const [nonce, size] of [0, 1, 56, 70_000].entries()) {
    const data = viem.toHex(numbered(size))
    const raw = await weir('transaction', { words, chainId, nonce, to: payee, value: 10n ** 18n, data, gas: 5_000_000, feeCap: 10n ** 10n, premium: 1 })
    const receipt = await chain.waitForTransactionReceipt({ hash: await chain.sendRawTransaction({ serializedTransaction: raw }) })
    assert.deepEqual([receipt.status, viem.getAddress(receipt.from)], ['success', account.address])
    assert.equal(receipt.transactionHash, await weir('keccak', { data: raw }))
  }
  assert.equal(await chain.getBalance({ address: payee }), 4n * 10n ** 18n)
  await assert.rejects(weir('contracts'), /no Warm Storage contract/)
}

if (mode === 'anvil') {
  await anvilAccepts()
} else {
  const weir = startDriver(program, await serveChain(answerAsContracts))
  for (const part of [hashesAndTransactions, permissions, calls, reads]) await part(weir)
}
process.exit(0)
