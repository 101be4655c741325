#pragma once
// The records of users' budgets. They are written only once the operator has given a user a budget.
#include "storage/records/tables.hpp"

namespace weir::budgets {

/// The most that the node pays for a user's data in any `period`. Key: owner.
struct user_budget {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  token_amount limit;
  epoch_delta period = 0; ///< 0 removes the budget

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("limit", s.limit);
    v("period", s.period);
  }
};

/// A user's share of the price of a deal. It outlives the user's contents. Key: owner, at, deal.
struct deal_charge {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  epoch at;       ///< when the deal was made
  deal_uuid deal; ///< empty for the sum of an hour's deals from before the user had a budget
  token_amount amount;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("at", s.at);
    v("deal", s.deal);
    v("amount", s.amount);
  }
};

} // namespace weir::budgets

namespace weir::records {

template <>
struct table_of<budgets::user_budget> {
  static constexpr table_id id = table_id::user_budgets;
  using key_type = owner_id;
  static key_type key(const budgets::user_budget& r) { return r.owner; }
  static std::string encoded_key(const budgets::user_budget& r) { return encode_key(key(r)); }
};

template <>
struct table_of<budgets::deal_charge> {
  static constexpr table_id id = table_id::deal_charges;
  using key_type = std::tuple<owner_id, std::uint64_t, deal_uuid>;
  static key_type key(const budgets::deal_charge& r) {
    return {r.owner, static_cast<std::uint64_t>(r.at.value), r.deal};
  }
  static std::string encoded_key(const budgets::deal_charge& r) { return encode_key(key(r)); }
};

} // namespace weir::records
