#pragma once
// ColdFil's decisions, without an actor: what the deals of a content mean for
// the job that asked for them, and what its config means for the deal engine.
#include "actors/model/ffs/options.hpp"
#include "actors/support/committer.hpp"
#include "messages/actors/ffs_layers.hpp"

namespace weir::ffs {

/// The content that has (or gets) the deals of the CID: the one that had them
/// before, else one that can be packed; none whose bytes neither this node nor a
/// provider has. Nothing: its blocks have to be found first.
result<std::optional<content>> cold_content(const records::reader& state, const instance_id& of, const cid& id);

/// Where nothing is kept hot the deals are the last copies. One that ends within this time (two weeks) does not
/// count for a job and gets a successor, also without `renew`.
inline constexpr epoch_delta last_copy_margin = 14 * epochs_per_day;
/// What a job asks of the cold layer.
cold_config lasting(const cid_config& config);

/// The terms that this job asks for.
deal_terms terms_of(const cold_store& wish, const scheduler_options& how, const address& client);

/// Asks for deals on these terms; nothing when it does already, or when the job has ended.
result<transaction_builder> open_terms(const records::reader& state, const content_id& id, const cold_store& wish,
                                       const scheduler_options& how);

/// What there is of it.
struct cold_view {
  content what;
  std::vector<deal> deals;          ///< that count for it
  std::size_t parts = 0;            ///< pieces
  std::uint32_t active = 0;         ///< providers that hold every part; what is near its end does not count
  bool under_way = false;           ///< a deal is not active yet, and is waited for
  std::optional<err_cause> overdue; ///< why one is not waited for any more
  bool unplaced = false;            ///< a part has fewer active and overdue deals than are wanted
  std::uint64_t piece_size = 0;     ///< padded bytes, of all its pieces
  bool held = false;                ///< every part has an active deal, also one that is near its end
  bool lost = false;                ///< a part is neither here nor at a provider
  err_cause shortage;               ///< why this round gets no more deals
  err_cause delay;                  ///< why further deals have to wait
  std::vector<deal_error> refusals; ///< providers that take no piece of that size
};
result<cold_view> look_at_cold(const records::reader& state, const content_id& id, const cold_store& wish, epoch now);

/// Nothing while it has to be waited for; an answer with an error in `err` is a failure.
std::optional<cold_answer> judge_cold(const cold_view& seen, const cold_store& wish, epoch now);

/// Of an answer without an error: "2 of 3 copies are active", and why not more. Nothing when there are enough.
err_cause what_lacks(const cold_view& seen, const cold_store& wish, const std::vector<deal_error>& errors);

/// "Deal 5c1… with f01003: active (deal 17)."
std::string deal_words(const deal& d);

/// The local copy goes, where somebody else holds every part; nothing otherwise.
result<transaction_builder> let_go(const records::reader& state, const content_id& id, const cold_store& wish,
                                   epoch now);

} // namespace weir::ffs
