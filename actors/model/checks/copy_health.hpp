#pragma once
// The rules that turn the results of checks into the health of a copy: when a
// deal stops counting, when it only raises an alert, and when the last local
// copy may be dropped. Pure functions.
#include "actors/model/checks/options.hpp"
#include "actors/support/committer.hpp"

#include <map>
#include <optional>
#include <span>

namespace weir {

/// What one round found out about one deal. An empty member was not checked, or gave no verdict on the provider.
struct check_result {
  std::optional<problem> retrieval; ///< code none: the blocks were fetched and verified
  std::optional<bool> faulty;
  std::vector<checked_range> returned{};
  std::optional<checked_range> failed{}; ///< the range at which the check has ended
  epoch ended = no_epoch;                ///< of a check that has passed
};
using check_results = std::map<deal_uuid, check_result>;

struct check_round {
  cid piece;
  check_results results;
  epoch now = no_epoch;
  /// A provider without a copy of the piece has just answered, so a failure is not that of this node's link.
  bool others_answered = false;
  std::uint64_t failures_before = 0; ///< see holder_failures.hpp
};

/// Errors that say nothing about the provider. errc::precondition is the missing key of an encrypted piece.
bool is_local_failure(errc code);
/// The error as a sentence.
problem as_check_problem(const error& e);

/// Whether the deal is active, or a final warm copy that awaits its first proof.
bool can_be_checked(const deal& d);
/// Whether the deal gets regular checks. An unproven copy does once an early offload has checked it.
bool is_checked_copy(const deal& d);
/// The deals that get regular checks.
result<std::vector<deal>> active_deals_of(const records::reader& state, const cid& piece_id);

/// Records the results in the piece's active deals and their providers, and writes copies off or raises alerts.
result<transaction_builder> record_checks(const records::reader& state, const check_round& round,
                                          const copy_check_options& options);

/// Writes off the copies whose replacement has stopped or is delayed, which buys one more round. errc::precondition if
/// there are none.
result<transaction_builder> approve_replacements(const records::reader& state, const cid& piece_id, epoch now);

/// Whether further failed checks can change nothing: the alert is raised, and no check would write the deal off.
bool is_decided(const deal& d);

/// The epoch from which the deal needs another retrieval check; no_epoch if it has never had one.
epoch next_check_at(const deal& d, const copy_check_options& options);

/// Whether the deal is due, or its provider has had no check for a day. `last_probed` has the epoch of each provider's.
bool needs_retrieval(const records::reader& state, const deal& x, epoch now,
                     const std::map<address, epoch>& last_probed, const copy_check_options& options);

/// Succeeds when any of the deals passed the check. Otherwise errc::unreachable, with each provider's reason and
/// `local_failure`, which says why this node could not run a check.
status check_readable(std::span<const deal> deals, const check_results& results, const std::string& local_failure);

/// Succeeds when two operators, or the only one, passed the check with an unsealed copy in a healthy sector.
/// `deals` are the active deals of one piece. Otherwise errc::precondition, with each provider's reason.
status check_retrievable(const records::reader& state, std::span<const deal> deals, const check_results& results);

} // namespace weir
