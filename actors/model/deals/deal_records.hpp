#pragma once
// What happens to deals, as transactions: one place for the deal maker and the
// deal tracker. Plain logic. Each is built from the newest state and does
// nothing when it finds its work done.
#include "actors/model/deals/plan.hpp"
#include "actors/support/committer.hpp"
#include "storage/filecoin/proposal.hpp"

namespace weir {

/// The proposal that the record stands for; the same bytes every time.
filecoin::deal_proposal proposal_of(const deal& d);

result<std::vector<deal>> deals_of_piece(const records::reader& state, const cid& piece);

/// The contents of the piece to which it promises deals of their own.
result<std::vector<content>> contents_on_own_terms(const records::reader& state, const piece& p);

struct deal_moment {
  epoch now;
  unix_ms time;
};

/// The provider accepted it; `signature` gives the proposal's CID.
result<transaction_builder> accept_deal(const records::reader& state, const deal_uuid& id, const cid& proposal,
                                        deal_moment at);

/// It ended badly (or, expired, as agreed); a provider at fault is left alone for a while.
result<transaction_builder> end_deal(const records::reader& state, const deal_uuid& id, deal_state how,
                                     const problem& why, const deal_policy& policy, deal_moment at);

/// Its start has passed and the chain cannot tell whether it was published. It stays `proposed`, so it is not replaced.
result<transaction_builder> mark_fate_unknown(const records::reader& state, const deal_uuid& id, const problem& why);

/// Its provider says that the deal is paused, or that its download is queued.
bool is_delayed(const deal& d);
/// Sets or clears that problem of a proposed deal.
result<transaction_builder> show_delay(const records::reader& state, const deal_uuid& id, const problem& delay);

/// What the chain says of it now.
struct chain_facts {
  deal_id id;
  cid publish_message;
  std::uint64_t sector = 0;
  epoch sector_start = no_epoch;
};
/// A step along the line or, `reverted`, back.
result<transaction_builder> move_deal(const records::reader& state, const deal_uuid& id, deal_state to, bool reverted,
                                      const chain_facts& facts, deal_moment at);

} // namespace weir
