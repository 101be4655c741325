#include "actors/health/conditions/funds_condition.hpp"

#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/warm/account_rules.hpp"
#include "actors/model/warm/automatic_moves.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/model/warm/top_up.hpp"

namespace weir::health {

result<std::vector<condition>> find_funds_condition(const records::reader& state, bool auto_deposit,
                                                    const chain_evidence& chain) {
  WEIR_TRY(const auto known, state.find<warm::account_record>(warm::account_record::key));
  if (!known || !known->value.problem.any() || known->value.problem.code == errc::precondition) // see the next function
    return std::vector<condition>{};
  const auto& account = known->value;
  auto made = condition::of(condition_code::warm_account, "node", "warm storage", account.problem);
  if (account.problem.code != errc::insufficient_funds)
    return std::vector{made};
  const bool is_in_debt = account.is_in_debt(account.read_at);
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  if (settings.is_rent_ended && !is_in_debt) // the funds are meant to end
    return std::vector<condition>{};
  WEIR_TRY(const auto top_up, warm::read_top_up(state, account, auto_deposit, chain));
  if (!top_up)
    return std::vector{made};
  made.problem.message += " " + top_up->deadline_text();
  made.remedy = top_up->instruction;
  made.severity = top_up->is_urgent ? severity::serious : severity::warning;
  made.bytes = (top_up->is_urgent ? 1U : 0U) + (is_in_debt ? 1U : 0U); // each stage ends a mute of the one before
  return std::vector{made};
}

result<std::vector<condition>> find_unknown_pieces(const records::reader& state) {
  WEIR_TRY(const auto why, warm::unknown_pieces_problem(state));
  if (!why.any())
    return std::vector<condition>{};
  auto made = condition::of(condition_code::warm_account, "node", "warm storage", why);
  made.id += ":unknown-pieces";
  made.remedy = "`weir recover --dry-run` shows what they hold. To have it back, recover the node into a new data "
                "folder. To keep them as they are, run `weir mute "
                + made.id + "`.";
  return std::vector{made};
}

result<std::vector<condition>> find_deposit_condition(const records::reader& state, bool auto_deposit) {
  WEIR_TRY(const auto known, state.find<warm::account_record>(warm::account_record::key));
  if (!known)
    return std::vector<condition>{};
  WEIR_TRY(const auto move, warm::next_automatic_move(state, known->value, auto_deposit));
  if (move.waiting.zero() || known->value.read_at - move.waiting_since < epochs_per_day)
    return std::vector<condition>{};
  problem why{errc::timeout,
              "The wallet has had " + warm::usdfc_text(move.waiting) + " for over a day that are not deposited."};
  if (move.obstacle.any())
    why = {move.obstacle.code, why.message + " " + move.obstacle.message};
  auto made = condition::of(condition_code::deposit_blocked, "node", "warm storage", std::move(why));
  if (move.obstacle.any()) {
    made.remedy = move.remedy;
  } else { // the machine may have been off, so the node gets time to deposit them
    made.is_pending = true;
    made.ageing = ageing::uptime;
    made.aged_severity = severity::warning;
  }
  return std::vector{made};
}

} // namespace weir::health
