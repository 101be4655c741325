#pragma once
// The age identities that derive from the seed. Deriving them takes a few milliseconds, so callers keep the result.
#include "actors/model/encryption/archive_records.hpp"
#include "storage/age/identity.hpp"
#include "storage/encrypted/outer_layout.hpp"

namespace weir {

struct seed_keys {
  std::string seed;      ///< its id
  age::identity pieces;  ///< opens encrypted pieces; the operator can export it
  age::identity catalog; ///< opens and authenticates parts of the catalog; never exported
};

/// errc::malformed for words that are not a seed phrase.
result<seed_keys> keys_from_words(const std::string& words);
/// The keys for new pieces. errc::precondition if the node has no seed yet.
result<seed_keys> current_keys(const archive_context& archive);

/// The record that lets `successor` open the pieces of `replaced`.
result<retired_seed> retire_seed(const seed_keys& replaced, const seed_keys& successor);
/// `current`, followed by the keys of every replaced seed that it opens, directly or through another.
result<std::vector<seed_keys>> with_retired_keys(const records::reader& state, const seed_keys& current);

/// The identity that opens an encrypted piece. errc::precondition if its seed is neither the node's nor a retired one.
result<age::identity> identity_of(const records::reader& state, const archive_context& archive, const piece& p);

inline encrypted::envelope envelope_of(const piece& p) {
  return {p.root, p.cipher.header, p.cipher.nonce, p.cipher.pack_size};
}

/// Marks the record as that of an encrypted piece. The piece CID and the padded size are left to the caller.
void set_envelope(piece& p, const encrypted::envelope& envelope, const std::string& seed);

} // namespace weir
