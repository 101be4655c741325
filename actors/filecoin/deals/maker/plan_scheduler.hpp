#pragma once
// Decides when the deal maker plans each target: after news, at a retry, or when a renewal is due. It also shows why a
// target waits. To mark a target is to ask the service's frame for a pass over it.
#include "actors/filecoin/deals/maker/target_plan.hpp"
#include "actors/support/service/service.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir {

class plan_scheduler {
public:
  static constexpr epoch_delta retry_soon = 10, retry_late = 120;

  plan_scheduler(service& frame, const deal_policy& policy) : service_{frame}, policy_{policy} {}

  /// Convert between a target and its item in the service's queue.
  static std::string item_of(const promise_key& key);
  static promise_key target_of(const std::string& item);

  void mark_target(const promise_key& key) { service_.mark(item_of(key)); }
  void mark_targets(const records::reader& state, const piece& p);
  void mark_piece(const cid& id);
  void mark_content(const content_id& id);
  /// Marks the targets that have a retry. Only a change of providers concerns those that are blocked.
  void mark_waiting(bool providers_changed);
  void mark_waiting_replicas();
  /// Marks the targets whose renewal or retry is due.
  void mark_due(epoch head);
  /// Marks the plan's target, and returns the outcome that ends the present pass.
  plan_outcome plan_again(const target_plan& p);
  /// Skips the deals of a content with its own terms: its job renews them, unless a replication keeps it.
  void schedule_renewal(const deal& x);

  bool has_retry(const promise_key& key) const { return retries_.contains(key); }
  void set_retry(const promise_key& key, epoch at) { retries_[key] = at; }
  void set_retry_if_none(const promise_key& key, epoch at) { retries_.try_emplace(key, at); }
  /// Sets the retry, unless it is already later.
  void extend_retry(const promise_key& key, epoch at) { retries_[key] = std::max(retries_[key], at); }
  void cancel_retry(const promise_key& key) { retries_.erase(key); }
  /// A blocked target can ask no provider, or waits for the link, so news from the chain does not mark it.
  void block(const promise_key& key) { blocked_.insert(key); }
  void unblock(const promise_key& key) { blocked_.erase(key); }
  /// A waiting replica is a CAR that lacks deals. It is planned again when a replication changes.
  void add_waiting_replica(const promise_key& key) { waiting_replicas_.insert(key); }
  void remove_waiting_replica(const promise_key& key) { waiting_replicas_.erase(key); }

  /// Schedules a retry, and shows the error on the piece or the content. The restart of another actor is not shown.
  void postpone(const promise_key& key, const error& e);
  /// Postpones all targets of the piece, or only `key` if the piece cannot be read.
  void postpone_piece(const promise_key& key, const error& e);
  /// Does nothing if the target was removed, or the approval given, meanwhile.
  task<nothing> show_problem(const promise_key& key, const error& why);

private:
  service& service_;
  const deal_policy& policy_;
  std::map<promise_key, epoch> retries_;       ///< of the targets that lack providers, money or the chain
  std::multimap<epoch, promise_key> renewals_; ///< by the end of a deal
  std::set<promise_key> waiting_replicas_;
  std::set<promise_key> blocked_;
};

} // namespace weir
