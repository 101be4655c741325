#include "actors/model/providers/approval.hpp"

#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_records.hpp"

namespace weir {

result<transaction_builder> approve_piece(const records::reader& state, const cid& id) {
  WEIR_TRY(auto before, state.find<piece>(id));
  if (!before)
    return fail(errc::not_found, "There is no such piece.", id.text());
  if (before->value.state == piece_state::retired)
    return fail(errc::precondition,
                "The piece is retired: its contents were removed or packed into another piece. See `weir piece ls`.",
                id.text());
  transaction_builder t;
  if (!before->value.awaits_approval)
    return t;
  auto after = before->value;
  after.awaits_approval = false;
  if (after.problem.code == errc::needs_approval)
    after.problem = {};
  t.update(*before, after);
  WEIR_TRY(auto contents, contents_on_own_terms(state, after));
  for (auto& c : contents) { // the deal maker asks for the approval of a CAR unless its content says this
    if (datasets::replication_of(c.terms.round).empty())
      continue;
    WEIR_TRY(const auto unapproved, state.get<content>(c.id));
    c.allow_padding = true;
    t.update(unapproved, c);
  }
  t.say(event_kind::piece_approved, id.text(), {}, {records::fact("paddedSize", after.padded_size)});
  return t;
}

result<transaction_builder> require_approval(const records::reader& state, const cid& id, const content_id& own) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<piece>(id));
  WEIR_TRY(const auto c, state.get<content>(own));
  if (before.value.awaits_approval || c.value.allow_padding)
    return t;
  auto after = before.value;
  after.awaits_approval = true;
  t.update(before, after);
  return t;
}

error approval_needed(const piece& p, std::size_t copies, const token_amount& cost) {
  auto percent = (p.unpadded_size() - p.payload_size) * 100 / p.unpadded_size();
  return fail(errc::needs_approval, "The piece is " + std::to_string(percent) + " % padding, and "
                                        + std::to_string(copies) + (copies == 1 ? " copy" : " copies") + " would cost "
                                        + cost.fil() + (p.bucket.value.empty() ? ". Run" : ". Add more data, or run")
                                        + " `weir piece approve " + p.cid.text() + "`.");
}

} // namespace weir
