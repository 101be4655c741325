#pragma once
// What changes of data sets take from the free funds, by the rules of the contracts. Plain logic.
#include "actors/model/warm/costs.hpp"

#include <map>

namespace weir::warm {

/// The node's sets that exist on chain and are not terminated, by the keys of their records.
using set_balances = std::map<std::string, set_balance>;

/// The account and the prices at one reading.
struct funds_snapshot {
  account_record account;
  price_list prices;
  set_balances balances;
  epoch_delta proving_period = epochs_per_day;
};

/// Pieces that are added to one set or removed from it.
struct set_change {
  std::uint64_t pieces = 0, size = 0;
};
/// A set without a balance is created.
using set_additions = std::map<std::string, set_change>;

/// What the set costs more a month once it has `size` bytes. Every change of a set applies the current prices to all
/// of it, so a removal can raise the rent too. A fall counts as zero.
token_amount rent_rise(const price_list& prices, const set_balance& set, std::uint64_t size);
/// The part of a rent per month that falls on `duration`.
token_amount prorated(const token_amount& monthly, epoch_delta duration);

/// The free funds that the scheduled removals will lock when they take effect.
token_amount held_for_removals(const funds_snapshot& funds);

/// New data leaves a month of the whole rent in the free funds. These monthly rents correct that amount.
struct upkeep_funds {
  token_amount replacements{}; ///< of the lost copies of other pieces, which may also need a new set
  token_amount ending{};       ///< ends once the additions and the `awaited` copies are made
  token_amount awaited{};
};

/// errc::insufficient_funds if the contracts would refuse the additions, or if those would take the funds that a
/// scheduled removal needs. New data passes `upkeep`, and must leave those funds too.
status check_additions(const funds_snapshot& funds, const set_additions& additions, epoch now,
                       const std::optional<upkeep_funds>& upkeep = {});

/// A removal takes effect when the provider begins the next proving period. If the contracts refuse the new rent then,
/// no piece of the set is proven until a deposit. errc::insufficient_funds unless that is ruled out.
status check_removal(const funds_snapshot& funds, const std::string& set, const set_change& removal, epoch now);

} // namespace weir::warm
