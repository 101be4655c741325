#pragma once
// Tells the budget of one owner from the node's. Both are errc::over_budget, and a stored problem has only its code and
// its message, so these words are part of the stored format.
#include "messages/types/records.hpp"

#include <algorithm>
#include <array>

namespace weir::budgets {

inline constexpr const char* own_budget_words = " of the user's budget of ";
inline constexpr const char* shared_budget_words = "The budget of a user who has data in this piece";
inline constexpr const char* rent_budget_words = "the rent budget of an owner of this data";

inline bool is_owner_budget_problem(const problem& why) {
  const auto has = [&why](const char* words) {
    return why.message.find(words) != std::string::npos; // wording of stored problems
  };
  return why.code == errc::over_budget
         && std::ranges::any_of(std::array{own_budget_words, shared_budget_words, rent_budget_words}, has);
}

} // namespace weir::budgets
