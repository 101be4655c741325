// The API's types under the names that the pages use. generated.ts is derived from the node's operation table.
// A record that arrives in the event stream lacks the fields that a route adds to it, so those are optional here.
import type * as api from './generated'

export type {
  Attention, Bucket, Change, ContentState, CopyDescription, Deal, DealState, Estimate, Flow, FoundEntry, Page, Pin, Placement, Problem, Rejection,
  Selection, Session, Sum, Summary, Transaction, Wallet,
} from './generated'

export type Extended<Record, Full> = Record & Partial<Full>
/// Pages merge whole deals from the event stream into a record's list of deals.
export type WithBriefs<Record> = Omit<Record, 'deals'> & { deals?: DealBrief[] }

export type Content = Extended<api.Content, WithBriefs<api.ContentWithPlacements>>
export type DealBrief = Extended<Pick<api.DealBrief, 'uuid' | 'provider' | 'id' | 'state'>, api.DealBrief>
export type Explain = api.Explanation
export type FileEntry = Omit<api.Entry, 'mode' | 'mtime'>
export type Health = api.Summary['health']
export type Moment = api.Content['life'][number] | api.Deal['life'][number]
export type NodeInfo = api.Node
export type Piece = Extended<Omit<api.PieceWithDeals, 'deals'>, WithBriefs<api.PieceWithContents>>
export type Provider = Extended<Omit<api.Provider, 'operator'>, api.ProviderWithSelections>
export type WeirEvent = api.Event
