#include "actors/model/pieces/piece_privacy.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir {

namespace {

/// A removed content counts for as long as its record exists.
result<bool> owns_root(const records::reader& state, const owner_id& owner, const cid& root) {
  bool owns = false;
  WEIR_CHECK(each_with_cid(state, root, [&](const records::stored<content>& c) -> result<bool> {
    owns = c.value.owner == owner;
    return !owns;
  }));
  return owns;
}

/// Whether `root` is the first block of a later part of a split content of the owner.
result<bool> owns_part(const records::reader& state, const owner_id& owner, const cid& piece, const cid& root) {
  bool owns = false;
  WEIR_CHECK(records::each_set_of_piece(state, piece, [&](const records::content_set& set) -> result<bool> {
    if (set.sample.owner != owner)
      return true;
    WEIR_TRY(const auto places, places_of(state, set.sample.id));
    owns = std::ranges::any_of(places.parts, [&](const placement& at) { return at.piece == piece && at.root == root; });
    return !owns;
  }));
  return owns;
}

} // namespace

result<cid> root_shown_to(const records::reader& state, const owner_id& owner, const cid& piece, const cid& root) {
  if (root.empty() || root == neutral_root())
    return root;
  WEIR_TRY(const auto record, state.find<weir::piece>(piece));
  if (record && record->value.encrypted && record->value.root == root) // it names only ciphertext
    return root;
  WEIR_TRY(const bool is_content, owns_root(state, owner, root));
  if (is_content)
    return root;
  WEIR_TRY(const bool is_part, owns_part(state, owner, piece, root));
  return is_part ? root : neutral_root();
}

status hide_other_owners(const records::reader& state, const owner_id& owner, content_proof& proof) {
  for (const auto& root : std::exchange(proof.segment_roots, {})) {
    WEIR_TRY(const bool own, owns_root(state, owner, root));
    if (!own && root != proof.root) {
      proof.place.reset();
      break;
    }
  }
  return {};
}

} // namespace weir
