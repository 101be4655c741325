#include "actors/health/conditions/provider_outages.hpp"

#include "actors/health/conditions/data_conditions.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/verdict/copy_inspector.hpp"
#include "actors/recovery/runs/readable_copies.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::health {

namespace {

bool is_failing(const deal& d) {
  return grade(d).stage >= copy_stage::activated && grade(d).has(doubt::failed_check | doubt::faulty);
}

bool is_written_off(const deal& d) {
  return is_good(d.state) && !grade(d).is_kept();
}

/// The rent is not paid, or the node will not replace the copy by itself.
bool is_neglected(const deal& d) {
  const bool is_exempt = !d.replaceable || !d.keep_unsealed || d.alert.code == errc::needs_approval;
  return counts_as_copy(d) && (grade(d).has(doubt::unpaid) || (d.alert.any() && is_exempt));
}

enum class target_state : std::uint8_t { sound, outage, repair, endangered };

/// `deals` are those of one target. One with its own terms is repaired only if its owner has chosen that, so there
/// only deals show a repair.
target_state state_of_target(const piece& p, const std::vector<deal>& deals, std::uint32_t copies, bool has_own_terms) {
  const auto counted = weir::tally(deals);
  if (counted.sound >= copies)
    return target_state::sound;
  std::set<address> failing, readable, coming;
  for (const auto& d : deals) {
    const bool is_fine = grade(d).counts(copy_stage::intended, tolerated_by_verdict);
    if (is_failing(d))
      failing.insert(d.provider);
    if (recovery::is_readable_copy(d, is_fine ? copy_stage::published : copy_stage::active, no_epoch))
      readable.insert(d.provider);
    if (is_fine && d.state != deal_state::active)
      coming.insert(d.provider);
  }
  const bool is_covered = counted.sound + coming.size() >= copies;
  const bool awaits_plan = counted.good < copies;
  if (std::ranges::any_of(deals, is_neglected) || (awaits_plan && (has_own_terms || needs_person(p.problem))))
    return target_state::endangered;
  const bool is_repair = is_covered || awaits_plan || !coming.empty();
  const bool has_file = p.local && p.problem.code != errc::corrupt;
  const bool has_enough = is_covered || (awaits_plan && failing.empty())
                              ? has_file || !readable.empty()
                              : readable.size() >= (failing.size() > 1 ? failing.size() + 1 : 1);
  return !has_enough ? target_state::endangered : is_repair ? target_state::repair : target_state::outage;
}

/// Attempts that keep failing after their publication are no progress.
epoch last_progress(const std::vector<deal>& deals) {
  const auto reached = [](const moment& m, deal_state s) { return m.state == static_cast<std::uint8_t>(s); };
  const bool has_failed = std::ranges::count(deals, deal_state::failed, &deal::state) > 0;
  auto last = no_epoch;
  for (const auto& d : deals)
    for (const auto& m : d.life)
      if (reached(m, deal_state::active) || reached(m, deal_state::activated)
          || (reached(m, deal_state::published) && !has_failed))
        last = std::max(last, m.at);
  return last;
}

void add_target(target_state found, const std::vector<deal>& deals, outage_survey& survey) {
  if (found == target_state::sound)
    return;
  for (const auto& d : deals)
    if (is_failing(d) || is_written_off(d))
      (is_failing(d) ? survey.providers : survey.replaced).insert(filecoin::to_text(d.provider));
  if (found == target_state::repair) {
    survey.has_repairs = true;
    survey.repaired_at = std::max(survey.repaired_at, last_progress(deals));
  }
}

status add_piece(const records::reader& state, const piece& p, outage_survey& survey) {
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  if (std::ranges::all_of(deals, [](const deal& d) { return d.content.value.empty(); }) && p.copies != 0) {
    const auto found = state_of_target(p, deals, p.copies, false);
    add_target(found, deals, survey);
    if (found != target_state::endangered)
      return {};
  }
  WEIR_TRY(const auto risk, state.find<piece_risk>(p.cid));
  return records::each_set_of_piece(state, p.cid, [&](const records::content_set& set) -> result<bool> {
    const auto& c = set.sample;
    const auto own = deals_for(c.terms.own ? c.id : content_id{}, deals);
    const auto found = state_of_target(p, own, c.copies, c.terms.own);
    add_target(found, own, survey);
    if ((c.at_risk || risk || c.state == content_state::degraded) && found == target_state::endangered)
      survey.endangered.insert(c.owner);
    return true;
  });
}

} // namespace

result<outage_survey> survey_outages(const records::reader& state) {
  outage_survey survey;
  std::set<cid> doubted;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) {
    if (is_good(d.value.state)
        && (d.value.alert.any() || !grade(d.value).counts(copy_stage::intended, tolerated_by_verdict)))
      doubted.insert(d.value.piece);
  }));
  WEIR_CHECK(state.each<piece_risk>([&](const stored<piece_risk>& risk) {
    for (const auto& each : risk.value.owners)
      if (each.cause == risk_cause::renewal)
        survey.endangered.insert(each.owner);
  }));
  status outcome;
  WEIR_CHECK(state.each<piece>([&](const stored<piece>& row) {
    const auto& p = row.value;
    if (p.state == piece_state::degraded || (p.state != piece_state::retired && doubted.contains(p.cid)))
      outcome = add_piece(state, p, survey);
    return outcome.ok();
  }));
  WEIR_CHECK(std::move(outcome));
  return survey;
}

} // namespace weir::health
