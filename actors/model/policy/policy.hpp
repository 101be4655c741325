#pragma once
// What a member of a cluster follows: its own value of a setting, or else the policy's. Any thread may call these.
#include "actors/model/deals/plan.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/policy/tables.hpp"
#include "actors/model/providers/select.hpp"
#include "storage/records/reader.hpp"

#include <functional>

namespace weir::cluster {

/// The settings of the policy that actors use.
struct spending_settings {
  deal_budget budget;
  selection_limits limits;
  token_amount max_fee, first_funds;
  bool allows_padding = false, auto_deposit = false;
  bool requires_budget = false; ///< see first_budget.hpp
};

/// What the actors need from the configuration, which defines the settings of the policy.
struct policy_rules {
  std::vector<std::string> names;
  policy_values own; ///< what this member was started with
  /// Before this revision the member's copy of the records is incomplete, so it may lack the policy.
  revision known_from;
  /// Fails for a value that the setting does not take, and for a setting that is not in the policy.
  std::function<result<policy_value>(const std::string& name, const std::string& value)> parse;
  /// For each setting, the strictest of the values that are given.
  std::function<result<policy_values>(const std::vector<policy_values>&)> strictest;
  std::function<spending_settings(const records::reader&)> spending;
  /// Gives this member an admin token if it needs one. It blocks.
  std::function<status()> ensure_admin_token;
  /// Records an older token in this member's file as its own. It blocks.
  std::function<status()> claim_admin_token;
};

/// The policy leaves out defaults, except for the budget `none`, which is a choice.
inline bool is_kept_in_policy(const policy_value& v) {
  return !v.normal.empty() || (v.name == "budget" && !v.value.empty());
}

/// Null if the list does not have the setting.
const policy_value* find_value(const policy_values& values, std::string_view name);

/// Nothing on a node that is alone, and in a cluster of an earlier release until all its members are upgraded.
result<std::optional<policy_values>> stored_policy(const records::reader& state);

/// Nothing on a node that is alone. `archive` may be null, here and below.
std::optional<spending_settings> member_spending(const records::reader& state, const archive_context* archive);

bool is_auto_deposit_on(const records::reader& state, const archive_context* archive);

/// Whether the policy has `require-token`, or this member cannot tell. No value of a member turns that off.
bool policy_requires_token(const records::reader& state, const archive_context* archive);

struct policy_difference {
  std::string member, member_name;
  std::string setting, own;
  std::string stored; ///< empty if the policy does not have the setting
};

/// The members' own values that differ from the policy.
result<std::vector<policy_difference>> policy_differences(const records::reader& state);

} // namespace weir::cluster
