#include "actors/model/contents/piece_records.hpp"

#include <algorithm>

namespace weir {

using records::fact;

status record_piece(const records::reader& state, const piece& made, transaction_builder& t) {
  WEIR_TRY(auto known, state.find<piece>(made.cid));
  if (!known) {
    t.create(made);
    t.say(event_kind::piece_built, made.cid.text(), {},
          {fact("bucket", made.bucket), fact("paddedSize", made.padded_size), fact("contents", made.contents)});
    if (const auto& part = made.catalog; part.exists())
      t.say(event_kind::catalog_written, made.cid.text(), {},
            {fact("generation", part.generation), fact("revision", part.through.value), fact("base", part.is_base())});
    return {};
  }
  auto again = known->value;
  const bool retired = again.state == piece_state::retired;
  if (retired || again.copies == 0)
    again.providers = made.providers;
  again.local = again.local || made.local;               // not where only more contents are placed in it
  if (made.local && again.problem.code == errc::corrupt) // the damaged file was written again
    again.problem = made.problem;
  again.copies = retired ? made.copies : std::max(again.copies, made.copies);
  again.awaits_approval = made.awaits_approval && (retired || again.awaits_approval);
  if (retired)
    again.state = piece_state::built;
  t.update(*known, again);
  t.say(event_kind::piece_built, again.cid.text(), {}, {fact("bucket", made.bucket), fact("again", true)});
  return {};
}

status record_local_piece(const records::reader& state, const cid& id, transaction_builder& t) {
  WEIR_TRY(auto p, state.get<piece>(id));
  auto after = p.value;
  after.local = true;
  t.update(p, after);
  if (!p.value.local)
    t.say(event_kind::piece_restored, id.text(), {}, {fact("paddedSize", after.padded_size)});
  return {};
}

} // namespace weir
