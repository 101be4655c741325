#pragma once
// The deal maker's class (internal to this folder; see deal_maker.hpp).
//
// An item is a replication target: that of a piece, or of a content with its own terms. Its pass is `make_plan`.
// Plans of one paying address run one at a time, from the selection to the commit of their intents, so that two never
// count on the same escrow. Restores run outside the passes.
#include "actors/deals/maker/deal_maker.hpp"
#include "actors/deals/maker/payers.hpp"
#include "actors/deals/maker/piece_splitter.hpp"
#include "actors/deals/maker/provider_trials.hpp"
#include "actors/holdings/local_store_requests.hpp"
#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/budgets/running_totals.hpp"
#include "actors/model/budgets/tables.hpp"
#include "actors/model/budgets/upkeep.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/transfers/requests.hpp"
#include "actors/model/warm/pull_sources.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/pieces/leftovers.hpp"
#include "actors/pieces/repacker.hpp"
#include "actors/replication/queue/requests.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"

namespace weir {

using budgets::promise_key;

/// What one pass has found out and decided so far.
struct target_plan {
  promise_key key;
  piece what;
  std::uint32_t copies = 0;
  deal_terms terms;
  std::vector<deal> present; ///< all deals of the piece
  deal_plan plan;
  address client;
  selection_answer answer;
  std::vector<deal> intents;
  error over_budget{errc::none}; ///< why some of the chosen providers get no intent
  std::uint32_t upkeep = 0;      ///< how many of the wanted deals are repairs or renewals
  std::vector<budgets::deal_charge> charges;
  bool split_tried = false;
  bool stays_queued = false; ///< it keeps its place or its turn in the transfer queue after this pass
  std::optional<stored<replication>> replicated;
  car_admission admission;     ///< what its replication allows now
  cluster::member_id server{}; ///< the member that serves it, if that is chosen among several
  bool is_staging = false;     ///< its file is being put on that member
  bool lacks_approval = false;
  std::vector<warm::set_record> new_sets{};
};

/// How a plan ends, unless it fails.
struct plan_outcome {
  enum class kind : std::uint8_t {
    done,      ///< whatever must follow is arranged
    in_line,   ///< another plan of its payer comes first, and marks this target when it ends
    satisfied, ///< no deal is missing
    waiting,   ///< it shows `why`, and is made again at `retry_at` or after news
  };
  kind what = kind::done;
  error why{errc::none};
  epoch retry_at = no_epoch; ///< by default in an hour

  static plan_outcome done() { return {}; }
  static plan_outcome in_line() { return {kind::in_line}; }
  static plan_outcome satisfied() { return {kind::satisfied}; }
  static plan_outcome wait(error why, epoch retry_at = no_epoch) { return {kind::waiting, std::move(why), retry_at}; }
};

class deal_maker final : public service {
public:
  deal_maker(deal_maker_parts parts, deal_policy policy);

private:
  /// Of a step that can end the plan. Empty: the plan continues.
  using early_outcome = std::optional<plan_outcome>;
  static constexpr std::chrono::seconds request_timeout{120};
  static constexpr epoch_delta retry_soon = 10, retry_late = 120;

  // marks and passes: deal_maker.cpp
  status start(const records::reader& state) override;
  void on_event(const event& e) override;
  void on_tick(epoch head) override;
  task<nothing> reconcile(const std::string& item) override;
  task<nothing> on_plan_piece(const request_context& c, const plan_piece& q);
  static std::vector<event_kind> kinds();
  static std::string item_of(const promise_key& key);
  void mark_target(const promise_key& key) { mark(item_of(key)); }
  void mark_piece(const cid& id);
  void mark_content(const content_id& id);
  /// Only news of providers concerns the CARs that can ask no provider.
  void mark_waiting(bool providers_changed = true);
  std::vector<promise_key> promises_of(const records::reader& state, const piece& p) const;
  task<nothing> record_outcome(const target_plan& p, const plan_outcome& outcome);
  void release_turn(const target_plan& p);
  void postpone(const promise_key& key, const error& e);
  task<nothing> show_problem(const promise_key& key, const error& why);

  // planning: maker_plan.cpp
  task<plan_outcome> make_plan(target_plan& p);
  result<bool> load_plan(target_plan& p);
  task<plan_outcome> plan_market(target_plan& p);
  void draft_intents(target_plan& p, const collateral_bounds& collateral) const;
  task<plan_outcome> commit_plan(target_plan& p, error why);
  plan_outcome plan_again(const target_plan& p);
  void note_renewal(const deal& x);

  // new and banned providers: maker_providers.cpp
  selection_request selection_for(const target_plan& p) const;
  task<nothing> select_for(target_plan& p);
  static error trial_wait();
  void note_trial(const deal_uuid& id);
  void end_trial_waits();
  void warn_of_missing_retrieval(const target_plan& p);
  /// The plan must have a deal to renew.
  epoch_delta max_ban_for_renewal(const target_plan& p) const;
  task<nothing> shorten_bans(const target_plan& p);

  // warm copies: maker_warm.cpp
  task<plan_outcome> plan_warm(target_plan& p);
  task<warm::copy_plan> request_warm_plan(target_plan& p);
  result<budgets::owner_amounts> rent_kept_free(const target_plan& p);
  task<early_outcome> shrink_for_link(target_plan& p);
  bool can_be_pulled(const target_plan& p);
  task<nothing> on_restore_for_upload(const request_context& c, const warm::restore_for_upload& q);

  // the bytes: maker_bytes.cpp
  task<early_outcome> prepare_piece(target_plan& p);
  void doubt_file(const deal& x);
  static deal_urgency urgency_of(const target_plan& p);
  void begin_restore(const target_plan& p);
  task<nothing> restore(promise_key key, deal_urgency urgency);
  void end_restore(const promise_key& key, const status& outcome);
  bool needs_local_file(const deal& x) const;
  task<bool> repack_sparse_piece(const target_plan& p);

  // the copies on other members: maker_copies.cpp
  task<nothing> await_member_copies(promise_key key);

  // limits on what a piece may cost: maker_cost.cpp
  task<bool> repack_for_providers(const target_plan& p);
  task<plan_outcome> await_approval(const target_plan& p);

  // budgets: maker_budget.cpp
  task<early_outcome> keep_to_budgets(target_plan& p);
  void reserve_budgets(const target_plan& p);
  /// Keeps the first `count` intents, and returns the price of the others to the budgets.
  void trim_plan(target_plan& p, std::size_t count);
  status keep_to_node_budget(target_plan& p);
  result<budgets::owner_set> keep_to_user_budgets(target_plan& p);
  status keep_to_deal_limit(target_plan& p);
  status keep_to_spending_quota(const target_plan& p, const token_amount& funds);
  result<token_amount> kept_free(const target_plan& p, const budgets::budget_scope& scope);
  void note_obstacle(const target_plan& p, budgets::upkeep_reserve::obstacle why);
  token_amount reserved_for(const owner_id& account) const;
  task<bool> split_piece(target_plan& p, const budgets::owner_set& exhausted);
  void count_spending(const target_plan& p);
  void note_budget_event(const event& e);

  // the CARs of replications, which the replication queue admits: maker_replication.cpp
  task<nothing> apply_replication(target_plan& p, bool is_first);
  task<early_outcome> prepare_replica(target_plan& p, bool ready);
  task<early_outcome> stage_replica(target_plan& p);
  plan_outcome wait_for_room(const target_plan& p);
  static bool is_hosted_here(const target_plan& p);
  task<nothing> on_plan_car(const request_context& c, const plan_car& q);
  task<nothing> on_car_staged(const request_context& c, const car_staged& q);

  // money: maker_money.cpp
  task<address> payer_of(const target_plan& p);
  task<nothing> keep_to_funds(target_plan& p);
  task<nothing> fund_intents(const target_plan& p);
  task<nothing> explain_slow_deposit(promise_key key, std::weak_ptr<const address> waiting_payer);

  // the transfer queue: maker_link.cpp
  task<std::uint32_t> request_turn(target_plan& p, std::uint32_t count, bool needs_file = false);
  task<bool> keep_to_link(target_plan& p);
  static plan_outcome wait_for_link();
  void leave_queue(const promise_key& key);
  void begin_delivery(const deal& x, bool may_have_arrived);
  task<nothing> on_delivery_ended(const request_context& c, const delivery_ended& q);

  deal_maker_parts parts;
  leaver_actor leaver; ///< ends with this one
  repacker_actor repacker;
  budgets::piece_splitter_actor splitter;
  deal_policy policy; ///< its `renew_before` follows the disk account's forecast
  epoch_delta min_renewal_lead = policy.renew_before;

  std::vector<task_promise<nothing>> awaiting_head; ///< passes that began before the first tick
  payer_lines<promise_key> payers;
  std::map<promise_key, epoch> waiting; ///< what lacks providers, money or the chain: next try
  /// The budgets taken by plans whose intents are not committed yet.
  std::map<promise_key, budgets::owner_amounts> reserved;
  budgets::running_totals totals;
  budgets::upkeep_reserve upkeep;
  std::multimap<epoch, promise_key> renewals; ///< by the end of a deal
  std::set<cid> restoring;
  std::set<cid> failed_pulls;              ///< offloaded pieces that must be restored for a waiting warm copy
  std::map<cid, epoch> unrestorable_since; ///< the first of the current series of failed downloads
  std::set<promise_key> waiting_replicas;  ///< lack deals, and are planned again when a replication changes
  std::set<promise_key> blocked_replicas;  ///< those of them that can ask no provider, and all that wait for the link
  std::set<deal_uuid> doubted;             ///< whose providers found other bytes, and what follows from that is done
  std::set<promise_key> queued;            ///< that have a place or a turn in the transfer queue
  provider_trials trials{policy.trial_deals};
  std::set<promise_key> awaiting_trials; ///< planned again when a provider leaves its limit
  std::set<address> warned_providers;    ///< that get deals without offering retrieval
};

} // namespace weir
