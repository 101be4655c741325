#pragma once
// Repairs and renewals, which go before new data in every budget.
#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/providers/select.hpp"
#include "storage/records/reader.hpp"

#include <map>

namespace weir::budgets {

bool was_active_once(const deal& d);

/// How many of the wanted deals replace copies that were active once. `deals` are those that the plan was made from.
std::uint32_t upkeep_deals(const deal_plan& plan, const std::vector<deal>& deals);

/// Whether the piece holds contents that were packed again because the deals of their old piece end.
result<bool> continues_old_piece(const records::reader& state, const cid& piece_id);

/// What is planned by itself: what a piece promises to its contents together
/// (without `own`), or what it promises to one that has terms of its own.
struct promise_key {
  cid piece;
  content_id own;
  friend auto operator<=>(const promise_key&, const promise_key&) = default;
};

/// One limit that new data shares with repairs and renewals.
struct budget_scope {
  enum class kind : std::uint8_t {
    window,     ///< attoFIL for the deals that are made in any `period`
    lifetime,   ///< attoFIL for all deals on a content's own terms
    rent,       ///< the monthly rent of warm copies
    live_deals, ///< the number of a replication's deals, in which a renewal does not count
    wallet,     ///< attoFIL that one address pays within `period`
  };
  kind limits = kind::window;
  std::string name{}; ///< an owner, the round of a replication or the address of a wallet; empty for the node
  epoch_delta period = 0;

  friend auto operator<=>(const budget_scope&, const budget_scope&) = default;
};

/// Computes what new data must leave free in a budget: the repairs that are needed, and the renewals that new spending
/// could displace, at the prices of the deals that they replace. Until a provider has published it, a deal that is due
/// also has the price that it would have after a refusal. It reads all deals, at most once an hour unless it is
/// invalidated, and only when it is asked.
class upkeep_reserve {
public:
  /// Why repairs or renewals that are due cannot be made.
  enum class obstacle : std::uint8_t {
    providers, ///< no money is kept free for them
    own_limit, ///< a user's budget or a replication's limit; the node's budget keeps nothing free for them
  };

  explicit upkeep_reserve(const selection_limits& limits) : limits_{limits} {}

  /// `except` is the plan that asks.
  result<token_amount> kept_free(const records::reader& state, const deal_policy& policy, epoch now,
                                 const budget_scope& scope, const promise_key& except);
  /// Call it when a copy was lost or replaced.
  void invalidate() { read_at_ = no_epoch; }

  void set_obstacle(const promise_key& key, obstacle why);
  /// Notes what a budget has refused to a part of the catalog, or to a renewal that is packed into a new piece. These
  /// have no deal to take a price from.
  void set_refused(const promise_key& key, const owner_id& account, const token_amount& price);
  /// Undoes both.
  void clear_obstacle(const promise_key& key);

private:
  struct renewal {
    epoch due;
    epoch paid_at; ///< when the deal that it replaces was made; no_epoch if the node did not pay for that
  };
  struct need {
    bool is_warm = false;
    owner_id owner;    ///< of a content with its own terms
    std::string round; ///< likewise
    address payer;
    token_amount price;  ///< of one copy; the rent of a warm one
    token_amount margin; ///< what its unpublished deals would cost more at the next provider
    std::uint32_t lasting = 0;
    std::uint32_t due = 0;  ///< repairs and renewals that can be made now
    std::uint32_t lost = 0; ///< those of them whose old copy no longer counts
    std::vector<renewal> later;
  };
  struct known_shares {
    epoch read_at = no_epoch;
    std::vector<owner_amounts> by_copy; ///< of the price of one copy
    token_amount price;
  };

  /// What decides the providers of a deal: its size, the copies, whether it is verified, the named ones, the price
  /// limit.
  using offer_key = std::tuple<std::uint64_t, std::uint32_t, bool, std::vector<address>, token_amount>;

  template <class Kept>
  static need need_of(const Kept& kept, const std::vector<deal>& deals, bool is_warm, const deal_policy& policy,
                      epoch now);
  /// Raises the price of a need that is due or unpublished, and sets its margin.
  template <class Kept>
  status allow_for_refusal(const records::reader& state, const Kept& kept, const selection_request& wanted,
                           std::vector<deal> deals, const deal_policy& policy, epoch now, need& n);
  result<bool> has_refused_deal(const records::reader& state) const;
  status add_needs(const records::reader& state, const piece& p, const deal_policy& policy, epoch now);
  status read_needs(const records::reader& state, const deal_policy& policy, epoch now);
  /// The numbers of the copies, counted from 1, that the budget must leave room for.
  std::vector<std::uint32_t> copies_in(const budget_scope& scope, const promise_key& key, const need& n) const;
  result<token_amount> amount_in(const records::reader& state, const budget_scope& scope, const promise_key& key,
                                 const need& n);

  const selection_limits& limits_;
  epoch read_at_ = no_epoch;
  std::map<offer_key, token_amount> fallback_prices_; ///< for one epoch
  std::vector<deal_uuid> unpublished_;                ///< the repairs and renewals that a provider can still refuse
  address default_payer_;
  std::map<promise_key, need> needs_;
  std::map<budget_scope, token_amount> sums_; ///< of `needs_`, so that a plan does not visit all of them
  std::map<cid, known_shares> shares_;        ///< kept for a day, because they take a record for each content
  std::map<promise_key, obstacle> obstacles_;
  std::map<promise_key, owner_amounts> refused_;
};

} // namespace weir::budgets
