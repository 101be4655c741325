#pragma once
// The reuse rule. A new version of a large file can leave its unchanged blocks in earlier pieces, whether it is packed
// or stored in stretches. It is then a split content with a part in each of them. Pure functions of a reader.
#include "actors/model/grade/copy_grade.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// Whether the content is split, and this part lies in a piece that was packed before it.
inline bool is_reused_part(const content& c, const placement& at, const piece& in) {
  return at.parts > 1 && in.encrypted && in.providers.is_warm() && in.bucket != c.bucket;
}
/// The same for the content's part with this number.
result<bool> is_reused_part(const records::reader& state, const content& c, std::uint32_t part);

/// Whether the content is packed, and has not had all its copies yet.
inline bool awaits_first_copies(const content& c) {
  return c.state >= content_state::packed && c.state < content_state::active;
}

/// Whether the records say that the piece has an undamaged file. That of a retired piece is about to be deleted.
inline bool keeps_its_file(const piece& p) {
  return p.local && p.state != piece_state::retired && p.problem.code != errc::corrupt;
}

/// Whether a warm copy or a vault's has reached the stage, and nothing but the age of its evidence speaks against it.
/// That is no doubt here, or the first run after a holiday would send everything again.
result<bool> has_sound_copy(const records::reader& state, const cid& piece_id, copy_stage from = copy_stage::activated);

/// Whether a version with these providers may build on the piece. It may while the piece has its file or one sound
/// copy, from which the repair rule makes the others. `seed` is the present one: its words alone must open the piece.
/// `has_file` is false if the file is known to be missing or damaged.
result<bool> can_build_on(const records::reader& state, const piece& p, const provider_filter& providers,
                          const std::string& seed, bool has_file = true);

/// errc::changed if the content may no longer build on the piece of this part. The transaction that places the content
/// must write the piece's record, so that a concurrent release conflicts.
status check_reused_part(const records::reader& state, const content& c, const placement& at);

} // namespace weir
