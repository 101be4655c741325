#include "storage/records/loose_contents.hpp"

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

} // namespace weir::records
