// Uses Estuary's published client for Node.js. Usage: client.mjs upload|inspect URL TOKEN FILE-OR-CONTENT
import assert from 'node:assert/strict'
import { createReadStream } from 'node:fs'
import estuary from 'estuary-client'

const [step, url, token, subject] = process.argv.slice(2)
estuary.ApiClient.instance.basePath = url
estuary.ApiClient.instance.authentications.bearerAuth.apiKey = `Bearer ${token}`

/** The client parses only the responses that have a model. The others are a body, or its bytes. */
function call(api, method, ...args) {
  const bodyOf = ({ body }) => (Buffer.isBuffer(body) ? JSON.parse(body) : body)
  return new Promise((resolve, reject) => new estuary[api]()[method](...args, (error, model, response) =>
    error ? reject(new Error(`${method}: ${error.message} ${response?.text}`))
      : resolve(model && typeof model === 'object' && !Buffer.isBuffer(model) ? model : bodyOf(response))))
}

async function upload() {
  const collection = await call('CollectionsApi', 'collectionsPost', { name: 'from node', description: 'a test' })
  const added = await call('ContentApi', 'contentAddPost', createReadStream(subject), { filename: 'node.bin', coluuid: collection.uuid })
  assert.ok((await call('CollectionsApi', 'collectionsGet')).some((each) => each.uuid === collection.uuid))
  assert.deepEqual((await call('CollectionsApi', 'collectionsColuuidGet', collection.uuid, {})).map((each) => each.name), ['node.bin'])
  assert.equal((await call('ContentApi', 'contentIdGet', added.estuaryId)).cid, added.cid)
  const key = await call('UserApi', 'userApiKeysPost', { expiry: '1h', perms: 'upload' })
  await call('UserApi', 'userApiKeysKeyDelete', key.token)
  return { id: added.estuaryId, cid: added.cid }
}

async function inspect() {
  const { deals } = await call('ContentApi', 'contentStatusIdGet', subject)
  for (const { deal } of deals) {
    assert.equal((await call('DealsApi', 'dealsStatusDealGet', deal.ID)).deal.dealId, deal.dealId)
    assert.equal((await call('DealsApi', 'dealStatusByProposalPropcidGet', deal.propCid)).deal.ID, deal.ID)
    assert.equal((await call('DealsApi', 'dealInfoDealidGet', deal.dealId)).Proposal.Provider, deal.miner)
    assert.equal((await call('DealsApi', 'dealQueryMinerGet', deal.miner)).miner, deal.miner)
    assert.ok((await call('NetApi', 'publicMinersGet')).some((each) => each.addr === deal.miner))
    assert.ok((await call('MinerApi', 'publicMinersStatsMinerGet', deal.miner)).dealCount > 0)
  }
  assert.deepEqual(await call('DealsApi', 'dealTransferInProgressGet'), {})
  assert.deepEqual(await call('DealsApi', 'dealsFailuresGet'), [])
  const estimate = await call('DealsApi', 'dealEstimatePost', { size: 2 ** 40, replication: 2, durationBlks: 86_400 })
  return { copies: deals.map(({ deal }) => [deal.warm.dataSetId, deal.warm.pieceId]), estimate: estimate.totalAttoUsdfc,
    files: (await call('UserApi', 'userStatsGet')).totalSize > 0 }
}

console.log(JSON.stringify(await { upload, inspect }[step]()))
