#include "actors/pieces/piece_privacy.hpp"

namespace weir {

namespace {

/// A removed content counts for as long as its record exists.
result<bool> owns_root(const records::reader& state, const owner_id& owner, const cid& root) {
  WEIR_TRY(const auto keys, state.keys<records::cid_contents>(root));
  for (const auto& key : keys) {
    WEIR_TRY(const auto found, state.find<content>(std::get<1>(key)));
    if (found && found->value.owner == owner)
      return true;
  }
  return false;
}

/// Whether `root` is the first block of a later part of a split content of the owner.
result<bool> owns_part(const records::reader& state, const owner_id& owner, const cid& piece, const cid& root) {
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(piece));
  for (const auto& [same, id, part] : keys) {
    if (part == 0)
      continue;
    WEIR_TRY(const auto place, state.find<placement>({id, part}));
    WEIR_TRY(const auto found, state.find<content>(id));
    if (place && found && place->value.root == root && found->value.owner == owner)
      return true;
  }
  return false;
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
