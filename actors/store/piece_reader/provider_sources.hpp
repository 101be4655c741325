#pragma once
// Which providers can give a piece, and what we keep of how they did.
// Plain logic over the records, shared by the retriever and `local_store`.
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/support/committer.hpp"
#include "messages/actors/deals.hpp"
#include "messages/actors/fetch.hpp"

#include <map>
#include <set>

namespace weir {

/// Providers with an active deal of the piece (activated ones last), best record first.
result<std::vector<provider_endpoint>> sources_of(const records::reader& state, const cid& piece);

/// Keeps the results of `sources_of` until the records change. A read of many small blocks needs them for each.
class piece_sources_cache {
public:
  result<std::vector<provider_endpoint>> get(const records::reader& state, const cid& piece);

private:
  static constexpr std::size_t max_pieces = 256;
  revision revision_;
  std::map<cid, std::vector<provider_endpoint>> sources_;
};

/// A retrieval went well, or did not: counted, with retrieval.done or retrieval.failed. `details` are added to the
/// event. A failure that an outage of our own link can cause has the event, and is counted only by `confirm_failure`.
result<transaction_builder> count_retrieval(const records::reader& state, const address& from, const cid& piece,
                                            const error& problem, const records::facts& details = {});

/// Counts a failure that `count_retrieval` has left out. Call it when another provider has delivered the same bytes,
/// which shows that our own link works.
void confirm_failure(caf::scheduled_actor* self, const committer& commits, const address& provider_id,
                     const error& problem);

} // namespace weir
