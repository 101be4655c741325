#pragma once
// Keeps the CIDs and bytes of one owner from the other owners of the same piece.
//
// The builder gives a piece with several owners a neutral root, and each owner's small contents their own segments.
// That is not enough: a later content with the same CID as a packed one joins its segment, and older pieces have
// neither rule. Roots, labels and proofs are therefore also checked when they are shown.
#include "storage/pieces/piece_prover.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// The root and deal label of a piece with several owners: bafkqaaa, the empty identity CID. Providers require a CID.
inline cid neutral_root() {
  return cid::v1(codec::raw, hash_code::identity, {});
}

/// `root` if it belongs to a content of the owner, and the neutral root otherwise.
result<cid> root_shown_to(const records::reader& state, const owner_id& owner, const cid& piece, const cid& root);

/// Removes the bytes from a proof whose segment holds data that is not the owner's, because they are shown in whole
/// groups of 127. The proof of the segment remains.
status hide_other_owners(const records::reader& state, const owner_id& owner, content_proof& proof);

} // namespace weir
