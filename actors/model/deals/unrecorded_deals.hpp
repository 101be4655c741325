#pragma once
// Makes records for deals that only the chain has, because the node that made them was lost or its records are old.
#include "actors/model/deals/deal_records.hpp"
#include "messages/actors/chain.hpp"

namespace weir {

/// The content with its own terms that the deal was made for, or null if it belongs to the piece's promise.
const content* promise_of_deal(const deal& made, const piece& p, const std::vector<content>& own,
                               const std::vector<deal>& others);

/// Returns a record in the state `published`, without a UUID. It counts for the promise that most likely paid for it:
/// that of one of `own`, the piece's contents with their own terms, or that of the piece. `others` are the piece's
/// deals. `client` is the key address of the payer; without it the deal counts as imported.
deal record_of_chain_deal(const chain_deal& theirs, const address& client, const piece& p,
                          const std::vector<content>& own, const std::vector<deal>& others, deal_moment at);

/// Creates that record. Does nothing if the piece is unknown, or if the deal or its proposal has a record.
result<transaction_builder> adopt_chain_deal(const records::reader& state, const chain_deal& theirs,
                                             const address& client, const deal_uuid& id, deal_moment at);

/// The local row that says how far the deal tracker has read the market's events.
inline constexpr const char* event_cursor_table = "deal-tracker";
inline constexpr const char* event_cursor_key = "event-cursor";

/// Makes the deal tracker of a store on which none has run read the market's events after `from`.
status read_events_after(records::record_store& store, epoch from);

} // namespace weir
