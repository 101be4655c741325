// What the API answers. Field names are those of messages/types/records.hpp;
// epochs that are not known are -1, references that are not set are "".

export type ContentState =
  | 'stored' | 'in_bucket' | 'packed' | 'proposed' | 'published' | 'active' | 'degraded' | 'failed' | 'removed'
export type DealState =
  | 'intended' | 'proposed' | 'published' | 'activated' | 'active' | 'rejected' | 'failed' | 'slashed' | 'expired'

export interface Problem { code: string; message: string }
export interface Moment { state: string; at: number; time: number }
export interface Sum { count: number; bytes: number }

export interface DealBrief {
  uuid: string
  provider: string
  id: number
  state: DealState
  replaces?: string
  piece?: string
  end?: number
  /// The epoch and the error of the last retrieval check.
  checkedAt?: number
  checkProblem?: Problem
  faultySince?: number
  sameOperatorAs?: string
  /// The deal is still active on chain but no longer counts as a copy.
  writtenOff?: boolean
  fateUnknown?: boolean
  alert?: Problem
}

export interface Content {
  id: string
  owner: string
  name: string
  cid: string
  size: number
  dagSize: number
  blocks: number
  files: number
  state: ContentState
  copies: number
  local: boolean
  bucket: string
  bucketName: string
  createdAt: number
  created: number
  problem: Problem
  failingSince: number
  mayBeDropped: boolean
  lost?: boolean
  atRisk?: boolean
  /// Staged: of an instance, until a config that is pushed for its CID promises something.
  use?: 'promise' | 'stage'
  life: Moment[]
  deals?: DealBrief[]
  pieces?: string[]
  placements?: Placement[]
}

export interface Placement {
  content: string
  part: number
  parts: number
  piece: string
  segment: number
  offset: number
  length: number
  root: string
}

export interface Bucket {
  id: string
  owner: string
  name: string
  state: 'init' | 'complete'
  ready: 'open' | 'size' | 'age' | 'schedule' | 'count' | 'closed'
  threshold: number
  maxCount: number
  every: number
  dueAt: number
  size: number
  count: number
  createdAt: number
  created: number
  readyAt: number
  completeAt: number
  pieces: string[]
  problem: Problem
}

export interface Piece {
  cid: string
  paddedSize: number
  payloadSize: number
  root: string
  state: 'built' | 'placed' | 'degraded' | 'retired'
  bucket: string
  copies: number
  local: boolean
  segments: number
  contents: number
  createdAt: number
  created: number
  problem: Problem
  failingSince: number
  deals?: DealBrief[]
  selection?: Selection | null
}

export interface Deal extends DealBrief {
  piece: string
  paddedSize: number
  client: string
  label: string
  verified: boolean
  start: number
  end: number
  pricePerEpoch: string
  providerCollateral: string
  clientCollateral: string
  proposal: string
  publishMessage: string
  sector: number
  sectorStart: number
  createdAt: number
  created: number
  problem: Problem
  replaces: string
  attempts: number
  /// Set when the deal was made for one FFS content.
  content?: string
  life: Moment[]
}

export interface Rejection { provider: string; code: string; reason: string; value: string; limit: string }
export interface Selection { piece: string; at: number; wanted: number; chosen: string[]; rejections: Rejection[] }

export interface Provider {
  id: string
  multiaddrs: string[]
  peerId: string
  country?: string
  /// The lowest ID among the providers that one operator runs.
  operator?: string
  owner?: string
  worker?: string
  checksFailingSince?: number
  sectorSize: number
  reachable: boolean
  price: string
  verifiedPrice: string
  minPiece: number
  maxPiece: number
  askExpiry: number
  askedAt: number
  dealsMade: number
  dealsFailed: number
  retrievalsOk: number
  retrievalsFailed: number
  avoidUntil: number
  problem: Problem
  lastSelections?: Selection[]
}

export interface Wallet {
  addr: string
  name: string
  isDefault: boolean
  balance: string | null // as the next ones: null while the chain does not tell it
  escrow: string | null
  locked: string | null
  datacap?: string | null // bytes of verified deals that it may still publish
  problem?: { code: string; message: string } | null
}

export interface NodeInfo {
  version: string
  network: string
  role: string
  startedAt: number
  uptimeSeconds: number
  revision: number
  epoch: number
  finalizedEpoch: number
  genesisTime: number
  epochSeconds: number
  chain: { connected: boolean; lagEpochs: number; problem: Problem | string | null }
  store: { blocks: number; blockBytes: number; pieceBytes: number; freeBytes: number }
  memory: { rss: number }
  queues: { name: string; length: number; limit: number }[]
  /// For admins only.
  config?: Record<string, unknown>
  rates?: Record<string, number>
}

/// One cause: `subject` stands for all that it holds up.
export interface Attention {
  kind: string
  subject: string
  name: string
  owner: string
  /// Contents, or buckets; not the pieces themselves.
  count: number
  pieces: number
  problem: Problem
  action: string
}

export interface Health { replicated: Sum; underReplicated: Sum; inProgress: Sum; unprotected: Sum; lost: Sum }

export interface Session { owner: string; admin: boolean; signedIn: boolean; tokenName: string; instance: string; instanceName: string }

/// Amounts are attoFIL and durations are epochs.
export interface Estimate {
  size: number
  copies: number
  paddedSize: number
  paddingPercent: number
  uploadBytes: number
  cost: string
  duration: number
  needsApproval: boolean
  providers: { id: string }[]
  problem: Problem | null
  budget: { limit: string; period: number; remaining: string } | null
}

export interface Summary {
  contents: Sum
  health: Health
  /// The worst first, and not all where there are very many: `needs` counts them.
  attention: Attention[]
  needs: number
  /// Contents that lost copies which nothing replaces.
  unrepaired: number
  byState: Partial<Record<ContentState, Sum>>
  buckets: { open: number; ready: number; complete: number }
  deals: Partial<Record<DealState, number>>
}

export interface Flow {
  step: number
  from: number
  series: { in: number[]; packed: number[]; proposed: number[]; active: number[] }
}

export interface WeirEvent {
  kind: string
  subject: string
  owner: string
  fields: Record<string, string>
}

export interface Change { table: string; key: string; record: Record<string, unknown> | null }

export interface Transaction {
  revision: number
  previous?: number // in a stream: of the one that was delivered before
  time: number
  events: WeirEvent[]
  changes?: Change[]
}

export interface Explain {
  sentences: string[]
  safe: boolean
  next: { what: string; when: string; atEpoch: number } | null
  rejections: Rejection[]
}

/// `encodedName` is the percent-encoded name, present when the name is not valid UTF-8.
export interface FileEntry { name: string; type: 'file' | 'dir' | 'symlink'; size: number; cid: string; encodedName?: string }
export interface FoundEntry extends FileEntry { path: string }

/// Blocks that stay here for their owner. `created` is Unix ms.
export interface Pin { cid: string; mode: 'recursive' | 'direct'; name: string; owner: string; created: number; blocks: number; bytes: number }

export interface Page<T> { items: T[]; next: string | null; revision?: number }
