#include "storage/records/loose_contents.hpp"

#include "storage/records/content_groups.hpp"
#include "storage/records/group_tables.hpp"

namespace weir::records {

result<std::vector<piece_contents::key_type>> loose_keys_of_piece(const reader& state, const cid& piece) {
  std::vector<piece_contents::key_type> found;
  status decoded;
  const auto visit = [&](std::string_view key, std::string_view, revision) {
    if (auto parts = decode_key<piece_contents::key_type>(key))
      found.push_back(*std::move(parts));
    else
      decoded = fail(errc::corrupt, "An index contains an invalid key.", describe(piece_contents::id, key));
    return decoded.ok();
  };
  WEIR_CHECK(state.scan_raw(piece_contents::id, {encode_prefix(piece), {}}, visit));
  if (!decoded)
    return decoded.error();
  return found;
}

result<std::vector<cid>> pieces_of_subject(const reader& state, const std::string& subject) {
  std::vector<cid> pieces;
  if (const auto id = group_of_key(subject); !id.value.empty()) {
    WEIR_TRY(const auto group, state.find<content_group>(id));
    if (group && !group->value.piece.empty())
      pieces.push_back(group->value.piece);
    return pieces;
  }
  WEIR_CHECK(state.each<placement>([&pieces](const stored<placement>& at) { pieces.push_back(at.value.piece); },
                                   {encode_prefix(content_id{subject}), {}}));
  return pieces;
}

} // namespace weir::records
