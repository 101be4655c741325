// The pages of buckets, pieces, deals and providers, which are downloaded together when the first of them is opened.
export { BucketPage } from './bucket'
export { BucketsPage } from './buckets'
export { DealPage } from './deal'
export { DealsPage } from './deals'
export { PiecePage } from './piece'
export { PiecesPage } from './pieces'
export { ProviderPage } from './provider'
export { ProvidersPage } from './providers'
