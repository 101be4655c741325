#include "actors/model/checks/copy_health.hpp"

#include "actors/model/checks/failed_ranges.hpp"
#include "actors/model/checks/holder_failures.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/provider_record.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/providers/operators.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/early_copy.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/copy_evidence.hpp"
#include "storage/records/groups/belongings.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <tuple>

namespace weir {

using records::fact;

namespace {

static_assert(copy_check_options{}.replace_after == unreadable_after);

std::string days_text(epoch_delta epochs) {
  return std::to_string(epochs / epochs_per_day) + " days";
}

std::string fault_text(const deal& d) {
  return d.is_warm() ? "The last proof is missing." : "The sector is faulty.";
}

template <class Deal>
auto dates_of_check(Deal& d) {
  return std::tie(d.checked_at, d.check_ended_at, d.failures_before_check);
}

bool has_returned(const check_result& found, const checked_range& range) {
  return std::ranges::count(found.returned, range) != 0;
}

/// Whether the copy is failing at a range that this check did not cover, because it began before that failure.
bool is_outdated_pass(const deal& d, const check_result& found) {
  return found.retrieval && !found.retrieval->any() && d.check_problem.any()
         && !std::ranges::all_of(d.failed_ranges, [&](const checked_range& x) { return has_returned(found, x); });
}

void apply_retrieval(deal& d, const check_result& found, bool others_answered, const check_round& round) {
  const auto outcome = found.retrieval.value_or(problem{});
  const auto now = round.now;
  if (!outcome.any()) {
    d.check_failing_since = no_epoch;
    d.check_failed_for = 0;
  } else if (d.check_failing_since == no_epoch) {
    d.check_failing_since = now;
  } else if (others_answered) {
    d.check_failed_for += std::clamp<epoch_delta>(now - d.checked_at, 0, repair::max_counted_gap);
  }
  if (now != no_epoch || outcome.any()) { // a pass before the first head has no date, so the earlier one stands
    d.checked_at = now;
    d.check_ended_at = found.ended;
    d.failures_before_check = round.failures_before;
  }
  d.check_problem = outcome;
}

/// What a round has shown of one provider.
struct provider_results {
  bool has_passed = false;
  bool has_failed_alone = false; ///< while other providers answered
  std::vector<deal> failed;      ///< as they were before the round
  std::vector<deal> lost;        ///< written off for missing proofs or failed checks
};

/// Builds the transaction of one round. `deals` holds every deal of the piece and is changed in place.
struct health_update {
  const records::reader& state;
  const check_round& round;
  const copy_check_options& options;
  std::vector<deal> deals;
  transaction_builder made;
  bool is_approved = false; ///< the operator has asked for another round of replacements
  std::map<address, provider_results> providers{};

  const check_result* result_of(const deal& d) const {
    auto found = round.results.find(d.uuid);
    return found == round.results.end() || !can_be_checked(d) ? nullptr : &found->second;
  }

  bool passed_recently(const deal& d) const {
    if (const auto* r = result_of(d); r && r->retrieval)
      return !r->retrieval->any();
    return d.checked_at != no_epoch && !d.check_problem.any() && round.now - d.checked_at < epochs_per_hour;
  }

  /// Tells a provider's failure from an outage of this node.
  bool others_answered(const deal& failed) const {
    return round.others_answered || std::ranges::any_of(deals, [&](const deal& d) {
             return can_be_checked(d) && d.provider != failed.provider && passed_recently(d);
           });
  }

  status update_provider(const address& id, const provider_results& found) {
    WEIR_TRY(auto before, state.find<provider>(id));
    if (!before)
      return {};
    auto after = before->value;
    if (found.has_passed) {
      after.checks_failing_since = after.check_failed_at = no_epoch;
      after.is_failing = false;
    } else if (found.has_failed_alone) {
      after.check_failed_at = round.now;
      if (after.checks_failing_since == no_epoch)
        after.checks_failing_since = round.now;
    }
    for (const auto& d : found.failed)
      count_holder_failure(after, d);
    for (const auto& d : found.lost)
      count_lost_copy(after, d, round.now);
    if (records::encode(after) != records::encode(before->value))
      made.update(*before, after);
    return {};
  }

  void apply_results() {
    for (auto& d : deals) {
      const auto* r = result_of(d);
      if (r && r->faulty && *r->faulty != (d.faulty_since != no_epoch))
        d.faulty_since = *r->faulty ? round.now : no_epoch;
      if (!r || !r->retrieval)
        continue;
      std::erase_if(d.failed_ranges, [r](const checked_range& x) { return has_returned(*r, x); });
      if (r->failed)
        add_failed_range(d, *r->failed);
      if (is_outdated_pass(d, *r))
        continue;
      const bool passed = !r->retrieval->any();
      const bool counted = !passed && others_answered(d);
      auto& of_provider = providers[d.provider];
      of_provider.has_passed |= passed;
      of_provider.has_failed_alone |= counted && d.keep_unsealed;
      if (!passed)
        of_provider.failed.push_back(d);
      apply_retrieval(d, *r, counted, round);
    }
  }

  status update_providers() {
    for (const auto& [id, found] : providers)
      WEIR_CHECK(update_provider(id, found));
    return {};
  }

  bool fails_for_long(const deal& d) const { return d.check_failed_for >= options.replace_after; }
  bool faulty_for_long(const deal& d) const {
    return d.faulty_since != no_epoch && round.now - d.faulty_since >= options.replace_after;
  }
  bool has_successor(const deal& d) const {
    return std::ranges::any_of(deals, [&](const deal& x) { return is_good(x.state) && x.replaces == d.uuid; });
  }

  /// Of the copies that one operator holds for the same promise, the best counts and the others name its provider.
  status mark_shared_operators() {
    WEIR_TRY(auto operators, operators_of(state, deals));
    auto rank = [&](const deal& d) {
      return std::tuple{!fails_for_long(d) && !faulty_for_long(d), !d.written_off, d.end};
    };
    std::map<std::pair<content_id, address>, const deal*> best;
    auto competes = [&](const deal& d) { return d.state == deal_state::active && !has_successor(d); };
    for (const auto& d : deals) {
      if (!competes(d))
        continue;
      auto& holder = best[{d.content, operators.of(d.provider)}];
      if (holder == nullptr || rank(d) > rank(*holder))
        holder = &d;
    }
    for (auto& d : deals) {
      const auto* holder = competes(d) ? best.at({d.content, operators.of(d.provider)}) : &d;
      d.same_operator_as = holder->provider == d.provider ? address{} : holder->provider;
    }
    return {};
  }

  /// A round replaces one copy. A piece without a readable copy waits for no round.
  bool replaced_recently(const std::vector<deal>& of_target) const {
    return repair::count_copies(of_target, round.now).readable > 0 && std::ranges::any_of(deals, [&](const deal& d) {
             return d.written_off_at != no_epoch && round.now - d.written_off_at < options.replacement_gap;
           });
  }

  /// The defect that has lasted long enough to be reported.
  problem defect_of(const deal& d) const {
    auto name = "Provider " + filecoin::to_text(d.provider);
    auto duration = " for " + days_text(options.replace_after) + " or more.";
    if (d.is_warm() && d.end != open_end)
      return warm::termination_notice(d);
    if (auto unlisted = warm::unlisted_holder_defect(state, d); unlisted.any())
      return unlisted;
    if (!d.same_operator_as.empty())
      return {errc::precondition, name + " has the same operator as " + filecoin::to_text(d.same_operator_as)
                                      + ", so their copies count as one."};
    if (faulty_for_long(d))
      return {errc::chain_error,
              name + " has not proven " + (d.is_warm() ? "" : "the sector of ") + "this copy" + duration};
    if (d.check_failing_since != no_epoch && d.checked_at - d.check_failing_since >= options.replace_after)
      return {errc::unreachable, name + " has failed retrieval checks" + duration};
    return {};
  }

  /// Why the defect buys no replacement now. Its code is set if a person has to decide.
  problem obstacle_to_replacing(const deal& d) const {
    if (!d.replaceable)
      return {errc::none, "The deal was imported or made before Weir checked copies, so it is not replaced "
                          "automatically."};
    if (!d.keep_unsealed)
      return {errc::none, "The deal is sealed-only, so it is not replaced automatically."};
    if (!d.same_operator_as.empty() || is_approved || warm::unlisted_holder_defect(state, d).any())
      return {};
    if (!fails_for_long(d) && !faulty_for_long(d))
      return {errc::none, "It is not replaced yet, because no other provider answered for part of that time."};
    if (const auto p = state.get<piece>(d.piece); p && p->value.state == piece_state::retired)
      return {}; // the limits below protect funds, and nothing is bought for it
    const auto of_target = deals_for(d.content, deals);
    if (repair::are_replacements_futile(of_target))
      return {errc::needs_approval, "Two rounds of replacements could not be read back either, so no more are bought. "
                                    "To buy another round, run `weir piece approve "
                                        + d.piece.text() + "`."};
    if (replaced_recently(of_target) && !(d.is_warm() && faulty_for_long(d)))
      return {errc::none, "It is not replaced yet, because another copy of the piece was replaced in the last "
                              + days_text(options.replacement_gap) + "."};
    return {};
  }

  /// Writes the deal off if the rules allow it. Returns the alert, which says what was decided.
  problem decide(deal& d, const problem& defect) {
    if (const auto obstacle = d.written_off ? problem{} : obstacle_to_replacing(d); !obstacle.message.empty())
      return {obstacle.any() ? obstacle.code : defect.code, defect.message + " " + obstacle.message};
    if (!std::exchange(d.written_off, true) && d.same_operator_as.empty()) {
      d.written_off_at = round.now;
      if ((fails_for_long(d) || faulty_for_long(d)) && !d.warm.unpaid)
        providers[d.provider].lost.push_back(d);
    }
    return {defect.code, defect.message + " The deal no longer counts as a copy."};
  }

  void evaluate(deal& d) {
    if (auto defect = defect_of(d); defect.any()) {
      d.alert = decide(d, defect);
    } else if (!d.written_off || (!d.check_problem.any() && d.faulty_since == no_epoch)) {
      d.alert = {};
      d.written_off = false;
    }
  }

  status emit(event_kind kind, const deal& d, records::facts::value_type verdict, const std::string& message) {
    records::facts fields{fact("piece", d.piece), fact("provider", filecoin::to_text(d.provider)),
                          fact("dealId", d.id),   fact("start", d.start),
                          fact("end", d.end),     std::move(verdict)};
    if (!message.empty())
      fields.push_back(fact("message", message));
    WEIR_TRY(auto owner, records::owner_of(state, d));
    made.say(kind, d.uuid.value, std::move(owner), std::move(fields));
    return {};
  }

  /// Whether a `passed_check` can stand for the change, so that the deal need not be written.
  result<bool> is_repeated_pass(deal old, const deal& d) const {
    if (!records::follows_passed_check(old))
      return false;
    dates_of_check(old) = dates_of_check(d);
    WEIR_TRY(const auto proof, state.find<records::set_proof>(d.warm.set));
    return proof && records::encode(old) == records::encode(d);
  }

  status write(const deal& d) {
    auto health = [](const deal& x) {
      return std::tuple{x.checked_at == no_epoch, x.check_problem.any(), x.faulty_since,
                        x.same_operator_as,       x.written_off,         x.alert.any()};
    };
    WEIR_TRY(auto before, state.get<deal>(d.uuid));
    const auto& old = before.value;
    bool changed = health(old) != health(d) || (!old.failed_ranges.empty() && d.failed_ranges.empty());
    bool new_alert = d.alert.any() && d.alert.message != old.alert.message;
    if (!changed && !new_alert && dates_of_check(old) == dates_of_check(d) && old.failed_ranges == d.failed_ranges)
      return {};
    WEIR_TRY(const bool has_passed_again, is_repeated_pass(old, d));
    if (has_passed_again)
      made.put(records::passed_check{d.warm.data_set, d.warm.piece_id, d.checked_at, d.check_ended_at,
                                     d.failures_before_check});
    else
      made.update(before, d);
    if (new_alert)
      return emit(event_kind::deal_unhealthy, d, fact("writtenOff", d.written_off), d.alert.message);
    if (!changed)
      return {};
    bool faulty = d.faulty_since != no_epoch;
    bool healthy = !faulty && !d.check_problem.any() && !d.alert.any();
    return emit(event_kind::deal_checked, d, fact("healthy", healthy),
                faulty ? fault_text(d) : d.check_problem.message);
  }
};

/// Why the deal does not show that the data can be fetched back; empty if it does.
std::string objection_to(const deal& d, const check_results& results) {
  if (!d.keep_unsealed)
    return "The deal is sealed-only.";
  const auto graded = grade(d);
  if (graded.has(doubt::faulty) || is_early_copy(d))
    return fault_text(d);
  if (graded.has(doubt::missing))
    return "The deal is no longer on chain.";
  if (graded.has(doubt::unpaid | doubt::terminated))
    return graded.has(doubt::unpaid) ? "The rent is not paid." : "The data set was terminated.";
  auto found = results.find(d.uuid);
  if (found == results.end() || !found->second.retrieval)
    return "The check could not be run; try again.";
  return is_outdated_pass(d, found->second) ? d.check_problem.message : found->second.retrieval->message;
}

} // namespace

bool is_local_failure(errc code) {
  return code == errc::overloaded || code == errc::shutting_down || code == errc::cancelled || code == errc::internal
         || code == errc::precondition;
}

problem as_check_problem(const error& e) {
  auto text = e.message.empty() ? std::string{info(e.code).title} : e.message;
  text.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(text.front())));
  return {e.code, text.ends_with('.') ? text : text + "."};
}

bool can_be_checked(const deal& d) {
  return d.state == deal_state::active || (d.is_warm() && d.state == deal_state::activated);
}

bool is_checked_copy(const deal& d) {
  return d.state == deal_state::active || is_early_copy(d);
}

result<std::vector<deal>> active_deals_of(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  std::erase_if(deals, [](const deal& d) { return !is_checked_copy(d); });
  return deals;
}

result<transaction_builder> record_checks(const records::reader& state, const check_round& round,
                                          const copy_check_options& options) {
  WEIR_TRY(auto deals, deals_of_piece(state, round.piece));
  health_update update{state, round, options, std::move(deals), {}};
  update.apply_results();
  WEIR_CHECK(update.mark_shared_operators());
  for (auto& d : update.deals) {
    if (!is_checked_copy(d))
      continue;
    if (d.state == deal_state::active) // the set's judge writes off a copy that is never proven
      update.evaluate(d);
    WEIR_CHECK(update.write(d));
  }
  WEIR_CHECK(update.update_providers());
  return std::move(update.made);
}

result<transaction_builder> approve_replacements(const records::reader& state, const cid& piece_id, epoch now) {
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  check_round round{piece_id, {}, now};
  for (const auto& d : deals) // the node may not have seen a head yet
    round.now = std::max(round.now, d.checked_at);
  const copy_check_options options;
  health_update update{state, round, options, std::move(deals), {}, true};
  bool has_written_off = false;
  for (auto& d : update.deals) {
    if (d.state != deal_state::active || d.written_off || !d.alert.any())
      continue;
    update.evaluate(d);
    has_written_off = has_written_off || d.written_off;
    WEIR_CHECK(update.write(d));
  }
  if (!has_written_off)
    return fail(errc::precondition,
                "Nothing of the piece waits for an approval: neither its padding nor the replacement of a copy. "
                "`weir piece show` lists its problem and its deals.",
                piece_id.text());
  WEIR_CHECK(update.update_providers());
  return std::move(update.made);
}

bool is_decided(const deal& d) {
  return d.alert.any() && (d.written_off || !d.replaceable || !d.keep_unsealed || d.alert.code == errc::needs_approval);
}

epoch next_check_at(const deal& d, const copy_check_options& options) {
  if (d.checked_at == no_epoch)
    return no_epoch;
  if (has_unchecked_failure(d))
    return d.checked_at;
  if (!d.check_problem.any() || is_decided(d))
    return d.checked_at + options.interval;
  // A first failure is often transient: Curio serves a piece only once it has indexed it.
  return d.checked_at + (d.check_failing_since == d.checked_at ? epochs_per_hour : epochs_per_day);
}

bool needs_retrieval(const records::reader& state, const deal& x, epoch now,
                     const std::map<address, epoch>& last_probed, const copy_check_options& options) {
  if (next_check_at(x, options) <= now)
    return true;
  if (now - x.checked_at < epochs_per_day)
    return false;
  auto last = last_probed.find(x.provider);
  if (last == last_probed.end() || now - last->second >= epochs_per_day)
    return true;
  auto p = state.find<provider>(x.provider);
  return !is_decided(x) && p && *p && (*p)->value.checks_failing_since != no_epoch;
}

status check_readable(std::span<const deal> deals, const check_results& results, const std::string& local_failure) {
  std::string reasons = local_failure.empty() ? "" : " " + local_failure;
  for (const auto& d : deals) {
    const auto found = results.find(d.uuid);
    const auto outcome = found == results.end() ? std::nullopt : found->second.retrieval;
    if (outcome && !outcome->any())
      return {};
    if (outcome)
      reasons += " " + filecoin::to_text(d.provider) + ": " + outcome->message;
  }
  return fail(errc::unreachable, deals.empty() ? "No provider has an active deal for the piece."
                                               : "No provider returned the piece." + reasons);
}

status check_retrievable(const records::reader& state, std::span<const deal> deals, const check_results& results) {
  WEIR_TRY(auto operators, operators_of(state, deals));
  std::set<address> holding, passed;
  std::string reasons;
  for (const auto& d : deals) {
    holding.insert(operators.of(d.provider));
    if (auto why = objection_to(d, results); why.empty())
      passed.insert(operators.of(d.provider));
    else
      reasons += " " + filecoin::to_text(d.provider) + ": " + why;
  }
  auto needed = std::clamp<std::size_t>(holding.size(), 1, 2);
  if (passed.size() >= needed)
    return {};
  auto have = std::to_string(passed.size());
  return fail(errc::precondition,
              "The local copy is kept: " + std::string{needed == 1 ? "its only operator" : "two operators"}
                  + " must pass a retrieval check first, and " + have + " did." + reasons
                  + " `weir offload --force` drops it anyway, at the risk of losing the data.",
              have, std::to_string(needed));
}

} // namespace weir
