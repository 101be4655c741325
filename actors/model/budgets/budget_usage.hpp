#pragma once
// What counts against the monthly budgets of warm storage. Plain logic; it reads every deal, so it blocks.
#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/support/committer.hpp"

namespace weir::warm {

/// The owner of the budget that each new FFS instance gets. No instance has this id.
inline constexpr const char* new_instance_budget_key = "ffs/default";

/// A record with this owner says that the node's budget was set to `none`. It limits nothing.
inline constexpr const char* waived_budget_key = "/none";

inline owner_id budget_key(const owner_id& owner) {
  return owner.value.empty() ? node_budget_key : owner;
}

/// The most that an owner's data may cost a month; none if there is no limit. An owner whose spending of FIL is limited
/// has a limit of zero until the operator sets one, and so has an FFS instance on a node that uses the market.
result<std::optional<token_amount>> rent_limit_of(const records::reader& state, const owner_id& owner,
                                                  bool is_warm_node);

/// Adds the change to `t`. No `limit` removes the budget, and the empty owner is the node.
status set_rent_limit(const records::reader& state, const owner_id& owner, const std::optional<token_amount>& limit,
                      transaction_builder& t);

/// Adds the budget of a new FFS instance to `t`, if the node has one for them.
status add_instance_budget(const records::reader& state, const instance_id& made, transaction_builder& t);

/// What the owners of a new copy are charged for it. No budget stops a removal, so its fee is charged in advance.
token_amount owner_fees_per_copy(const price_list& prices);

/// A copy that ended without reaching the chain has cost nothing.
inline bool may_have_cost_fees(const deal& copy) {
  return is_good(copy.state) || copy.warm.data_set != 0;
}

struct budget_usage {
  /// A month of rent and the fees of the last 30 days. The empty owner has the node's.
  budgets::owner_amounts used;
  std::set<std::string> rented_sets;
  /// The rented sets that take pieces. The oldest `default_warm_copies` of them count only for the node. The price of a
  /// further one is divided among its owners if all of them have a budget.
  std::size_t open_sets = 0;
};

/// Without `by_owner` it gives only the node's usage, and reads no content.
result<budget_usage> read_budget_usage(const records::reader& state, const price_list& prices, epoch now,
                                       bool by_owner);

/// For each owner of the piece, and under the empty owner for all of them: how many warm copies their contents had in
/// the pieces from which they were repacked. That many copies of this piece are replacements.
result<std::map<owner_id, std::uint32_t>> replaced_copies(const records::reader& state, const cid& piece_id);

/// Deletes up to 1,000 charges that were made before `before`, of one owner or, with the empty owner, of all.
result<transaction_builder> delete_charges(const records::reader& state, const owner_id& owner, epoch before);

} // namespace weir::warm
