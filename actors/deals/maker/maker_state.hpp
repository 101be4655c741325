#pragma once
// The deal maker's logic (internal to actors/deals; see deal_maker.hpp).
//
// Planning is serial for each address that pays: one piece at a time looks at
// its deals, chooses providers, checks the money and commits its intents, so
// that two pieces never count on the same escrow. Deliveries run beside it, a
// bounded number.
#include "actors/deals/budget/piece_shares.hpp"
#include "actors/deals/budget/piece_splitter.hpp"
#include "actors/deals/budget/running_totals.hpp"
#include "actors/deals/budget/tables.hpp"
#include "actors/deals/budget/upkeep.hpp"
#include "actors/deals/maker/deal_maker.hpp"
#include "actors/deals/maker/payers.hpp"
#include "actors/deals/maker/room_queues.hpp"
#include "actors/deals/records/deal_records.hpp"
#include "actors/pieces/leftovers.hpp"
#include "actors/pieces/repacker.hpp"
#include "actors/replication/car_padder.hpp"
#include "actors/replication/provider_limits.hpp"
#include "actors/support/subscription.hpp"
#include "actors/support/work_queue.hpp"
#include "actors/warm/records/tables.hpp"

namespace weir {

using deal_maker_impl = deal_maker_actor::extend<follows_log>;

using budgets::promise_key;

struct maker_state {
  explicit maker_state(deal_maker_impl::pointer self) : self{self} {}

  void start();
  static std::vector<event_kind> kinds();
  void hear(const event& e);
  void hear(const tick& t);
  void mark(const cid& piece);
  void mark_content(const content_id& id);
  /// Only news of providers concerns the CARs that can ask no provider.
  void mark_waiting(bool providers_changed = true);
  std::vector<promise_key> promises_of(const records::reader& state, const piece& p) const;
  void work();

  // planning: maker_plan.cpp
  struct plan_in_hand {
    promise_key key;
    piece what;
    std::uint32_t copies = 0;
    deal_terms terms;
    std::vector<deal> present; ///< all deals of the piece
    deal_plan plan;
    address client;
    selection_answer answer;
    collateral_bounds collateral;
    std::vector<deal> intents;
    bool awaits_money = false;
    error over_budget{errc::none}; ///< why some of the chosen providers get no intent
    std::uint32_t upkeep = 0;      ///< how many of the wanted deals are repairs or renewals
    std::vector<budgets::deal_charge> charges;
    bool split_tried = false;
    std::optional<stored<replication>> replicated;
    error blocked{errc::none};   ///< why its replication can ask no provider now
    std::vector<address> full{}; ///< the providers that it would ask if they had room
    epoch retry_at = no_epoch;
    std::uint64_t pad_to = 0; ///< a larger piece that more providers take
    bool lacks_approval = false, padding_allowed = false;
    std::vector<warm::set_record> new_sets{};
  };
  using plan_ptr = std::shared_ptr<plan_in_hand>;
  void look(const promise_key& key);
  result<plan_ptr> plan_for(const promise_key& key);
  void ask_wallet(plan_ptr p);
  void ask_selector(plan_ptr p);
  void use_selection(const plan_ptr& p);
  void ask_collateral(plan_ptr p);
  void ask_escrow(plan_ptr p);
  void fund_intents(plan_ptr p);
  void ask_datacap(plan_ptr p, const token_amount& funds, const std::vector<deal_uuid>& ids);
  void fill_escrow(plan_ptr p, const token_amount& funds, const std::vector<deal_uuid>& ids);
  void commit_plan(plan_ptr p, const error& why);
  void committed_plan(plan_ptr p, const error& why);
  void put_off(const promise_key& key, const error& e);
  void give_up(const promise_key& key, const error& e);
  void try_again_at(const promise_key& key, epoch at);
  void note_renewal(const deal& d);

  // warm copies: maker_warm.cpp
  void plan_warm(const plan_ptr& p);
  result<budgets::owner_amounts> rent_kept_free(const plan_in_hand& p);

  // the bytes: maker_bytes.cpp
  void doubt_file(const deal& x);
  void nothing_wanted(plan_ptr p);
  void bring_back(plan_ptr p);
  void look_at_leftovers(plan_ptr p);

  // the copies on other members: maker_copies.cpp
  struct delivery;
  bool waits_for_copies(const plan_ptr& p);
  bool holds_back(const std::shared_ptr<delivery>& x);

  // limits on what a piece may cost: maker_cost.cpp
  void consider_repacking(const plan_ptr& p);
  void await_approval(const plan_ptr& p);
  void wait_with(const promise_key& key, const error& why, epoch retry_at = no_epoch);

  // budgets: maker_budget.cpp
  void keep_to_budgets(const plan_ptr& p);
  status keep_to_node_budget(plan_in_hand& p);
  result<budgets::owner_set> keep_to_user_budgets(plan_in_hand& p);
  status keep_to_spending_quota(const plan_in_hand& p, const token_amount& funds);
  result<token_amount> kept_free(const plan_in_hand& p, const budgets::budget_scope& scope);
  void note_obstacle(const plan_in_hand& p, budgets::upkeep_reserve::obstacle why);
  token_amount reserved_for(const owner_id& account) const;
  void split_piece(const plan_ptr& p, const budgets::owner_set& exhausted);
  void count_spending(const plan_in_hand& p);
  void note_budget_event(const event& e);

  // the CARs of replications: maker_replication.cpp
  status load_pool(const records::reader& state, const replication& r);
  status apply_replication(plan_in_hand& p);
  status keep_to_deal_limit(const records::reader& state, plan_in_hand& p);
  result<std::uint64_t> better_piece_size(const records::reader& state, const plan_in_hand& p,
                                          selection_request request) const;
  void pad_car(const plan_ptr& p);
  void wait_for_room(const plan_ptr& p);
  void wake_for_room(const std::string& replication_id);
  void wake_for_room();
  void release_room(const promise_key& key);
  error why_blocked(const plan_in_hand& p, const selection_answer& without_limits) const;
  bool plan_replica(const plan_ptr& p, bool ready);
  static bool is_hosted_here(const plan_in_hand& p);
  void mark_replicas();
  void supply_piece(const plan_ptr& p, const std::function<void(const error&)>& then);
  void address_parcel(proposal_parcel& parcel) const;

  // whose money it is: maker_money.cpp
  void take_turn(plan_ptr p);
  void planned(const promise_key& key);
  void leave_work(const promise_key& key);
  void watch_money(plan_ptr p);
  void show_problem(const promise_key& key, const error& why);

  // delivery: maker_delivery.cpp
  struct delivery {
    deal record;
    bool may_have_arrived = false; ///< ask before sending
    unsigned failures = 0;
    std::optional<caf::actor_clock::time_point> unknown_since; ///< nobody knows whether it arrived
  };
  using delivery_ptr = std::shared_ptr<delivery>;
  void resume(const promise_key& key);
  void deliver(const deal& d, bool may_have_arrived);
  void next_delivery();
  void begin(delivery_ptr x);
  void ask_status(delivery_ptr x);
  void heard_status(delivery_ptr x, const provider_deal_status& s);
  void sign(delivery_ptr x);
  void not_signed(delivery_ptr x, const error& e);
  void send(delivery_ptr x, const bytes& signature);
  void send_failed(delivery_ptr x, const error& e);
  void ask_later(delivery_ptr x);
  void later(delivery_ptr x);
  void accepted(delivery_ptr x);
  void ended(delivery_ptr x, deal_state how, errc code, const std::string& words);
  void finished(delivery_ptr x);
  void leave_slot();
  provider_endpoint endpoint_of(const address& id) const;
  deal_moment moment_now() const { return {d.clock->now(), d.world.wall()}; }

  static constexpr const char* name = "deal_maker";
  deal_maker_impl::pointer self;
  domain d;
  deal_maker_parts parts;
  leaver_actor leaver; ///< ends with this one
  repacker_actor repacker;
  budgets::piece_splitter_actor splitter;
  deal_policy policy;

  work_queue<promise_key> promises{256}; ///< so many addresses may wait for their money
  payer_lines<promise_key> payers;
  bool in_work = false;                 ///< what is done at once comes back here: no recursion
  std::map<promise_key, epoch> waiting; ///< what lacks providers, money or the chain: next try
  /// The budgets taken by plans whose intents are not committed yet.
  std::map<promise_key, budgets::owner_amounts> reserved;
  budgets::running_totals totals;
  budgets::upkeep_reserve upkeep;
  std::multimap<epoch, promise_key> renewals;
  std::set<cid> restoring;
  std::map<cid, epoch> unrestorable_since; ///< the first of the current series of failed downloads
  std::set<promise_key> waiting_replicas;  ///< lack deals, and are planned again when a replication changes
  std::set<promise_key> blocked_replicas;  ///< those of them that can ask no provider
  std::set<promise_key> unpadded;          ///< whose padding has just failed
  std::map<std::string, room_queues<promise_key>> awaiting_room; ///< by replication
  std::map<promise_key, std::string> woken; ///< from `awaiting_room`: one CAR of a replication at a time
  datasets::car_padder_actor padder;
  datasets::provider_pool pool;
  std::tuple<std::string, revision, epoch> pool_key;
  std::set<deal_uuid> doubted; ///< whose providers found other bytes, and what follows from that is done
  std::map<deal_uuid, delivery_ptr> deliveries;
  std::deque<delivery_ptr> to_deliver;
  std::size_t delivering = 0;
};

} // namespace weir
