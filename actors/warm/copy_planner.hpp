#pragma once
// Chooses the providers of new warm copies, within the budgets and the funds. Plain logic; it reads every deal, so it
// blocks.
#include "actors/providers/selection/select.hpp"
#include "actors/support/domain.hpp"
#include "actors/warm/records/requests.hpp"
#include "messages/types/warm.hpp"

namespace weir::warm {

struct planning_facts {
  account_record account;
  price_list prices;
  selection_limits limits;
  bool is_warm_node = false;
  epoch now;
  outside_world world;
};

result<copy_plan> make_plan(const records::reader& state, const plan_copies& request, const planning_facts& facts);

/// A key cannot be empty, so the record of the whole node's budget has this owner, which is no valid user name.
inline const owner_id node_budget_key{"/node"};

inline owner_id budget_key(const owner_id& owner) {
  return owner.value.empty() ? node_budget_key : owner;
}

/// The most rent per month for an owner's data; none if there is no limit. An owner whose spending of FIL is limited
/// has a limit of zero until the operator sets one, and so has an FFS instance on a node that uses the market.
result<std::optional<token_amount>> rent_limit_of(const records::reader& state, const owner_id& owner,
                                                  bool is_warm_node);

/// The rent per month of the copies that count: the node's, with the sets' fees, under the empty owner, and with
/// `by_owner` each owner's share.
result<std::map<owner_id, token_amount>> rent_in_use(const records::reader& state, const token_amount& set_price,
                                                     bool by_owner);

} // namespace weir::warm
