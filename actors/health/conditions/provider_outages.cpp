#include "actors/health/conditions/provider_outages.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/verdict/copy_inspector.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/content_groups.hpp"

#include <algorithm>

namespace weir::health {

namespace {

bool is_in_outage(const deal& d) {
  return counts_as_copy(d) && grade(d).has(doubt::failed_check | doubt::faulty);
}

bool has_lasting_defect(const deal& d) {
  return counts_as_copy(d)
         && (d.alert.any() || grade(d).has(doubt::unpaid | doubt::shared_operator | doubt::wrong_bytes));
}

/// `deals` are those of one target.
bool is_only_outage(const std::vector<deal>& deals, std::uint32_t copies) {
  std::set<address> failing;
  for (const auto& d : deals)
    if (is_in_outage(d) && !has_lasting_defect(d))
      failing.insert(d.provider);
  const std::size_t sound = weir::tally(deals).sound;
  const bool has_lasting = std::ranges::any_of(deals, has_lasting_defect);
  return (sound >= copies || !has_lasting) && sound >= (failing.size() > 1 ? failing.size() + 1 : 1);
}

status add_endangered(const records::reader& state, const cid& piece_id, outage_survey& survey) {
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  const bool is_shared = std::ranges::all_of(deals, [](const deal& d) { return d.content.value.empty(); });
  if (is_shared && is_only_outage(deals, UINT32_MAX))
    return {};
  WEIR_TRY(const auto risk, state.find<piece_risk>(piece_id));
  return records::each_set_of_piece(state, piece_id, [&](const records::content_set& set) -> result<bool> {
    const auto& c = set.sample;
    if ((c.at_risk || risk) && !is_only_outage(deals_for(c.terms.own ? c.id : content_id{}, deals), c.copies))
      survey.endangered.insert(c.owner);
    return true;
  });
}

} // namespace

result<outage_survey> survey_outages(const records::reader& state) {
  outage_survey survey;
  std::set<cid> pieces;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) {
    if (is_in_outage(d.value))
      survey.providers.insert(filecoin::to_text(d.value.provider));
    if (is_in_outage(d.value) || has_lasting_defect(d.value))
      pieces.insert(d.value.piece);
  }));
  for (const auto& id : pieces)
    WEIR_CHECK(add_endangered(state, id, survey));
  return survey;
}

} // namespace weir::health
