// Generated from the operation table by `./dev docs`. Do not edit.

export type Page<T> = { items: T[]; next: string | null; revision: number }

export type Address = {
  addr: string
  name: string
  isDefault: boolean
  created: number
  instance: string
}

export type AlertTest = {
  ok: boolean // Something was sent, and nothing failed.
  items: AlertTestResult[]
}

export type AlertTestResult = {
  way: 'heartbeat' | 'alert-url' | 'notify-desktop' // The name of its setting.
  outcome: 'sent' | 'failed' | 'withheld' | 'off'
  detail: string
}

export type ApiKey = {
  id: string
  label: string
  level: 'read' | 'upload' | 'user' | 'admin' | 'append'
  session: boolean // The key was made by a login.
  created: number
  expires: number // 0 is never.
  lastUse: number // To the minute; 0 is never.
  maker: string // user:NAME or token:NAME. Empty if an earlier release made it.
}

export type Attention = {
  kind: string
  subject: string
  name: string
  owner: string
  count: number // The contents, buckets, configs, files or paths that are affected.
  pieces: number
  problem: Problem
  action: string
  id: string // Names the condition. Causes of the same kind share it.
  code: string // The kind of the condition.
  severity: Severity // To the operator, what only a user can cause and resolve is at most a warning.
  since: number // When it began, as far as this node knows.
  remedy: string
  muted: boolean // It does not stop the heartbeat, and sends no alert.
  mutedUntil: number // 0 unless it is muted for a time.
  contentName: string // The name of one affected content, if the node knows one.
  causedBy: string // The id of the condition that this one follows from. It then sends no alert of its own.
}

export type Backup = {
  name: string
  owner: string
  origin: 'built-in' | 'config' | 'api'
  kind: string
  every: number
  on: string
  retries: number
  source: string
  target: string
  keep: number
  olderThan: number
  minSize: number
  repair: boolean
  at: string // The time of the daily run, in the node's time zone; empty if there is none.
  exclude: string[] // For folder and rescan, the patterns of paths to leave out, as for `weir sync`.
  delete: boolean // For folder and rescan, delete the entries that the source no longer has.
  deleteExcluded: boolean // For folder and rescan, let `delete` also delete what is excluded.
  allowEmpty: boolean // For folder and rescan, let `delete` mirror a folder that has no files left.
  excludeCaches: boolean // For folder, leave out folders that are named .cache or have a CACHEDIR.TAG.
  oneFileSystem: boolean // For folder, leave out the other file systems that are mounted below it.
  noWatch: boolean // For folder, start no run when its files change.
  ignoreCtime: boolean // For folder, trust size and modification time, where change times are not stable.
  expectEvery: string // For folder and rescan, how long the source may be absent, or `never` or `auto`.
  maxWait: number // For rescan, how long small changes are collected. The default is 14d; 0 buys at once.
  paused: boolean
  running: boolean
  due: number // When the next run starts; 0 if none is planned.
  lastRun: QueueRun | null
  progress: QueueProgress | null // Of a folder job that is running on the member that answers.
  runsOn?: 'all' | 'leader' | 'member' // In a cluster: the members that run the job.
  member?: string // The id of the member whose configuration or folder it is.
  leftOut: string[] // The file systems that are mounted below the folder now, and are not stored.
  missingFiles: number // For a backup that was paused or moves, the stored files that its next run deletes.
  droppedExcludes: string[] // The patterns that were saved before, and that `exclude` lacks.
  movedFrom?: string // The folder that the backup had before, if that is another.
}

export type BackupSource = {
  host: string
  source: string // The folder on that machine.
  folder: string // The folder of the collection that it mirrors. Empty is all of it.
}

export type Bucket = {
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
  providers: string[]
  excludeProviders: string[]
  allowPadding: boolean
  encryption: Encryption
  storage: Storage
}

export type CatalogReading = {
  parts: number // The number of parts that were requested from providers.
  unreadable: number // Those that no provider returned intact.
}

export type CatalogStatus = {
  enabled: boolean
  recoverableAsOf: number | null // The time of the newest records that retrievable parts hold. Null if there are none. Data without active deals is not recoverable.
  upToDate: boolean // No content, name, owner, credential or setting has changed since then.
  interval: number // Epochs until changes that no piece has carried get their own.
  pieces: string[] // The pieces that carry those parts, from the base on.
  checks: RecoveryCheck[]
  keptUntil: number | null // When providers would no longer have all of those parts, if the node did nothing more.
  revision: number // Of those records. 0 if they are not of the present history.
}

export type CatalogWrite = {
  pending: boolean // A part is on its way to the providers. False if they have every change.
  problem: Problem // What keeps a part from its deals, such as the budget or an approval.
}

export type Change = {
  table: string
  key: string
  record: Record<string, unknown> | null
}

export type CheaperStorage = {
  storage: Storage
  copies: number
  uploadBytes: number
  cost: string // Of market deals, in attoFIL, without gas.
  rent: string // Of warm copies, in attoUSDFC per month.
  fees: string // Of warm copies, in attoUSDFC, once.
  breakEvenFilPrice: string // The price of one FIL, in attoUSDFC, at which both kinds cost the same.
}

export type CidConfig = {
  hot: HotConfig
  cold: ColdConfig
  repairable: boolean
}

export type CidWithDeals = {
  instance: string
  cid: string
  config: CidConfig
  pushed: number
  stored: boolean
  hot: {
    enabled: boolean
    size: number
    layer: string
    since: number
  }
  cold: {
    enabled: boolean
    content: string
    pieceSize: number
  }
  infoJob: string
  infoTime: number
  queued: string
  running: string
  latest: string
  renewAt: number
  repairAt: number
  scheduler: string
  hotLeft: string[]
  deals: DealBrief[]
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem: Problem // Why the data cannot become safe.
}

export type CidWithProposals = {
  instance: string
  cid: string
  config: CidConfig
  pushed: number
  stored: boolean
  hot: {
    enabled: boolean
    size: number
    layer: string
    since: number
  }
  cold: {
    enabled: boolean
    content: string
    pieceSize: number
  }
  infoJob: string
  infoTime: number
  queued: string
  running: string
  latest: string
  renewAt: number
  repairAt: number
  scheduler: string
  hotLeft: string[]
  proposals: Deal[]
  selections: Selection[] // Which providers were selected, and why the others were not.
  unverified: boolean // The CID was imported by a deal's label, and the piece has not been read.
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem: Problem // Why the data cannot become safe.
  storage: Storage // The kind of its new copies.
  storageNote?: string // What the config means for warm copies.
}

export type ClusterAudit = {
  cid: string
  holders: string[] // The members with a verified copy, without those that have failed.
  objects: ReplicatedObject[] // The pins and contents with this CID. A packed content is replicated as its pieces.
  revision: number
  time: number // Of the revision.
  changes: ReplicaChange[] // Before and after that revision, oldest first. At most the newest 200.
}

export type ClusterHealth = {
  member: string // The member that answered.
  members: MemberHealth[]
  replicated: number // Pins, contents and pieces in each state.
  replicating: number
  degraded: number
  failed: number
  complete: boolean // Always true, because all objects are counted.
}

export type ClusterMember = {
  id: string // Its libp2p peer id.
  name: string
  leader: boolean
  alive: boolean // The member that answers has heard from it within the last two seconds.
  voter: boolean // It counts towards the majority.
  self: boolean // It is the member that answers.
  role: string // api, core or both.
  draining: boolean // Its data is moving to other members.
  tags: Record<string, string>
  addresses: string[] // Multiaddrs of its swarm.
  urls: Record<string, string> // Of its listeners, named as in addresses.json.
  version: string
  joined: number
  lacks: string[] // What it reports as unusable now: chain, contracts or disk.
  missingSources: string[] // The data sets whose source this core member does not see.
}

export type ClusterPin = {
  cid: string
  name: string
  mode: 'recursive' | 'direct'
  owner: string
  replicationMin: number // -1 means every member.
  replicationMax: number
  allocations: string[] // The members that should hold a copy.
  master: string // The member that repairs and rebalances the pin.
  members: string[] // The preferred members.
  blocks: number // 0 until a member has the DAG.
  bytes: number
  metadata: Record<string, string>
  origins: string[]
  from: string // The pin that this one updates.
  created: number
  expires: number // 0 means never.
}

export type ClusterStatus = {
  cid: string
  holders: string[] // The members with a verified copy, without those that have failed.
  objects: ReplicatedObject[] // The pins and contents with this CID. A packed content is replicated as its pieces.
  revision: number
}

export type Code = 'none' | 'usage' | 'invalid-argument' | 'malformed' | 'invalid-cid' | 'invalid-path' | 'invalid-range' | 'too-large' | 'unauthenticated' | 'forbidden' | 'not-found' | 'already-exists' | 'unsupported' | 'precondition' | 'conflict' | 'not-leader' | 'outcome-unknown' | 'compacted' | 'disk-full' | 'io' | 'corrupt' | 'changed' | 'data-in-use' | 'data-too-new' | 'wrong-network' | 'overloaded' | 'timeout' | 'cancelled' | 'shutting-down' | 'unreachable' | 'protocol' | 'no-network' | 'chain-error' | 'out-of-sync' | 'deal-rejected' | 'no-providers' | 'insufficient-funds' | 'price-too-high' | 'signature' | 'internal' | 'needs-approval' | 'over-budget' | 'rate-limited' | 'no-quorum' | 'no-vault'

export type ColdConfig = {
  enabled: boolean
  repFactor: number
  dealMinDuration: number
  excludedMiners: string[]
  trustedMiners: string[]
  countryCodes: string[]
  renew: boolean
  renewThreshold: number
  address: string
  maxPrice: string
  fastRetrieval: boolean
  dealStartOffset: number
  verifiedDeal: boolean
  sharePiece: boolean
  dealTimeout: number
  acceptTimeout: number
  publishTimeout: number
  sealTimeout: number
  encryption: Encryption
  storage: Storage
}

export type Collection = {
  id: string
  owner: string
  name: string
  description: string
  created: number
  entries: number
  size: number
  cid: string
  committed: number
  encryption: Encryption
  storage: Storage
  versioning: Versioning // Whether replaced and deleted files are kept.
  keepLast: number // If this and the other `keep` fields are 0, every version is kept.
  keepHourly: number
  keepDaily: number
  keepWeekly: number
  keepMonthly: number
  keepYearly: number
  keepWithin: number // In seconds.
  copies: number // 0 is the default.
  providers: string[]
  excludeProviders: string[]
  objectLock: boolean
  lockMode: LockMode // The retention of new versions.
  lockDays: number
  lockYears: number
  lifecycle: LifecycleRule[]
  tags: Tag[]
  expectEvery: string // How often data is expected: a duration, `never` or `auto`.
  oldVersions: number // The number of old versions and delete markers.
  oldVersionsSize: number // The sum of their sizes.
  warning?: string // Set while versions are dated in the future.
  wouldRemove?: {
    versions: number // The number of old versions and delete markers that were removed.
    size: number // The sum of their sizes.
    expired: number // The number of current files that lifecycle rules deleted.
    next: number // When the rules will remove more; 0 if they will not.
    held: number // The number of versions that are due and held back. They go when the reason has ended.
    heldBecause?: string // The path of the first of them, and the reason.
  } // After a change with `dryRun`: what its rules would remove at once.
  backup?: BackupSource // Set if it is a backup, whose next run undoes other changes.
  access?: string // `read` or `write` if another owner has granted it to the caller.
}

export type CollectionEntry = {
  path: string // The whole path. That of a folder ends with `/`.
  type: 'file' | 'folder'
  size: number
  cid: string
  content: string
  etag: string
  modified: number
  ownsContent: boolean // Removing the entry removes the content, unless another entry has it.
  metadata: Record<string, string>
  verdict?: string // The verdict of the file's content.
  asOf?: number // With `verdict`: the time of the chain's newest head; 0 if unknown.
  keptUntil?: number // With `verdict`: when providers would no longer have it; 0 if none has.
  offloaded: boolean // Only providers have the file.
  files: number // The number of files below a folder, in a listing with `totals`.
  mtime?: string // The file's own modification time, in seconds since 1970.
  mode?: number // The file's permission bits.
  symlink: boolean // The bytes are the target of a symbolic link.
  version?: string // The id of this version. It is `null` for one that was written without versions.
  latest: boolean // This is the newest version of its path.
  deleteMarker: boolean // This version records a deletion, and has no content.
  replaced: number // When a newer version took its place; 0 for the newest.
  lockMode: LockMode
  lockedUntil: number
  legalHold: boolean
  tags: Tag[]
  replacedEpoch?: number // The chain's epoch at `replaced`, if the node knew it.
  needsSource?: boolean // With `verdict`: the file can get its copies only if it is stored again.
  chunker?: string // The `--chunker` with which `weir cid` gives `cid`, unless that is the default.
  writer?: string // The user who has written this version with a grant.
  warning?: string // After a write: the next run of a backup will undo it.
}

export type CollectionPath = {
  collection: string // The id of the collection.
  name: string // The name of the collection.
  path: string
}

export type CollectionTotals = {
  count: number
  owners: number
  size: number // Of their current files.
}

export type CollectionWithVerdict = {
  id: string
  owner: string
  name: string
  description: string
  created: number
  entries: number
  size: number
  cid: string
  committed: number
  encryption: Encryption
  storage: Storage
  versioning: Versioning // Whether replaced and deleted files are kept.
  keepLast: number // If this and the other `keep` fields are 0, every version is kept.
  keepHourly: number
  keepDaily: number
  keepWeekly: number
  keepMonthly: number
  keepYearly: number
  keepWithin: number // In seconds.
  copies: number // 0 is the default.
  providers: string[]
  excludeProviders: string[]
  objectLock: boolean
  lockMode: LockMode // The retention of new versions.
  lockDays: number
  lockYears: number
  lifecycle: LifecycleRule[]
  tags: Tag[]
  expectEvery: string // How often data is expected: a duration, `never` or `auto`.
  oldVersions: number // The number of old versions and delete markers.
  oldVersionsSize: number // The sum of their sizes.
  warning?: string // Set while versions are dated in the future.
  backup?: BackupSource // Set if it is a backup, whose next run undoes other changes.
  access?: string // `read` or `write` if another owner has granted it to the caller.
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem: Problem // Why the data cannot become safe.
  lastCompleteRun: SyncRun | null
  incompleteRun: SyncRun | null // The newest run that is not complete, unless a later one of its folder is.
  files: number // The entries that are not folders.
  runs: RunSafety
}

export type Conditions = {
  items: Attention[] // One for each id, the most urgent first. At most 1,000.
  serious: number // The number of those that are serious and not muted.
}

export type Content = {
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
  life: {
    state: ContentState
    at: number
    time: number
  }[]
  use: 'promise' | 'stage'
  unverified: boolean
  lost: boolean
  atRisk: boolean
  providers: string[]
  excludeProviders: string[]
  allowPadding: boolean
  encryption: Encryption
  storage: Storage
  ipfsIndexing: boolean
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
}

export type ContentEncryption = {
  encrypted: boolean // Whether it is in encrypted pieces, or will be by the present settings.
  plainDeals: number // The deals in which the owner stores the same CID without encryption.
  plainUntil: number // The epoch at which the last of them ends.
}

export type ContentState = 'stored' | 'in_bucket' | 'packed' | 'proposed' | 'published' | 'active' | 'degraded' | 'failed' | 'removed'

export type ContentWithDeals = {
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
  life: {
    state: ContentState
    at: number
    time: number
  }[]
  use: 'promise' | 'stage'
  unverified: boolean
  lost: boolean
  atRisk: boolean
  providers: string[]
  excludeProviders: string[]
  allowPadding: boolean
  encryption: Encryption
  storage: Storage
  ipfsIndexing: boolean
  deals: DealBrief[]
  pieces: string[]
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  paths: CollectionPath[] // Its current paths in collections.
}

export type ContentWithPlacements = {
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
  life: {
    state: ContentState
    at: number
    time: number
  }[]
  use: 'promise' | 'stage'
  unverified: boolean
  lost: boolean
  atRisk: boolean
  providers: string[]
  excludeProviders: string[]
  allowPadding: boolean
  encryption: Encryption
  storage: Storage
  ipfsIndexing: boolean
  deals: DealBrief[]
  pieces: string[]
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  paths: CollectionPath[] // Its current paths in collections.
  placements: Placement[]
  oldVersions: OldVersionPath[] // The old versions in collections that have it.
  vaultCopies: CopyDescription[] // The vaults' files of its pieces. Only the operator sees them.
}

export type Copy = {
  member: string
  name: string // Of the member.
  state: 'queued' | 'held' | 'failed' | 'releasing' // A queued copy may be on its way already.
  allocated: boolean // False for a copy that is deleted once enough others exist.
  responsive: boolean
  problem: Problem // Why the last fetch failed.
  attempts: number
  changed: number
}

export type CopyDescription = {
  kind: 'market' | 'warm' | 'vault'
  size: number // The bytes that are paid for, or that a vault's file has.
  attoAmount: string // The price in 10^-18 of `unit`, for each `period`.
  unit: string // FIL or USDFC; empty for a vault.
  period: string // `term` or `month`; empty for a vault.
  priceText: string // The price with its unit and period.
  term: number // In epochs; 0 for a copy that stays until it is removed.
  termText: string
  removal: string // A sentence on what a removal of the data does to such copies.
  outlastsRemoval: boolean // It stays for a time after the data is removed.
  holder: string // The provider's address, or the vault's name.
  piece: string
  state: 'pending' | 'sound' | 'in-doubt' | 'ended' // A copy in doubt may not count. The age of its checks and proofs is left out.
  doubts: string // What is wrong with it, besides a failed read or retrieval check.
  start: number // -1 for a vault, for a copy that has failed, and until a warm one is on chain.
  end: number // -1 while it has none.
}

export type CopyTerms = {
  kind: 'market' | 'warm' | 'vault'
  size: number // The bytes that are paid for, or that a vault's file has.
  attoAmount: string // The price in 10^-18 of `unit`, for each `period`.
  unit: string // FIL or USDFC; empty for a vault.
  period: string // `term` or `month`; empty for a vault.
  priceText: string // The price with its unit and period.
  term: number // In epochs; 0 for a copy that stays until it is removed.
  termText: string
  removal: string // A sentence on what a removal of the data does to such copies.
  outlastsRemoval: boolean // It stays for a time after the data is removed.
}

export type CreatedApiKey = {
  id: string
  label: string
  level: 'read' | 'upload' | 'user' | 'admin' | 'append'
  session: boolean // The key was made by a login.
  created: number
  expires: number // 0 is never.
  lastUse: number // To the minute; 0 is never.
  maker: string // user:NAME or token:NAME. Empty if an earlier release made it.
  user: string
  token: string
}

export type CreatedShare = {
  id: string
  owner: string
  collection: string
  path: string
  created: number
  expires: number
  maker: string // user:NAME or token:NAME. Empty if an earlier release made it.
  url: string // The path of the link on this listener.
}

export type CreatedUser = {
  name: string
  admin: boolean
  created: number
  quota: number // In bytes; 0 is no limit.
  disabled: boolean
  deleting: boolean // The user's data is being removed.
  hasPassword: boolean
  address: string
  budget: {
    limit: string
    period: number
    spent: string
    remaining: string
  } | null // What the node may pay for the user's market deals, in attoFIL, if that is limited.
  maxCopies: number // Of each content; 0 is no limit.
  maxLock: number // The longest retention, in seconds; 0 is the default of 400 days.
  lockModes: string[] // The locks that the user may set.
  storageKinds: string[] // The kinds of storage that the user may use.
  endedKeys?: IssuedKey[] // What the user issued for others, and has ended or is suspended.
  warmBudget: {
    limit: string
    period: number
    spent: string
    remaining: string
  } | null // The same for the rent and fees of warm storage, in attoUSDFC for 30 days.
  budgetWarning?: string // The budgets leave nothing for the storage in use, or do not limit it.
  operatorCredentials?: OperatorCredential[] // If an admin loses rights: all credentials with the operator's rights, and whether each has ended.
  token: string // The user's first API key.
  tokenExpires: number // When that key expires; 0 is never.
}

export type DagLink = {
  name: string // In DAG-CBOR and DAG-JSON, the path to the link inside the node.
  cid: string
  size?: number // Bytes of the DAG below the link, as a DAG-PB node states them.
}

export type DagNode = {
  cid: string
  codec: string
  size: number // Bytes of the block.
  kind: 'file' | 'directory' | 'shard' | 'symlink' | 'raw' | 'node' // `node` is anything that is not UnixFS.
  fileSize?: number
  target?: string // What a symbolic link points to.
  value?: string // A CBOR or JSON node as DAG-JSON text, at most 64 KiB of it.
  truncated: boolean // `value` is incomplete.
  linkCount: number
  links: DagLink[]
}

export type DamagedFile = {
  file: string // The path in the data folder.
  message: string
  remedy: string
}

export type DataReduction = {
  enabled: boolean // Whether new encrypted warm pieces get it.
  sizes: WarmSizes | null // Only for the operator.
}

export type Dataset = {
  id: string
  name: string
  owner: string
  path: string
  dealSize: number
  minSize: number
  maxSize: number
  skipUnreadable: boolean
  public: boolean
  created: number
  state: 'active' | 'paused' | 'failed' | 'completed' | 'removed'
  problem: Problem
  scan: number // 1, and one more for each rescan.
  scanned: boolean // Whether the scan is complete, so that the totals are final.
  generations: number // CARs planned.
  generated: number // CARs written.
  files: number
  bytes: number
  bytesGenerated: number
  skipped: number // Paths that the current scan left out.
  index: string // The root of the index; empty until the first preparation completes.
}

export type DatasetDefaults = {
  storage: Storage // The kind of copies that the data set would get.
  dealSize: number
  warning?: string // Why some of its CARs could get no copy.
}

export type DatasetDetails = {
  id: string
  name: string
  owner: string
  path: string
  dealSize: number
  minSize: number
  maxSize: number
  skipUnreadable: boolean
  public: boolean
  created: number
  state: 'active' | 'paused' | 'failed' | 'completed' | 'removed'
  problem: Problem
  scan: number // 1, and one more for each rescan.
  scanned: boolean // Whether the scan is complete, so that the totals are final.
  generations: number // CARs planned.
  generated: number // CARs written.
  files: number
  bytes: number
  bytesGenerated: number
  skipped: number // Paths that the current scan left out.
  index: string // The root of the index; empty until the first preparation completes.
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  risk: Problem // Why it is at risk or lost. `problem` is that of the preparation.
  noStore: boolean
  ipns?: string // The IPNS name of a public data set's index.
  publicationProblem?: string // Why exporting a CAR or publishing the index fails.
  indexCars: {
    dataCid: string
    pieceCid: string
    pieceSize: number
    carSize: number
  }[]
  preserveMode: boolean
  preserveMtime: boolean
  pieceSize: number // Smaller pieces are padded to this size; 0 if none was chosen.
  encryption: Encryption // With `on`, providers and exports get only ciphertext.
  earlierIndexes: string[] // The indexes that rescans have replaced, oldest first. Empty during a scan.
  sourceMissing: boolean // The source folder is gone or empty.
  pieceLists: string[] // The paths of the piece lists that the pieces listener serves to anyone.
  waiting?: WaitingChanges // The small changes that a rescan job has collected. No provider has them yet.
  storage: Storage // The kind of copies that it has, or that a replication would make.
  exclude: string[] // The patterns of the paths that its scans leave out.
  deleteExcluded: boolean
  ignoreCtime: boolean
  safeScan?: SafeScan // The newest scan whose index and CARs are all safe.
  prunedCars: number // CARs that it no longer needs, and that are not given up yet.
}

export type DatasetEntry = {
  path: string
  type: 'file' | 'dir' | 'symlink'
  size: number // Of a folder: all files below it.
  target?: string // Of a symbolic link.
  mode?: number // The permission bits, if the data set preserves them.
  mtime?: number // The modification time in Unix seconds, if the data set preserves it.
  mtimeNanos?: number
  verdict?: Verdict // With `verdicts`: that of its CARs, and of an index that has it.
  contents?: string[] // With `verdicts`: those CARs and that index.
}

export type DatasetEntryDetails = {
  path: string
  type: 'file' | 'dir' | 'symlink'
  size: number // Of a folder: all files below it.
  target?: string // Of a symbolic link.
  mode?: number // The permission bits, if the data set preserves them.
  mtime?: number // The modification time in Unix seconds, if the data set preserves it.
  mtimeNanos?: number
  verdict?: Verdict // With `verdicts`: that of its CARs, and of an index that has it.
  contents?: string[] // With `verdicts`: those CARs and that index.
  dataset: string // The data set's name.
  sources: {
    cid: string // The root of a CAR.
    selector: string // The UnixFS path below that root.
    offset: number
    length: number
    node: string // The CID of this part of a file.
  }[]
}

export type DatasetWithVerdict = {
  id: string
  name: string
  owner: string
  path: string
  dealSize: number
  minSize: number
  maxSize: number
  skipUnreadable: boolean
  public: boolean
  created: number
  state: 'active' | 'paused' | 'failed' | 'completed' | 'removed'
  problem: Problem
  scan: number // 1, and one more for each rescan.
  scanned: boolean // Whether the scan is complete, so that the totals are final.
  generations: number // CARs planned.
  generated: number // CARs written.
  files: number
  bytes: number
  bytesGenerated: number
  skipped: number // Paths that the current scan left out.
  index: string // The root of the index; empty until the first preparation completes.
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  risk: Problem // Why it is at risk or lost. `problem` is that of the preparation.
}

export type Deal = {
  uuid: string
  piece: string
  paddedSize: number
  client: string
  provider: string
  label: string
  verified: boolean
  start: number
  end: number
  pricePerEpoch: string
  providerCollateral: string
  clientCollateral: string
  state: DealState
  proposal: string
  id: number
  publishMessage: string
  sector: number
  sectorStart: number
  createdAt: number
  created: number
  problem: Problem
  replaces: string
  attempts: number
  life: {
    state: DealState
    at: number
    time: number
  }[]
  content: string
  round: string
  keepUnsealed: boolean
  imported: boolean
  replaceable: boolean
  checkedAt: number
  checkProblem: Problem
  checkFailingSince: number
  checkFailedFor: number
  faultySince: number
  sameOperatorAs: string
  alert: Problem
  writtenOff: boolean
  writtenOffAt: number
  bytesServed: number
  transferStalled: boolean
  fateUnknown: boolean
  kind: DealKind
  warm: WarmCopy
  checkEndedAt: number
  failuresBeforeCheck: number
  missingSince: number
  copy?: CopyDescription // Its price, term and state, in the form that all kinds of copies share.
}

export type DealBrief = {
  uuid: string
  provider: string
  id: number
  state: DealState
  piece: string
  start: number
  end: number
  replaces: string
  problem: Problem
  check: 'unchecked' | 'passed' | 'failed' // The result of the last retrieval check.
  checkedAt: number
  checkProblem: Problem
  faultySince: number
  sameOperatorAs: string
  writtenOff: boolean // The deal is active on chain but does not count as a copy.
  alert: Problem
  keepUnsealed: boolean
  bytesServed: number
  fateUnknown: boolean
  kind: DealKind
  warm: WarmCopy
  copy?: CopyDescription // Its price, term and state, in the form that all kinds of copies share.
}

export type DealKind = 'market' | 'warm'

export type DealRecord = {
  uuid: string
  piece: string
  paddedSize: number
  client: string
  provider: string
  label: string
  verified: boolean
  start: number
  end: number
  pricePerEpoch: string
  providerCollateral: string
  clientCollateral: string
  state: DealState
  proposal: string
  id: number
  publishMessage: string
  sector: number
  sectorStart: number
  createdAt: number
  created: number
  problem: Problem
  replaces: string
  attempts: number
  life: {
    state: DealState
    at: number
    time: number
  }[]
  content: string
  round: string
  keepUnsealed: boolean
  imported: boolean
  replaceable: boolean
  checkedAt: number
  checkProblem: Problem
  checkFailingSince: number
  checkFailedFor: number
  faultySince: number
  sameOperatorAs: string
  alert: Problem
  writtenOff: boolean
  writtenOffAt: number
  bytesServed: number
  transferStalled: boolean
  fateUnknown: boolean
  kind: DealKind
  warm: WarmCopy
  checkEndedAt: number
  failuresBeforeCheck: number
  missingSince: number
  copy?: CopyDescription // Its price, term and state, in the form that all kinds of copies share.
  instance: string
  cid: string
  updated: number // When the record last changed.
}

export type DealState = 'intended' | 'proposed' | 'published' | 'activated' | 'active' | 'rejected' | 'failed' | 'slashed' | 'expired'

export type DueRemoval = {
  collection: string
  name: string
  owner: string
  versions: number // The number of old versions and delete markers that its rules remove.
  size: number // The sum of their sizes.
  expired: number // The number of current files that its lifecycle rules delete.
  held: number // The number of further versions that are due, and wait for evidence such as a retrieval check.
}

export type DueRemovals = {
  items: DueRemoval[] // One for each collection from which something is removed.
}

export type Encryption = 'inherit' | 'on' | 'off'

export type EncryptionSettings = {
  encrypt: boolean // Whether data without a choice of its own is encrypted.
  available: boolean // Always true.
}

export type Entry = {
  name: string
  type: 'file' | 'dir' | 'symlink'
  size: number
  cid: string
  encodedName?: string // The percent-encoded name, when it is not valid UTF-8.
  unixfs?: boolean // False for an IPLD node that is not UnixFS.
  mode: number | null
  mtime: FileTime | null
}

export type ErrCause = {
  code: Code
  message: string
  value: string
  limit: string
}

export type Error = {
  type: string
  title: string
  status: number
  code: Code
  detail: string
  value?: string // The offending value.
  limit?: string // The limit that it broke.
}

export type Estimate = {
  size: number
  duration: number // Of the deals, in epochs.
  budget: {
    limit: string
    period: number
    spent: string
    remaining: string
  } | null // The node's or the caller's, whichever has less left.
  copies: number
  pieces: number
  paddedSize: number
  padding: number
  paddingPercent: number
  uploadBytes: number
  cost: string // In attoFIL, without gas.
  needsApproval: boolean
  providers: {
    id: string
    price: string
    cost: string
  }[]
  problem: Problem | null
  warm?: WarmEstimate // What the warm copies cost. `cost` and `budget` do not include them.
  cheaper?: CheaperStorage // The other kind of storage, if it costs less over `duration` at `filPrice`.
  terms: CopyTerms[] // For each kind of copy that it gets: the size and the price of all those copies together.
}

export type Event = {
  kind: string
  subject: string
  owner: string
  fields: Record<string, string>
}

export type Explanation = {
  id: string
  state: ContentState
  safe: boolean // Every copy is active, final and sound.
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  sentences: string[]
  next: {
    what: string
    when: string // The latest time, in RFC 3339; empty when it is not known.
    atEpoch: number
  } | null
  rejections: Rejection[] // Why providers were not selected.
  deals: DealBrief[]
  waitReason: string // Why the content waits for more data before it is packed; empty if it does not.
  transfers: Transfers | null // What the node has left to send to providers. Only for the operator.
}

export type ExportedIdentities = {
  identities: {
    seed: string // The id of the seed that it derives from.
    identity: string // As `age -i` reads it.
  }[] // That of the present seed, and then those of the seeds that it has replaced.
}

export type Fetch = {
  id: string // With `asContent`, also the id of the content.
  owner: string
  cid: string
  name: string
  mode: 'recursive' | 'direct'
  origins: string[]
  public: boolean
  asContent: boolean
  state: 'queued' | 'fetching' | 'done' | 'failed'
  blocks: number // Of the DAG so far.
  bytes: number
  problem: Problem // Why the fetch failed.
  created: number
  finished: number
}

export type File = {
  cid: string
  size: number
}

export type FileTime = {
  seconds: number
  nanoseconds: number
}

export type Flow = {
  step: number // Seconds for each value.
  from: number // When the first step begins.
  series: {
    in: number[]
    packed: number[]
    proposed: number[]
    active: number[]
  }
}

export type FlushedBuckets = {
  closed: number // The number of buckets that were closed.
  warning?: string // Your budget has no room for the fees of a piece, so something still waits.
}

export type FolderSummary = {
  files: number // The number of files below the folder.
  size: number
  offloaded: number // The number of files that only providers have.
  modified: number // When the newest file was stored.
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem: Problem // Why the data cannot become safe.
}

export type FolderUsage = {
  total: PathUsage
  folders: PathUsage[] // The largest direct subfolders, by their files and old versions together.
  files: PathUsage[] // The largest files at any depth, likewise.
}

export type ForgottenPaths = {
  files: number // The number of current files.
  oldVersions: number // The number of old versions, without delete markers.
  size: number // Of both together.
  otherPaths: string[] // Up to ten other paths, as COLLECTION/PATH, that keep some of the same bytes.
}

export type FoundEntry = {
  path: string
  name: string
  type: 'file' | 'dir' | 'symlink'
  size: number
  cid: string
  encodedName?: string // The percent-encoded name, when it is not valid UTF-8.
  unixfs?: boolean // False for an IPLD node that is not UnixFS.
  encodedPath?: string
}

export type FoundPath = {
  path: string // The whole path. That of a folder ends with `/`.
  type: 'file' | 'folder'
  size: number
  cid: string
  content: string
  etag: string
  modified: number
  ownsContent: boolean // Removing the entry removes the content, unless another entry has it.
  metadata: Record<string, string>
  verdict?: string // The verdict of the file's content.
  asOf?: number // With `verdict`: the time of the chain's newest head; 0 if unknown.
  keptUntil?: number // With `verdict`: when providers would no longer have it; 0 if none has.
  offloaded: boolean // Only providers have the file.
  files: number // The number of files below a folder, in a listing with `totals`.
  mtime?: string // The file's own modification time, in seconds since 1970.
  mode?: number // The file's permission bits.
  symlink: boolean // The bytes are the target of a symbolic link.
  version?: string // The id of this version. It is `null` for one that was written without versions.
  latest: boolean // This is the newest version of its path.
  deleteMarker: boolean // This version records a deletion, and has no content.
  replaced: number // When a newer version took its place; 0 for the newest.
  lockMode: LockMode
  lockedUntil: number
  legalHold: boolean
  tags: Tag[]
  replacedEpoch?: number // The chain's epoch at `replaced`, if the node knew it.
  needsSource?: boolean // With `verdict`: the file can get its copies only if it is stored again.
  chunker?: string // The `--chunker` with which `weir cid` gives `cid`, unless that is the default.
  writer?: string // The user who has written this version with a grant.
  warning?: string // After a write: the next run of a backup will undo it.
  collectionName: string
  state: 'present' | 'renamed' | 'deleted' // Unless it is present, the other fields describe the path's last file.
  renamedTo?: string // The present path of a renamed file.
  removed: number // When the path was renamed or deleted; 0 if that is not recorded.
}

export type Generation = {
  index: number
  state: 'waiting' | 'generating' | 'paused' | 'failed' | 'completed'
  worker: string
  scan: number
  files: number // Files that end in this CAR.
  bytes: number
  dataCid: string
  pieceCid: string
  pieceSize: number
  carSize: number
  content: string
  problem: Problem
}

export type Grant = {
  collection: string
  user: string
  access: 'read' | 'write'
  created: number
  maker: string // user:NAME or token:NAME. Empty if an earlier release made it.
}

export type HeldRelease = {
  kind: string // piece, old-piece, content, warm-copy, version, deletion, index or catalog-part.
  subject: string // The CID, id or path of what is kept.
  reason: string // What the release waits for.
}

export type HotConfig = {
  enabled: boolean
  allowUnfreeze: boolean
  unfreezeMaxPrice: string
  addTimeout: number
}

export type Instance = {
  id: string
  name: string
  owner: string // The owner of its contents.
  scheduler: string
  movedFrom: string // A scheduler that is still handing its CIDs over.
  deleting: boolean
  created: number
  wallet: string // Its default address.
  limits: Quota // 0 means no limit.
}

export type InstanceAddress = {
  addr: string
  name: string
  isDefault: boolean
  created: number
  instance: string
  default: boolean // This address pays for the instance's deals.
}

export type InstanceToken = {
  name: string
  instance: string
  scopes: Scope[]
  created: number
  expires: number // 0 is never.
  lastUse: number // To the minute; 0 is never.
}

export type InstanceWallet = {
  addr: string
  name: string
  isDefault: boolean
  created: number
  instance: string
  balance: string | null
  escrow: string | null // Held by the storage market.
  locked: string | null // The part of the escrow that deals need.
  available: string | null // The rest of the escrow.
  datacap: string | null // Bytes that the address may still store in verified deals.
  problem: Problem | null // Why a balance is null.
  default: boolean // This address pays for the instance's deals.
}

export type InstanceWithJobs = {
  id: string
  name: string
  owner: string // The owner of its contents.
  scheduler: string
  movedFrom: string // A scheduler that is still handing its CIDs over.
  deleting: boolean
  created: number
  wallet: string // Its default address.
  limits: Quota // 0 means no limit.
  openJobs: number
}

export type InstanceWithUsage = {
  id: string
  name: string
  owner: string // The owner of its contents.
  scheduler: string
  movedFrom: string // A scheduler that is still handing its CIDs over.
  deleting: boolean
  created: number
  wallet: string // Its default address.
  limits: Quota // 0 means no limit.
  usage?: Quota
  warm?: WarmSpending // With `usage`: what its warm copies cost.
}

export type Invitation = {
  code: string
  createdBy: string
  created: number
  expires: number
  quota: number
  claimedBy: string
  maxCopies: number // Of each content; 0 is no limit.
  maxLock: number // The longest retention, in seconds; 0 is the default of 400 days.
  lockModes: string[] // The locks that the user may set.
  storageKinds: string[] // The kinds of storage that the user may use.
}

export type IpnsKey = {
  label: string
  name: string // The IPNS name that the key signs.
}

export type IpnsRecord = {
  name: string
  value: string // The path that the name points to.
  sequence: number
  expires: number
  ttl: number // Seconds for which a resolver may cache the record.
  renewed: boolean // Whether this node signs the record again before it expires.
  record: string // The signed record.
  peers?: number // After publishing: the DHT peers and HTTP routers that accepted the record.
}

export type IssuedKey = {
  kind: 's3' | 'share' | 'key' | 'token' | 'password' | 'grant' | 'invitation'
  id: string // The access key, the name of a token, the collection of a grant, or the id. Empty for a password.
  owner: string // For a grant, the user who has it.
  name: string // The label of a key, the path of a link, or the name of a granted collection.
  expires: number // 0 is never.
}

export type Job = {
  instance: string
  id: string
  cid: string
  scheduler: string
  config: CidConfig
  why: JobCause
  replaces: string
  state: JobState
  step: JobStep
  err: ErrCause
  dealErrors: {
    deal: string
    provider: string
    message: string
  }[]
  created: number
  started: number
  ended: number
  createdAt: number
  startedAt: number
  unfroze: boolean
}

export type JobCause = 'push' | 'replace' | 'import' | 'renew' | 'repair' | 'move'

export type JobState = 'queued' | 'in_progress' | 'failed' | 'cancelled' | 'done'

export type JobStep = 'waiting' | 'hot' | 'unfreeze' | 'cold' | 'finish'

export type LifecycleRule = {
  id: string // A name for the rule.
  enabled: boolean // Whether the rule applies.
  prefix: string // Only paths that start with this text.
  tags: Tag[] // Only files that have all of these tags.
  largerThan: number // Only files of more bytes.
  smallerThan: number // Only files of fewer bytes.
  expireDays: number // Delete a file so many days after it was stored.
  expireDate: number // Delete every file from this time on.
  expireMarkers: boolean // Remove a delete marker that is the only version of its path.
  noncurrentDays: number // Remove an old version so many days after it was replaced.
  newerNoncurrent: number // Spare so many of the newest old versions of each path.
  abortUploadDays: number // Abort a multipart upload so many days after it began.
}

export type Listing = {
  name: string
  type: 'file' | 'dir' | 'symlink'
  mode: number | null
  mtime: FileTime | null
  entries: Entry[] // The entries of a folder; for a file, the file itself.
  next: string | null
  encodedNext?: string
}

export type LocalCopyChange = {
  contents: number // The number of contents that this request has changed.
  bytes: number // The size of their files.
  unchanged: number // The number of contents that needed no change.
  failed: number // The number of contents that could not be changed.
  failures: LocalCopyFailure[] // The first eight of those.
  outdated: number // The number of paths whose version of that time is gone, so that an older one was used.
  next: string // Repeat the request with this as `after` for the remaining files. Empty when all are done.
}

export type LocalCopyFailure = {
  name: string // The name of the content.
  problem: Problem
}

export type LockMode = 'none' | 'governance' | 'compliance'

export type LogLine = {
  instance: string
  cid: string
  time: number
  job: string
  number: number
  message: string
}

export type MadeInstance = {
  id: string
  name: string
  owner: string // The owner of its contents.
  scheduler: string
  movedFrom: string // A scheduler that is still handing its CIDs over.
  deleting: boolean
  created: number
  wallet: string // Its default address.
  limits: Quota // 0 means no limit.
  token: string
  tokenExpires: number // When the token expires; 0 is never.
}

export type MadeInstanceToken = {
  name: string
  instance: string
  scopes: Scope[]
  created: number
  expires: number // 0 is never.
  lastUse: number // To the minute; 0 is never.
  token: string
}

export type MadeToken = {
  name: string
  owner: string
  admin: boolean
  created: number
  expires: number
  revoked: boolean
  instance: string
  scopes: number
  maker: string
  token: string
}

export type MadeWebhook = {
  instance: string
  id: string
  url: string
  events: string[]
  created: number
  told: number
  failures: number
  lastTry: number
  lastSuccess: number
  err: ErrCause
  failingSince: number
  nextTry: number
  state: 'new' | 'delivering' | 'failing'
  signingSecret: string
}

export type MemberHealth = {
  id: string
  name: string
  leader: boolean
  api: boolean // Whether it has the role api.
  core: boolean
  state: 'healthy' | 'draining' | 'silent' | 'failed' // A silent member has failed after --failure-grace.
  silentMs: number // Since its last heartbeat.
  usedBytes: number
  freeBytes: number
  queue: number // Copies that it is fetching or has queued.
  bytesPerSecond: number
  copies: number // The objects that it holds.
  master: number // The objects whose master it is.
  tags: Record<string, string>
  urls: Record<string, string> // Its listeners.
  addresses: string[] // Of its swarm.
}

export type Message = {
  message: string // The CID of the chain message.
}

export type MetricSource = {
  name: string
  providers: number
  updated: number // When it was last read successfully.
  problem: Problem
}

export type MomentSafety = {
  moment: string // The given one, or the present one if files of that moment are no longer kept.
  safe: boolean // Every file that the collection had at the given moment has the verdict `safe`.
}

export type MonthlyBill = {
  market: string // The price of the running market deals for 30 days, in attoFIL, without gas.
  warm: string // The rent and fees of warm storage for 30 days, in attoUSDFC.
}

export type MultipartUpload = {
  id: string
  path: string
  size: number // The bytes of the parts that have arrived.
  created: number
  metadata: Record<string, string>
}

export type MultipartUploadWithParts = {
  id: string
  path: string
  size: number // The bytes of the parts that have arrived.
  created: number
  metadata: Record<string, string>
  parts: Part[]
}

export type NameCandidate = {
  kind: 'content' | 'collection' | 'dataset' | 'ffs' | 'pin' | 'cid' // `cid` is a CID that no record of the caller has as its root. It may be a block inside one.
  id: string // Names it in the routes of its kind. It is a CID if several contents match, or an earlier index.
  name: string
  owner: string
  cid: string // The root, or the index of a data set. A collection has none.
  created: number
}

export type NameRecovery = {
  recoverable: boolean // The seed words would bring all of it back under its present names.
  missing: number // The number of names that providers lack. Deletions that they lack count as one.
  waiting: number // The number of further names whose data has no active deals yet.
  examples: string[] // The first 20 of the missing names.
  keptUntil: number | null // When the catalog's deals end, if the names rest on it.
  detail: string
  fix: string
  lacksWords?: boolean // The seed words were never shown, so nothing is recoverable.
}

export type NameSummary = {
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem: Problem // Why the data cannot become safe.
  provisional: boolean // The node has just started, and the verdict awaits the chain's head.
  files: number
  size: number
  contents: number // The number of contents that hold the data. The next six fields count them too.
  local: number
  safe: number
  inProgress: number
  unprotected: number
  atRisk: number
  lost: number
  example: string // The id of a content with the worst verdict.
  pieces?: number // With `cost`.
  activeDeals?: number // With `cost`.
  cost?: string // With `cost`: the contents' share of the price of their current deals, in attoFIL.
  rent?: string // With `cost`: their share of the rent of warm copies, in attoUSDFC per month.
  parts?: string[] // With `parts`: the ids of the contents that hold the data.
  names?: NameRecovery // With `names`. A devnet without a catalog leaves it out.
  oldVersionsCost?: string // With `cost`: the same for the contents that only old versions have.
  oldVersionsRent?: string // With `cost`: the rent of those contents.
  rentedSize?: number // With `cost`: the contents' share of the bytes of all their warm copies.
  oldVersionsRentedSize?: number // With `cost`: the same for the contents that only old versions have.
}

export type NewS3Key = {
  accessKey: string
  owner: string
  name: string
  readOnly: boolean
  created: number
  expires: number // 0 is never.
  bucket: string // The only bucket that the key reaches. Empty is all of the owner's.
  bypassGovernance: boolean
  appendOnly: boolean
  allowLocks: boolean
  maker: string // user:NAME or token:NAME. Empty if an earlier release made it.
  granted?: string // The id of the granted collection that it was made for.
  secretKey: string // Shown only once.
}

export type NextStep = {
  code: 'chain' | 'wallet' | 'funds' | 'data'
  text: string
  command: string
}

export type Node = {
  version: string
  network: string
  role: string
  startedAt: number
  uptimeSeconds: number
  revision: number
  genesisTime: number // In seconds since 1970.
  epochSeconds: number
  s3Url: string // The endpoint of the S3 API; empty if it is off.
  owner: string // The caller.
  epoch: number
  finalizedEpoch: number
  chain: {
    connected: boolean
    lagEpochs: number
    problem: Problem | null
  }
  store: {
    blocks: number
    blockBytes: number
    pieceBytes: number
    freeBytes: number
  }
  memory: {
    rss: number
  }
  queues: {
    name: string
    length: number
    limit: number
  }[]
  config?: Record<string, string> // The settings in force. Only for the operator.
  apiUrl?: string // The setting `api-url`, with which links to this node begin.
  needsVault?: boolean // The node has no network, and keeps its data in vaults.
}

export type OldVersionPath = {
  collection: string // The id of the collection.
  name: string // The name of the collection.
  path: string
  version: string // The id of the version.
}

export type OperatorCredential = {
  kind: 'token' | 'sign-in' | 'key' | 'password' | 'join' | 'data-token' // `join` is an unused invitation to the cluster, and `data-token` a token of the owner `local`.
  name: string // For a password, the user's name.
  owner: string
  maker: string // user:NAME, token:NAME, or member:NAME for a node's own token. Empty if it is unknown.
  expires: number // 0 is never.
  command: string // The command that ends it.
  ends: boolean // It ends with the user or the member, or is refused while the user is disabled.
}

export type Part = {
  number: number
  size: number
  etag: string // The MD5 of the part's bytes.
  modified: number
}

export type PathUsage = {
  path: string // That of a subfolder ends with a slash.
  files: number // The number of current files.
  size: number
  oldVersions: number // The number of old versions, also of deleted files.
  oldVersionsSize: number
}

export type PeerRoute = {
  id: string
  addresses: string[]
  source: string // dht, or the URL of the HTTP router that knew the peer.
}

export type Peering = {
  running: boolean // Whether the peers are dialed.
  items: PeeringEntry[]
}

export type PeeringEntry = {
  id: string
  addresses: string[]
  connected: boolean
  failures: number // Failed dials since the last connection.
  problem: string // Why the last dial failed.
}

export type PieceCheck = {
  readable: boolean // At least one provider returned the blocks, or without a network a vault.
  detail: string // Why none did.
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem: Problem // Why the data cannot become safe.
}

export type PieceWithContents = {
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
  providers: string[]
  excludeProviders: string[]
  awaitsApproval: boolean
  encrypted: boolean
  storage: Storage
  ipfsIndexing: boolean
  deals: DealBrief[]
  contentList: PlacedContent[] // The contents in the piece that the caller may see.
  selection: Selection | null // Which providers were last selected, and why the others were not.
}

export type PieceWithDeals = {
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
  providers: string[]
  excludeProviders: string[]
  awaitsApproval: boolean
  encrypted: boolean
  storage: Storage
  ipfsIndexing: boolean
  deals: DealBrief[]
}

export type Pin = {
  cid: string
  mode: 'recursive' | 'direct'
  name: string
  owner: string
  created: number
  blocks: number
  bytes: number
}

export type PinObject = {
  id: string // The request id of the Pinning Service API.
  status: 'queued' | 'pinning' | 'pinned' | 'failed'
  details: string // Why it failed.
  cid: string
  name: string
  origins: string[]
  meta: Record<string, string>
  content: string // The id of its fetch, and of the content that this becomes.
  dagSize: number // The bytes of the DAG, once it is pinned.
  created: number
}

export type PlacedContent = {
  name: string
  size: number
  content: string
  part: number
  parts: number
  piece: string
  segment: number
  offset: number
  length: number
  root: string
}

export type Placement = {
  content: string
  part: number
  parts: number
  piece: string
  segment: number
  offset: number
  length: number
  root: string
}

export type PolicySetting = {
  name: string
  value: string | null // As in a configuration file. Null if the setting has its default.
  overrides: {
    member: string // Its name.
    value: string
  }[] // The members that were started with another value.
}

export type PoolLane = {
  name: string
  running: number
  maxRunning: number
  waiting: number
  maxWaiting: number
}

export type PreparationWorker = {
  id: string
  step: 'idle' | 'scanning' | 'generating' | 'indexing' | 'removing'
  dataset: string
  generation: number
  bytes: number // Read so far for that generation.
  updatedAt: number // When a busy worker last reported progress.
}

export type Problem = {
  code: Code
  message: string
}

export type Proof = {
  content: string
  name: string
  cid: string
  part: number
  parts: number
  pieceCid: string
  pieceSize: number
  segmentCid: string
  segmentSize: number
  offset: number
  subtree: TreePath
  entry?: TreePath
  root?: string
  place?: {
    blocks: {
      cid: string
      offset: number
      length: number
    }[]
    shown: {
      offset: number
      data: string
    }[]
    nodes: string[]
  }
}

export type Provider = {
  id: string
  multiaddrs: string[]
  peerId: string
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
  country: string
  power: string
  powerShare: number
  sectorsLive: number
  sectorsActive: number
  sectorsFaulty: number
  checksFailingSince: number
  checkFailedAt: number
  owner: string
  worker: string
  kind: DealKind
  registryId: number
  serviceUrl: string
  endorsed: boolean
  indexesIpfs: boolean
  lacksHttpRetrieval: boolean
  incidentAt: number
  name: string
  unapproved: boolean
  unlisted: boolean
  refusedAt: number
  failures: number
  failing: boolean
  operator: string // The lowest id among the providers that the same operator runs.
  host: string // The host of its first address.
  domain: string // The registered domain of that host. Empty for an IP address.
  rent?: string // The price of a warm provider, in attoUSDFC per TiB and month. The contracts set it.
}

export type ProviderLookup = {
  names: string[] // The metrics that the criteria use.
  providers: RankedProvider[] // The highest success rate comes first.
  total: number // How many match, regardless of the limit.
  storage: Storage // The kind of storage that they offer.
}

export type ProviderProfile = {
  provider: string
  owner: string
  name: string
  suspended: boolean
  reason: string
  byOperator: boolean
}

export type ProviderWithSelections = {
  id: string
  multiaddrs: string[]
  peerId: string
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
  country: string
  power: string
  powerShare: number
  sectorsLive: number
  sectorsActive: number
  sectorsFaulty: number
  checksFailingSince: number
  checkFailedAt: number
  owner: string
  worker: string
  kind: DealKind
  registryId: number
  serviceUrl: string
  endorsed: boolean
  indexesIpfs: boolean
  lacksHttpRetrieval: boolean
  incidentAt: number
  name: string
  unapproved: boolean
  unlisted: boolean
  refusedAt: number
  failures: number
  failing: boolean
  operator: string // The lowest id among the providers that the same operator runs.
  host: string // The host of its first address.
  domain: string // The registered domain of that host. Empty for an IP address.
  rent?: string // The price of a warm provider, in attoUSDFC per TiB and month. The contracts set it.
  lastSelections: Selection[] // The last 20 selections that considered the provider.
}

export type PublicRoot = {
  cid: string
  owner: string
  content: string // The id of the content. Empty for a pin.
  recursive: boolean // False if only the root block is public.
  created: number
}

export type QueueJob = {
  name: string
  owner: string
  origin: 'built-in' | 'config' | 'api'
  kind: string
  every: number
  on: string
  retries: number
  source: string
  target: string
  keep: number
  olderThan: number
  minSize: number
  repair: boolean
  at: string // The time of the daily run, in the node's time zone; empty if there is none.
  exclude: string[] // For folder and rescan, the patterns of paths to leave out, as for `weir sync`.
  delete: boolean // For folder and rescan, delete the entries that the source no longer has.
  deleteExcluded: boolean // For folder and rescan, let `delete` also delete what is excluded.
  allowEmpty: boolean // For folder and rescan, let `delete` mirror a folder that has no files left.
  excludeCaches: boolean // For folder, leave out folders that are named .cache or have a CACHEDIR.TAG.
  oneFileSystem: boolean // For folder, leave out the other file systems that are mounted below it.
  noWatch: boolean // For folder, start no run when its files change.
  ignoreCtime: boolean // For folder, trust size and modification time, where change times are not stable.
  expectEvery: string // For folder and rescan, how long the source may be absent, or `never` or `auto`.
  maxWait: number // For rescan, how long small changes are collected. The default is 14d; 0 buys at once.
  paused: boolean
  running: boolean
  due: number // When the next run starts; 0 if none is planned.
  lastRun: QueueRun | null
  progress: QueueProgress | null // Of a folder job that is running on the member that answers.
  runsOn?: 'all' | 'leader' | 'member' // In a cluster: the members that run the job.
  member?: string // The id of the member whose configuration or folder it is.
}

export type QueueProgress = {
  scanning: boolean // The run is still looking for changes, so the totals are not known yet.
  files: number // The new and changed files that are done.
  totalFiles: number
  bytes: number // The bytes of those files that are done.
  totalBytes: number
}

export type QueueRun = {
  number: number
  trigger: string // Why it ran: schedule, request, retry, source (it was missing), folder, or the name of an event.
  state: 'running' | 'done' | 'failed' | 'cancelled'
  started: number
  finished: number
  message: string // What the run did, or why it failed.
}

export type Quota = {
  bytes: number
  jobs: number
  spend: string
}

export type QuotaUse = {
  limit: number
  used: number
}

export type RankedProvider = {
  id: string
  metrics: unknown // Numbers, booleans and strings by name.
}

export type RecordedMountPoints = {
  known: boolean // A run of this source has recorded them. Otherwise any folder may be a mount point.
  mountPoints: string[] // The folders below the source that are or may be mount points.
}

export type RecoveryCheck = {
  name: 'catalog' | 'seed-words' | 'payer' | 'payments' | 'history'
  status: 'ok' | 'warning' | 'skipped'
  detail: string
  fix: string // Empty unless the status is `warning`.
}

export type Reencryption = {
  contents: number // The selected contents that were plain and can be encrypted.
  done: number // How many of them this request has encrypted.
  estimate: Estimate | null // The cost of the new deals. Null with `yes`, without a network, or if there are none.
  plainDeals: number // The deals that keep the contents unencrypted until they end.
  plainUntil: number // The epoch at which the last of them ends.
  sharedPieces: string[] // Up to 100 plain pieces that are renewed, because other contents need them.
  skippedCount: number // The selected contents that stay plain.
  skipped: {
    id: string
    name: string
    reason: string
  }[] // The first 100 of them.
}

export type Rejection = {
  provider: string
  code: Code
  reason: string
  value: string
  limit: string
}

export type ReleasedDeletions = {
  deletions: number // The number of deletions that were held.
}

export type RentBudget = {
  owner: string // Empty for the whole node.
  limit: string // In attoUSDFC per month.
  used: string // A month of rent, and the fees of the last 30 days.
}

export type ReplicaChange = {
  revision: number
  time: number
  event: string
  object: string
  member: string // Whose copy changed; empty for a change of the allocations.
  name: string // Of the member.
  reason: string
  holders: string[] // After the change.
}

export type ReplicatedCar = {
  index: number
  isIndex: boolean // Whether it holds a part of the data set's index.
  dataCid: string
  pieceCid: string
  pieceSize: number
  carSize: number
  file?: string // The name of its file, if it is from a `path`.
  job?: string // The id of its latest auction.
  deals: Deal[]
}

export type ReplicatedObject = {
  id: string // The subject of its events, unless it has a `batch`.
  kind: 'pin' | 'content' | 'piece'
  cid: string
  name: string // Of a pin.
  owner: string
  bytes: number
  state: 'replicated' | 'replicating' | 'degraded' | 'failed' // Degraded: too few copies, and no member can take one. Failed: no member has a copy.
  replicationMin: number // -1 means every member.
  replicationMax: number
  holders: string[] // The members with a verified copy, without those that have failed.
  allocations: string[] // The members that should hold a copy.
  master: string
  reason: string // Of the last change to its members or options.
  copies: Copy[]
  batch: string // Of a content that is copied together with others: the subject of their events.
}

export type Replication = {
  id: string
  owner: string
  created: number
  datasetId: string // Empty for CAR files.
  path: string // Of the CAR files.
  minReplicas: number
  criteria: string
  client: string // Empty for the node's default address.
  verified: boolean
  duration: number // In epochs; 0 is the node's default.
  startDelay: number // In epochs; 0 is the node's default.
  maxPending: number
  maxBytesPerDay: number
  maxDeals: number
  allowedPieces: string[] // Empty if all CARs get deals.
  allowPadding: boolean
  offline: boolean
  auction: boolean
  urlPrefix: string
  urlTemplate: string
  verdict: Verdict | null // Whether all of its data is safe. Absent with `brief`.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  state: 'active' | 'paused' | 'completed' | 'failed' | 'removed' // A completed replication is still repaired and renewed.
  problem: Problem
  total: number // CARs, with those that are only planned and those of the index, without those that are not allowed.
  completed: number // CARs that have all their replicas.
  inProgress: number // CARs that have some deals, but too few active ones.
  activeDeals: number
  pendingDeals: number
  skipped: number // Entries of the source or the folder that are in no CAR. 0 with `brief`.
  skippedPaths: {
    path: string
    reason: string
  }[] // The first 1,000 of them.
  storage: Storage // The kind of its copies.
}

export type ResolvedName = {
  kind: 'content' | 'collection' | 'dataset' | 'ffs' | 'pin' | 'cid' // `cid` is a CID that no record of the caller has as its root. It may be a block inside one.
  id: string // Names it in the routes of its kind. It is a CID if several contents match, or an earlier index.
  name: string
  owner: string
  cid: string // The root, or the index of a data set. A collection has none.
  created: number
  path: string // The path inside it, which need not exist.
  encodedPath?: string // The percent-encoded path, when it is not valid UTF-8.
  time: number | null // The TIME of the name, in milliseconds since 1970.
  contents: string[] // For the kind `content`: the ids of those that match. They have the same CID.
  others: NameCandidate[] // Objects of other kinds that have the same name. Their ids select them.
  summary?: NameSummary
  run?: number // For NAME@whole and NAME@previous: the number of the run, whose end is `time`.
  warning?: string // The files are a mix of several runs, or there are later changes than the run.
  selector?: string // If TIME is no instant: `whole`, `previous`, `yesterday`, or a date as 2026-11-21.
}

export type Retrieval = {
  instance: string
  id: string
  cid: string
  address: string
  pending: boolean
  bytesReceived: number
  paid: string
  started: number
  ended: number
  updated: number
  err: ErrCause
}

export type RunAddition = {
  number: number // Of the run.
  addedSize: number | null // Its share of the pieces that were written for its files, for one copy. Removed versions do not count. Null until its files are packed.
}

export type RunAdditions = {
  runs: RunAddition[] // Newest first.
}

export type RunFailure = {
  path: string
  message: string
}

export type RunSafety = {
  safe: SyncRun | null // The newest run that the seed words would bring back whole, with all its copies.
  newest: SyncRun | null // The newest run, in any state.
  pendingFiles: number // The collection's present files whose first copies are being made.
  laterChanges: boolean // A later run than the safe one has reached its end, and has changed something.
  expected: boolean // That run is a backup's, which `buckets.flush` sends at once with its names.
  awaitsCatalog: boolean // The files of that run are safe, but no readable part of the catalog has it.
  obstacle: string // Why no run can become safe; empty if one can.
  recoverable: SyncRun | null // The newest run that they would bring back whole from at least one copy.
  shortfall: string // What that run lacks, as a sentence. Empty if it is safe, or if it only follows the safe one in the usual way.
  holders: string // Without a network, the vaults that have the safe run, as in `main and spare`.
}

export type S3Key = {
  accessKey: string
  owner: string
  name: string
  readOnly: boolean
  created: number
  expires: number // 0 is never.
  bucket: string // The only bucket that the key reaches. Empty is all of the owner's.
  bypassGovernance: boolean
  appendOnly: boolean
  allowLocks: boolean
  maker: string // user:NAME or token:NAME. Empty if an earlier release made it.
  granted?: string // The id of the granted collection that it was made for.
}

export type SafeScan = {
  index: string
  time: number // When that index was first written.
  current: boolean // No later scan has found a change.
}

export type Scheduler = {
  name: string
  hot: string
  selector: string
  miners: string[]
  parallel: number
  repairEvery: number
  maxPrice: string
  leastSize: number
  openJobs: number
}

export type Scope = 'read' | 'store' | 'wallet' | 'admin'

export type Seed = {
  id: string // A fingerprint that reveals nothing about the words.
  path: string
  next: number // The index of the next key.
  notFromSeed: string[] // Addresses that the words would not restore.
}

export type SeedWithWords = {
  id: string // A fingerprint that reveals nothing about the words.
  path: string
  next: number // The index of the next key.
  notFromSeed: string[] // Addresses that the words would not restore.
  words: string
}

export type Selection = {
  piece: string
  at: number
  wanted: number
  chosen: string[]
  rejections: Rejection[]
}

export type ServedPieceList = {
  url: string // Of the list, on the pieces listener of this node.
  path: string // The path of that URL.
  pieces: number
  size: number // The sum of the padded pieces, which a deal pays for.
}

export type ServiceStatus = {
  name: string
  leaderOnly: boolean // In a cluster it runs only on the leader.
  running: boolean
  openRequests: number
  answeredRequests: number // Since the service started.
  queued: number // Items that wait for a pass or are in one.
  scheduled: number // Items that have a due time.
  failing: number // Items whose last pass failed. They are retried with back-off.
  lastError: string // Of a pass, with the item's key. It stays after a later success.
  lastErrorAt: number // 0 is never.
}

export type Services = {
  services: ServiceStatus[] // In the order in which they start. Actors that are not services come first. They count no requests or due times, and their `failing` covers the last hour.
  lanes: PoolLane[] // The lanes of the pool that runs blocking work.
}

export type Session = {
  owner: string
  admin: boolean
  signedIn: boolean // The caller sent a token.
  tokenName: string
  instance: string
  instanceName: string
  expires: number // When the caller's token expires; 0 is never.
  maxExpires: number // The latest expiry of a key, link or invitation that the caller creates; 0 is no limit.
  hasAccount: boolean // The caller is a user, whom the name `me` stands for.
  appendOnly?: boolean // The caller's token cannot destroy data.
}

export type Severity = 'notice' | 'warning' | 'serious'

export type Share = {
  id: string
  owner: string
  collection: string
  path: string
  created: number
  expires: number
  maker: string // user:NAME or token:NAME. Empty if an earlier release made it.
}

export type Status = {
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  contents: Sum
  conditions: Attention[] // One for each id, the most urgent first. At most 1,000.
  serious: number // The number of conditions that are serious and not muted.
  bill: MonthlyBill | null // Of the whole node. Only for the operator, and null if the records cannot be read.
  encrypted: boolean // Whether new data without a choice of its own is encrypted.
  nextStep: NextStep | null // What a node that is not set up, unfunded or empty needs next.
  transfers: Transfers | null // What the node has left to send to providers. Only for the operator.
  affected: Sum // The contents that have the node's verdict.
  topUp: TopUp | null // What to pay for warm storage, where, and by when. Only for the operator, and while there are costs.
  userCollections: CollectionTotals | null // The collections of all owners but the caller. Only for the operator.
  quota: QuotaUse | null // What the caller may store and has stored, in bytes. Null without a quota.
  needsVault: boolean // The node has no network, and keeps its data in vaults.
}

export type Storage = 'inherit' | 'market' | 'warm'

export type StoreCheck = {
  whole: boolean // No damage remains.
  blocks: number
  bytes: number
  damaged: string[]
  mended: string[] // Damaged blocks that were repaired from another copy.
  doubled: string[] // Loose blocks that a pack also holds.
  unreadable: string[]
  unindexed: number
  missing: {
    cid: string
    content: string
    name: string
  }[]
  records: {
    where: string
    what: string
  }[]
  seed: Problem // Why the seed cannot be read, or does not open the encrypted pieces.
  files: DamagedFile[] // The other files of the data folder that are damaged or missing, such as keys.
}

export type StoreRoom = {
  offloads: boolean // The node has `keep-free`, and the disk is its own.
  pending: boolean // More room is still being made after 15 seconds. Repeat the request.
  room: number // With `offloads`, the free bytes that the node does not need.
}

export type StoreStat = {
  loose: {
    blocks: number
    bytes: number
  }
  packed: {
    blocks: number
    bytes: number
  }
  packs: {
    files: number
    bytes: number
    references: number // Packs whose blocks are in the user's own files.
    missing: number
  }
  quarantined: number // Damaged blocks that were moved aside.
}

export type Sum = {
  count: number
  bytes: number
}

export type Summary = {
  contents: Sum
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  safe: Sum // Contents whose deals are all active and sound.
  onTheirWay: Sum // Contents whose deals are being made or replaced.
  none: Sum // All other contents.
  health: {
    replicated: Sum
    underReplicated: Sum
    inProgress: Sum
    lost: Sum
    unprotected: Sum
  }
  attention: Attention[] // The 100 worst causes.
  needs: number // The number of causes.
  unrepaired: number // Contents that lost copies which nothing replaces.
  byState: Record<string, Sum>
  buckets: {
    open: number
    ready: number
    complete: number
  }
  deals: Record<string, number>
  revision: number
  userCollections: CollectionTotals | null // The collections of all owners but the caller. Only for the operator.
}

export type Swarm = {
  enabled: boolean // Whether the node runs with --swarm.
  id: string // The peer id.
  addresses: string[] // Multiaddrs that end in /p2p/ID.
  share: 'public' | 'all' // The blocks that every peer gets.
  peers: number // The number of connected peers.
  blocksSent: number // Over bitswap, since the node started.
  bytesSent: number
  blocksReceived: number
  bytesReceived: number
  reachability: 'unknown' | 'reachable' | 'unreachable' // Whether peers on the internet can dial the node directly.
  confirmedAddresses: string[] // Where peers have reached the node when it asked them to try.
  observedAddresses: string[] // Where the node may be reached, judging by what connected peers see.
  mappedAddresses: string[] // What the router forwards to the node, with --port-mapping.
  portMappingProblem?: string // Why --port-mapping has yielded no public address.
}

export type SwarmPeer = {
  id: string
  address: string // The remote multiaddr of the newest connection.
  direction: 'inbound' | 'outbound'
  security: string
  agent: string
  protocols: string[]
  streams: number
  bytesSent: number // On the open connections.
  bytesReceived: number
  allowed: boolean // Whether the peer gets private blocks.
}

export type SyncRun = {
  number: number
  state: string // complete, thinned, partial (some paths failed), failed (it stopped early) or unfinished.
  thinned: boolean // The collection's rules have removed files that the run left, so it cannot be restored whole.
  host: string // The name of the machine that has the source.
  source: string // The absolute path of the folder that is read.
  folder: string // The folder of the collection that is written. The default is its top.
  deletes: boolean // Whether it deletes the files that its source lacks.
  attributes: string // The mode, owner and extended attributes of the source folder itself.
  started: number
  ended: number // As `asOf`, it selects the files that the run left. 0 while it is unfinished.
  files: number // The number of new and changed files.
  bytes: number // The bytes that were sent.
  unchanged: number // The number of files whose bytes were stored already.
  deleted: number // The number of files that were deleted.
  failed: number // The number of paths that could not be stored.
  failures: RunFailure[] // The first ten of those paths. Only the newest 100 runs keep them.
  problem: string // Why the run stopped early, if it did.
  notes: string[] // Up to 32 sentences on what it left out or found busy. Only the newest 100 runs keep them.
  busy: number // The number of files that were rewritten while they were read, and are stored as read.
  reachedEnd: boolean // It walked its whole source and tried every file, whatever it left out.
  isBackup: boolean // It is a run of a backup. This is set at its end.
}

export type Tag = {
  name: string // 1 to 128 characters.
  value: string // At most 256 characters.
}

export type Token = {
  name: string
  owner: string
  admin: boolean
  created: number
  expires: number
  revoked: boolean
  instance: string
  scopes: number
  maker: string
  lastUse: number // To the minute; 0 is never.
  session: boolean // The token was made by a login, or for a sign-in link.
}

export type TopUp = {
  by: number // The epoch at which the funds stop the first thing, which is usually new data.
  date: string // Its day in UTC, as in 2027-07-03. Empty until the node has seen a head of the chain.
  amount: string // In attoUSDFC: what is missing today and three months of rent and fees, in whole tokens.
  token: string
  address: string // The 0x address that receives it.
  gas: string // The attoFIL that the address also needs for gas, or 0.
  automatic: boolean // The node deposits the tokens that arrive.
  urgent: boolean // The funds do not cover 14 days of rent and fees, with the data that waits.
  instruction: string // What to do, in words. It asks for USDFC only within 90 days of the date.
}

export type TrackedClient = {
  client: string
  lastHeight: number // The market's events were read at least up to this epoch.
  problem: Problem
}

export type TrackedDeal = {
  dealId: number
  provider: string
  state: DealState // Published, active, failed (never activated), slashed or expired.
  sectorId: number
  activation: number
  expiration: number
  client: string
  pieceCid: string
  pieceSize: number
  label: string
  verified: boolean
  datasetId?: string // The data set of this node that has the piece.
}

export type Transaction = {
  revision: number
  previous?: number // In a stream: the revision that was sent before this one.
  time: number
  events: Event[]
  changes?: Change[] // In a stream with `records`.
}

export type Transfers = {
  bytesLeft: number // Of the pieces that are built. A warm piece counts once, because providers pull it.
  rate: number // The bytes per second that are being sent.
  secondsLeft: number | null // At that rate, or else at the link's. Null if neither is known.
  running: number // The transfers that have their turn.
  waiting: number
  text: string // The same in words; empty if nothing is left.
}

export type TreePath = {
  index: number
  path: string[]
}

export type Usage = {
  id: string
  name: string
  limits: Quota
  usage: Quota
  warm?: WarmSpending // What its warm copies cost.
}

export type User = {
  name: string
  admin: boolean
  created: number
  quota: number // In bytes; 0 is no limit.
  disabled: boolean
  deleting: boolean // The user's data is being removed.
  hasPassword: boolean
  address: string
  budget: {
    limit: string
    period: number
    spent: string
    remaining: string
  } | null // What the node may pay for the user's market deals, in attoFIL, if that is limited.
  maxCopies: number // Of each content; 0 is no limit.
  maxLock: number // The longest retention, in seconds; 0 is the default of 400 days.
  lockModes: string[] // The locks that the user may set.
  storageKinds: string[] // The kinds of storage that the user may use.
  endedKeys?: IssuedKey[] // What the user issued for others, and has ended or is suspended.
  warmBudget: {
    limit: string
    period: number
    spent: string
    remaining: string
  } | null // The same for the rent and fees of warm storage, in attoUSDFC for 30 days.
  budgetWarning?: string // The budgets leave nothing for the storage in use, or do not limit it.
  operatorCredentials?: OperatorCredential[] // If an admin loses rights: all credentials with the operator's rights, and whether each has ended.
}

export type UserWithUsage = {
  name: string
  admin: boolean
  created: number
  quota: number // In bytes; 0 is no limit.
  disabled: boolean
  deleting: boolean // The user's data is being removed.
  hasPassword: boolean
  address: string
  budget: {
    limit: string
    period: number
    spent: string
    remaining: string
  } | null // What the node may pay for the user's market deals, in attoFIL, if that is limited.
  maxCopies: number // Of each content; 0 is no limit.
  maxLock: number // The longest retention, in seconds; 0 is the default of 400 days.
  lockModes: string[] // The locks that the user may set.
  storageKinds: string[] // The kinds of storage that the user may use.
  endedKeys?: IssuedKey[] // What the user issued for others, and has ended or is suspended.
  warmBudget: {
    limit: string
    period: number
    spent: string
    remaining: string
  } | null // The same for the rent and fees of warm storage, in attoUSDFC for 30 days.
  budgetWarning?: string // The budgets leave nothing for the storage in use, or do not limit it.
  operatorCredentials?: OperatorCredential[] // If an admin loses rights: all credentials with the operator's rights, and whether each has ended.
  usedBytes: number // Of the user's contents and pins, each CID once, with unfinished uploads and unpinned blocks.
  contents: number
  pins: number
  oldVersions: number // The number of old versions and delete markers in the user's collections.
  oldVersionsSize: number // The sum of their sizes. `usedBytes` counts equal files once.
  settingsBytes: number // The part of `usedBytes` that settings take beyond their allowance.
  collections: number
  cost: string // The user's share of the price of the current market deals, in attoFIL.
  rent: string // The user's share of the rent of warm copies, in attoUSDFC per month.
  fees: string // The fees of warm pieces that the user has caused in the last 30 days, in attoUSDFC.
  lastWrite: number // When the user last stored a file or completed a run; 0 if never.
  verdict: Verdict // Whether the data is safe with providers, or without a network in a vault.
  asOf: number // The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil: number // When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem: Problem // Why the data cannot become safe.
}

export type Vault = {
  name: string
  place: string // A folder on the node's machine, or s3://BUCKET/PREFIX.
  state: 'ready' | 'filling' | 'failing' | 'read-only' | 'absent'
  problem: Problem // Why it is failing, read-only or absent.
  runs: VaultRun[] // For each collection, the newest run that the vault and the seed words bring back whole.
  written: number // The time of the records in its catalog; 0 before the first.
  seen: number // When it was last attached, to the hour.
  checked: number // When files were last read back, by the daily sample or a check; 0 for never.
  pieces: number // Its intact pieces.
  size: number // Their size.
  missing: number // The needed pieces that it lacked when it was last seen.
  leftOut: number // Plain pieces and the CARs of data sets, which it does not take.
  damaged: number // The files that were found damaged or gone since the last check began.
  syncing: boolean // A requested sync has not ended.
  checking: boolean // A requested check has not ended.
  allowPlain: boolean
  keepAll: boolean
  expectEvery: number
  warnings: string[] // About its place; only in the response that adds it.
  upToDate: boolean // It has the newest run of every collection and every upload, of all that it takes.
  lacks: string[] // Otherwise, some of what it lacks, as in `the newest run of home`.
  lostFiles: string[] // Up to 20 of the files that it cannot bring back, because their pieces are damaged or gone.
  sharesDisk: string // The node's folder or a backup's source, if that is on the same file system.
  pruning: boolean // A requested prune has not ended.
  url: string // Its own S3 endpoint; empty for that of [dataset_s3].
  protection: string // What its bucket protects against, and whether deletions free room; only in the response that adds it.
}

export type VaultList = {
  items: Vault[]
}

export type VaultPrune = {
  files: number // The pieces and the parts of the catalog that are no longer needed.
  size: number // Their size.
  repackedPieces: number // Without a network, the pieces that are repacked for their dead bytes.
  deadSize: number // About how much that frees.
}

export type VaultRun = {
  collection: string // The collection's name.
  owner: string // Its owner.
  run: number // The number of the run.
  ended: number // When the run ended.
  started: number // When it began, which is the time that names it.
}

export type Verdict = 'safe' | 'in-progress' | 'unprotected' | 'at-risk' | 'lost'

export type Versioning = 'off' | 'on' | 'suspended'

export type WaitingChanges = {
  files: number // With new bytes. 0 if only the index waits, as after renames or a large change.
  bytes: number
  until: number // When they are bought at the latest, by the node's clock.
  untilEpoch: number // The same by the chain. The earlier of the two counts.
}

export type Wallet = {
  addr: string
  name: string
  isDefault: boolean
  created: number
  instance: string
  balance: string | null
  escrow: string | null // Held by the storage market.
  locked: string | null // The part of the escrow that deals need.
  available: string | null // The rest of the escrow.
  datacap: string | null // Bytes that the address may still store in verified deals.
  problem: Problem | null // Why a balance is null.
}

export type WarmAccount = {
  storage: Storage // The node's default kind of copies.
  address: string // The f410 form of the account.
  ethAddress: string // The 0x form of the account.
  readAt: number // The epoch at which the amounts were read. -1: the chain was not asked, and they are unknown.
  fil: string // In the wallet, in attoFIL. All other amounts are in attoUSDFC.
  tokens: string // In the wallet.
  funds: string // Deposited, including the locked funds.
  available: string // The part of `funds` that is not locked.
  rent: string // Per month, including `rentRise`.
  rentAllowance: string // The further rent per month that the service may charge.
  lockupAllowance: string // The further funds that the service may lock.
  topUpBy: number // The epoch at which the available funds run out at `monthlyCost`, with the data that waits, or -1.
  keptUntil: number // The epoch until which the locked funds pay after that, or -1.
  tibPrice: string // Per TiB and month.
  setPrice: string // Per data set and month.
  contractVersion: string
  problem: Problem
  sets: WarmSet[] // The data sets that have not been settled.
  budgets: RentBudget[]
  monthlyCost: string // The forecast for 30 days: `rent` and `monthlyFees`.
  monthlyFees: string // The fees for 30 days if the recent additions and removals go on.
  recentFees: string // The fees of the last 30 days, at the current prices.
  rentRise: string // The part of `rent` that higher prices add with the next change of each data set.
  reserves: string // The locked funds from which the data sets pay fees.
  nextRefill: string // The available funds that the next refill of reserves takes.
  messageGas: string // The most attoFIL that the account's last message could cost.
  onlyCatalog: boolean // No data is left, and the rent goes on for the catalog.
  ended: boolean // The rent was ended, and the funds are withdrawn as they become free.
  topUp: TopUp | null // What to pay, where, and by when. Null while there are no costs.
  newInstanceBudget?: string // The budget that each new FFS instance gets.
}

export type WarmCopy = {
  set: string
  nonce: string
  piece: string
  size: number
  dataSet: number
  pieceId: number
  rent: string
  rented: boolean
  coveredFrom: number
  provenAt: number
  unpaid: boolean
}

export type WarmEstimate = {
  rent: string // In attoUSDFC per month, with the monthly fees of new data sets. With data reduction, an upper bound.
  available: string // The node's deposited funds that are not locked. Only the operator sees them.
  budgetLeft: string | null // Per month, of the node's or the caller's rent budget, whichever has less left.
  fees: string // Paid once, for adding the pieces and creating data sets.
  locked: string // The rent of the lock-up period and the reserves of new data sets. Reserves pay the fees.
}

export type WarmSet = {
  id: string // The `set` of its deals.
  provider: string
  dataSet: number // Its id on chain; 0 until that is final.
  indexed: boolean // The provider announces its blocks to IPFS.
  pieces: number
  unknownPieces: number // Pieces that the node has no record of. They are kept.
  provenAt: number // The end of the last proven period, or -1.
  unprovenSince: number // The end of the first unproven period after it, or -1.
  closedAt: number // When the node decided to end it, or -1.
  end: number // The epoch at which it ends once it is terminated, or -1.
}

export type WarmSizes = {
  rented: number // The bytes of all warm copies, including those being sent.
  uncompressed: number // What those copies would have without compression.
}

export type WarmSpending = {
  used: string // Its share of a month of rent, and of the fees of the last 30 days, in attoUSDFC.
  limit?: string // Its budget for those. Absent if it has none.
}

export type Webhook = {
  instance: string
  id: string
  url: string
  events: string[]
  created: number
  told: number
  failures: number
  lastTry: number
  lastSuccess: number
  err: ErrCause
  failingSince: number
  nextTry: number
  state: 'new' | 'delivering' | 'failing'
}
