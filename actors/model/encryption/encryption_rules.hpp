#pragma once
// Decides whether a content goes into encrypted pieces, and keeps the two kinds of pieces apart.
#include "actors/model/encryption/archive_context.hpp"
#include "messages/types/records.hpp"
#include "storage/records/reader.hpp"

#include <span>

namespace weir {

inline bool needs_encryption(const content& c) {
  return c.encryption == encryption_choice::on;
}

/// Whether the content may be placed in the piece.
inline bool is_same_kind(const content& c, const piece& p) {
  return needs_encryption(c) == p.encrypted;
}

/// The last check before a placement is committed: errc::internal unless its piece, which is one of
/// `pieces`, is of the content's kind.
status check_placement_kind(const content& c, const placement& at, std::span<const piece> pieces);

/// Whether data with this choice is encrypted, given the node's setting. `archive` may be null.
result<bool> resolves_to_encryption(const records::reader& state, const archive_context* archive,
                                    encryption_choice choice);

/// Whether the owner has made the content public, or its fetch is about to.
result<bool> is_public_content(const records::reader& state, const content& c);

/// Whether the content is in encrypted pieces, or will be by the present settings. `archive` may be null.
result<bool> is_encrypted_content(const records::reader& state, const archive_context* archive, const content& c);

/// Whether a content that waits for packing in a bucket with this choice has to be encrypted. Its own choice comes
/// first. Without one, a content that its owner has made public stays plain.
result<bool> should_encrypt(const records::reader& state, const archive_context* archive, const content& c,
                            encryption_choice of_bucket);

} // namespace weir
