#include "actors/accounts/users/limit_fields.hpp"

#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/contents/options.hpp"
#include "messages/types/text.hpp"

#include <algorithm>
#include <array>
#include <span>

namespace weir::accounts {

namespace {

// The position of a name is the number of its bit.
constexpr auto lock_mode_names = std::to_array<std::string_view>({"governance", "compliance", "legal-hold"});
constexpr auto storage_kind_names = std::to_array<std::string_view>({"market", "warm"});
constexpr std::uint32_t all_lock_modes = user_limits::governance | user_limits::compliance | user_limits::legal_hold;
constexpr std::uint32_t market_bit = 1, warm_bit = 2;

/// Each item may have several names, separated by commas. Returns nothing for an unknown name.
std::optional<std::uint32_t> bits_of_names(const std::vector<std::string>& items,
                                           std::span<const std::string_view> names) {
  std::uint32_t bits = 0;
  if (items.size() == 1 && items.front() == "none")
    return bits;
  for (const std::string_view item : items) {
    for (std::size_t start = 0, end = 0; start <= item.size(); start = end + 1) {
      end = std::min(item.find(',', start), item.size());
      const auto found = std::ranges::find(names, trim_spaces(item.substr(start, end - start)));
      if (found == names.end())
        return std::nullopt;
      bits |= 1U << (found - names.begin());
    }
  }
  return bits;
}

std::vector<std::string> names_of_bits(std::uint32_t bits, std::span<const std::string_view> names) {
  std::vector<std::string> found;
  for (std::size_t bit = 0; bit < names.size(); ++bit)
    if ((bits >> bit & 1) != 0)
      found.emplace_back(names[bit]);
  return found;
}

} // namespace

limits_view limits_view::of(const user_limits& limits) {
  const auto kinds = (limits.storage != storage_choice::warm ? market_bit : 0)
                     | (limits.storage != storage_choice::market ? warm_bit : 0);
  return {limits.max_copies, limits.max_lock_s, names_of_bits(~limits.denied_locks, lock_mode_names),
          names_of_bits(kinds, storage_kind_names)};
}

void limits_view::describe(schema::builder& f) {
  f("maxCopies", max_copies, "Of each content; 0 is no limit.");
  f("maxLock", max_lock_s, "The longest retention, in seconds; 0 is the default of 400 days.");
  f("lockModes", lock_modes, "The locks that the user may set.");
  f("storageKinds", storage_kinds, "The kinds of storage that the user may use.");
}

result<user_limits> limits_change::applied_to(user_limits limits) const {
  limits.max_copies = max_copies.value_or(limits.max_copies);
  limits.max_lock_s = max_lock_s.value_or(limits.max_lock_s);
  if (lock_modes) {
    const auto bits = bits_of_names(*lock_modes, lock_mode_names);
    if (!bits)
      return fail(errc::invalid_argument, "`lockModes` must be none, or any of governance, compliance and legal-hold.");
    limits.denied_locks = all_lock_modes & ~*bits;
  }
  if (storage_kinds) {
    const auto bits = bits_of_names(*storage_kinds, storage_kind_names).value_or(0);
    if (bits == 0)
      return fail(errc::invalid_argument, "`storageKinds` must have market, warm or both.");
    limits.storage = bits == market_bit ? storage_choice::market
                     : bits == warm_bit ? storage_choice::warm
                                        : storage_choice::inherit;
  }
  return limits;
}

void limits_change::describe(schema::builder& f) {
  f("maxCopies", max_copies, "The most copies of a content; 0 is no limit. Operator only.")
      .range(0, content_options{}.max_copies);
  f("maxLock", max_lock_s, "The longest retention; 0 is the default of 400 days. Operator only.")
      .in(schema::unit::seconds)
      .range(0, accounts::max_lock_s);
  f("lockModes", lock_modes, "The allowed locks: any of governance, compliance and legal-hold, or none. Operator only.")
      .or_single();
  f("storageKinds", storage_kinds, "The allowed kinds of storage: any of market and warm. Operator only.").or_single();
}

} // namespace weir::accounts
