#include "actors/model/verdict/risk_survey.hpp"

#include "actors/model/checks/copy_health.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::risks {

using records::fact;

namespace {

/// Bounds the record and its transaction. The verdicts of further owners are right all the same.
constexpr std::size_t max_owner_risks = 2000;

void keep_sooner(epoch& first, epoch other) {
  if (other != no_epoch && (first == no_epoch || other < first))
    first = other;
}

bool has_risk(const std::vector<owner_risk>& among, const owner_risk& wanted) {
  return std::ranges::any_of(among,
                             [&](const owner_risk& r) { return r.owner == wanted.owner && r.cause == wanted.cause; });
}

/// Whether the piece has active deals, and each has failed its last retrieval check.
result<bool> has_failed_everywhere(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  std::erase_if(deals, [](const deal& d) { return !is_checked_copy(d) || !d.keep_unsealed; });
  return !deals.empty() && std::ranges::all_of(deals, [](const deal& d) { return grade(d).has(doubt::failed_check); });
}

/// Whether the last copies were written off, and the piece's state does not show that yet.
result<bool> is_about_to_degrade(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  return p && p->value.state == piece_state::placed && p->value.copies != 0
         && std::ranges::none_of(deals, [](const deal& d) { return grade(d).is_kept(copy_stage::active); });
}

/// Decides from the deals alone. Otherwise sets `next_change`.
result<bool> can_have_risk(const records::reader& state, risk_survey& survey, bool reports_checks, epoch read_due) {
  WEIR_TRY(const auto deals, deals_of_piece(state, survey.found.piece));
  WEIR_TRY(const auto funds_deadline, warm_funds_deadline(state));
  for (const auto& d : deals) {
    if (!is_good(d.state) || d.state < deal_state::activated)
      continue;
    const auto due = d.is_warm() ? funds_deadline : d.end - deal_policy{}.renew_before;
    if (!d.content.value.empty()
        || grade(d, read_due).has(reports_checks ? doubt::unread | doubt::failed_check : doubt::unread)
        || (due != no_epoch && due <= survey.found.at))
      return true;
    if (!d.is_warm())
      keep_sooner(survey.next_change, due);
  }
  return false;
}

void add_set(const records::content_set& set, const copy_outlook& outlook, bool reports_checks, risk_survey& survey) {
  const auto& c = set.sample;
  auto& owners = survey.found.owners;
  for (const auto& risk : outlook.risks) {
    if (risk.piece != survey.found.piece || (risk.cause == risk_cause::retrieval && !reports_checks))
      continue;
    auto known =
        std::ranges::find_if(owners, [&](const owner_risk& r) { return r.owner == c.owner && r.cause == risk.cause; });
    if (known == owners.end() && owners.size() == max_owner_risks)
      continue;
    if (known == owners.end())
      known = owners.insert(known, {c.owner, risk.cause, risk.problem, c.id, c.name});
    if (c.id < known->example) { // so that a regrouping does not change the record
      known->problem = risk.problem;
      known->example = c.id;
      known->name = c.name;
    }
    known->contents += set.count;
    keep_sooner(survey.kept_until, outlook.kept_until);
    // `is_sound` stands for the record's flag, which the rollup may not have written yet.
    if (c.state == content_state::active && outlook.is_sound && &risk == &outlook.risks.front()) {
      known->safe_contents += set.count;
      known->safe_bytes += set.size;
    }
  }
}

} // namespace

result<risk_survey> survey_piece(const records::reader& state, const cid& piece_id, epoch now, bool after_failed_read,
                                 epoch read_due) {
  risk_survey survey{{piece_id, now}};
  WEIR_TRY(const auto recorded, state.find<piece_risk>(piece_id));
  WEIR_TRY(const bool is_unreadable, has_failed_everywhere(state, piece_id));
  const bool reports_checks =
      after_failed_read || is_unreadable
      || (recorded && std::ranges::count(recorded->value.owners, risk_cause::retrieval, &owner_risk::cause) > 0);
  WEIR_TRY(const bool is_possible, can_have_risk(state, survey, reports_checks, read_due));
  survey.read_contents = is_possible || recorded;
  if (!survey.read_contents)
    return survey;
  copy_inspector inspector{state, now, read_due};
  WEIR_CHECK(records::each_set_of_piece(state, piece_id, [&](const records::content_set& set) -> result<bool> {
    const auto verdict = verdict_of(set.sample);
    if (verdict == data_verdict::unprotected)
      return true;
    WEIR_TRY(const auto outlook, inspector.inspect(set.sample));
    survey.is_short = survey.is_short || !outlook.is_sound;
    keep_sooner(survey.next_change, outlook.next_change);
    survey.related.insert(outlook.pieces.begin(), outlook.pieces.end());
    if (verdict != data_verdict::lost)
      add_set(set, outlook, reports_checks, survey);
    return true;
  }));
  survey.related.erase(piece_id);
  // The release gate finds unreadable pieces by their risk or by their state, so one of the two must always show it.
  if (recorded && is_unreadable && survey.found.owners.empty()) {
    WEIR_TRY(const bool is_pending, is_about_to_degrade(state, piece_id));
    if (is_pending)
      survey.found.owners = recorded->value.owners;
  }
  return survey;
}

result<transaction_builder> record_survey(const records::reader& state, const risk_survey& survey,
                                          const chain_evidence& chain) {
  transaction_builder t;
  const auto& after = survey.found;
  WEIR_TRY(const auto recorded, state.find<piece_risk>(after.piece));
  auto before = recorded ? recorded->value : piece_risk{after.piece};
  before.at = after.at;
  if (records::encode(before) == records::encode(after))
    return t;
  if (!recorded)
    t.create(after);
  else if (after.owners.empty())
    t.remove(*recorded);
  else
    t.update(*recorded, after);
  for (const auto& r : after.owners)
    if (!has_risk(before.owners, r))
      t.say(event_kind::risk_raised, after.piece.text(), r.owner,
            {fact("cause", std::string{to_string(r.cause)}), fact("message", r.problem.message),
             fact("contents", r.contents), fact("content", r.example.value),
             fact("keptUntil", static_cast<std::uint64_t>(chain.time_of(survey.kept_until).value))});
  for (const auto& r : before.owners)
    if (!has_risk(after.owners, r) && !survey.is_short)
      t.say(event_kind::risk_cleared, after.piece.text(), r.owner, {fact("cause", std::string{to_string(r.cause)})});
  return t;
}

} // namespace weir::risks
