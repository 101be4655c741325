#include "node/operations/contents/views.hpp"

#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/pieces/piece_privacy.hpp"
#include "actors/model/verdict/copy_description.hpp"

#include <algorithm>

namespace weir::api {

void deal_brief::describe(schema::builder& f) {
  f.named("DealBrief");
  f("uuid", uuid);
  f("provider", provider);
  f("id", id);
  f("state", state);
  f("piece", piece);
  f("start", start);
  f("end", end);
  f("replaces", replaces);
  f("problem", problem);
  f("check", check, "The result of the last retrieval check.").one_of("unchecked passed failed");
  f("checkedAt", checked_at);
  f("checkProblem", check_problem);
  f("faultySince", faulty_since);
  f("sameOperatorAs", same_operator_as);
  f("writtenOff", written_off, "The deal is active on chain but does not count as a copy.");
  f("alert", alert);
  f("keepUnsealed", keep_unsealed);
  f("bytesServed", bytes_served);
  f("fateUnknown", fate_unknown);
  f("kind", kind);
  f("warm", warm);
  describe_copy_field(f, *this);
  f.rpc_only_from_here();
  f.record<deal>(*this);
}

void content_with_deals::describe(schema::builder& f) {
  f.named("ContentWithDeals");
  f.record<content>(*this);
  f("deals", deals);
  f("pieces", pieces);
  schema::describe_verdict(f, verdict, dates);
  f("paths", paths, "Its current paths in collections.");
}

result<assessed_content> assessed_content::of(const context& c, content record) {
  WEIR_TRY(auto assessed, assess(*c.newest(), record, evidence_for(c)));
  record.problem = std::move(assessed.problem);
  return assessed_content{std::move(record), assessed.verdict, assessed.dates};
}

void assessed_content::describe(schema::builder& f) {
  f.named("Content");
  f.record<content>(*this);
  schema::describe_verdict(f, verdict, dates);
}

result<content> find_content(const caller& who, const records::reader& r, const std::string& id) {
  WEIR_TRY(auto found, r.find<content>(content_id{id}));
  if (!found || !who.sees(found->value.owner))
    return no_such("content", id);
  return std::move(found->value);
}

status hide_foreign_root(const caller& who, const records::reader& r, piece& p) {
  if (!who.admin) {
    WEIR_TRY(p.root, root_shown_to(r, who.owner, p.cid, p.root));
  }
  return {};
}

status hide_foreign_label(const caller& who, const records::reader& r, deal& d) {
  const auto root = cid::parse(d.label);
  if (who.admin || !root)
    return {};
  WEIR_TRY(const auto shown, root_shown_to(r, who.owner, d.piece, *root));
  if (shown != *root)
    d.label = shown.text();
  return {};
}

deal_lookup::deal_lookup(const records::reader& r, const caller& who, const chain_evidence& chain)
    : records_{r}, assess_{r, chain} {
  if (!who.admin)
    owned_.emplace(r, who.owner);
}

result<const std::vector<deal_brief>*> deal_lookup::of_piece(const cid& piece) {
  if (const auto known = deals_.find(piece); known != deals_.end())
    return &known->second;
  WEIR_TRY(const auto keys, records_.keys<records::piece_deals>(piece));
  std::vector<deal_brief> found;
  for (const auto& key : keys) {
    WEIR_TRY(auto record, records_.find<deal>(std::get<1>(key)));
    WEIR_TRY(const bool shown, record ? visible(record->value) : false);
    if (!shown)
      continue;
    const auto& d = record->value;
    const char* check = d.checked_at == no_epoch            ? "unchecked"
                        : grade(d).has(doubt::failed_check) ? "failed"
                                                            : "passed";
    found.push_back({std::move(record->value), check});
  }
  std::ranges::stable_sort(found, {}, &deal::created);
  return &deals_.emplace(piece, std::move(found)).first->second;
}

result<content_with_deals> deal_lookup::join(content c) {
  WEIR_TRY(auto assessed, assess_(c));
  content_with_deals joined{std::move(c)};
  joined.verdict = assessed.verdict;
  joined.dates = assessed.dates;
  joined.problem = std::move(assessed.problem);
  auto add_piece = [&](const stored<placement>& p) {
    if (std::ranges::find(joined.pieces, p.value.piece) == joined.pieces.end())
      joined.pieces.push_back(p.value.piece);
  };
  WEIR_CHECK(records_.each<placement>(add_piece, {records::encode_prefix(joined.id), {}}));
  const auto made_for = joined.terms.own ? joined.id : content_id{};
  for (const auto& piece : joined.pieces) {
    WEIR_TRY(const auto* deals, of_piece(piece));
    std::ranges::copy_if(*deals, std::back_inserter(joined.deals),
                         [&](const deal& d) { return d.content == made_for; });
  }
  const auto own_label = joined.cid.text();
  for (auto& d : joined.deals) {
    if (d.label == own_label || joined.owner == operator_owner)
      continue;
    auto [shown, is_new] = labels_.try_emplace({joined.owner, d.label});
    if (is_new) {
      WEIR_CHECK(hide_foreign_label(caller{joined.owner}, records_, d));
      shown->second = d.label;
    }
    d.label = shown->second;
  }
  return joined;
}

result<std::vector<deal_brief>> deal_lookup::of_content(const content_id& id) {
  WEIR_TRY(auto found, records_.find<content>(id));
  if (!found)
    return std::vector<deal_brief>{};
  WEIR_TRY(auto joined, join(std::move(found->value)));
  return std::move(joined.deals);
}

} // namespace weir::api
