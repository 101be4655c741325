#include "actors/deals/maker/approval.hpp"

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
  t.say(event_kind::piece_approved, id.text(), {}, {records::fact("paddedSize", after.padded_size)});
  return t;
}

error approval_needed(const piece& p, std::size_t copies, const token_amount& cost) {
  auto percent = (p.unpadded_size() - p.payload_size) * 100 / p.unpadded_size();
  return fail(errc::needs_approval, "The piece is " + std::to_string(percent) + " % padding, and "
                                        + std::to_string(copies) + (copies == 1 ? " copy" : " copies") + " would cost "
                                        + cost.fil() + ". Add more data, or run `weir piece approve " + p.cid.text()
                                        + "`.");
}

} // namespace weir
