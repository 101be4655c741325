#include "actors/model/encryption/encryption_rules.hpp"

#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/ipfs/public_roots.hpp"

#include <algorithm>

namespace weir {

result<bool> is_public_content(const records::reader& state, const content& c) {
  // A fetch declares its content public a moment after it has created it.
  WEIR_TRY(const auto fetch, state.find<dag_fetch>({c.owner, c.id.value}));
  if (fetch && fetch->value.is_public && !fetch->value.is_finished())
    return true;
  WEIR_TRY(const auto declared, state.find<public_root>({c.cid, c.owner, c.id}));
  return declared && declared->value.recursive;
}

status check_placement_kind(const content& c, const placement& at, std::span<const piece> pieces) {
  const auto found = std::ranges::find(pieces, at.piece, &piece::cid);
  if (needs_encryption(c) == (found != pieces.end() && found->encrypted))
    return {};
  return fail(errc::internal, "Encrypted and plain contents cannot share a piece.", c.id.value, at.piece.text());
}

result<bool> resolves_to_encryption(const records::reader& state, const archive_context* archive,
                                    encryption_choice choice) {
  if (choice != encryption_choice::inherit)
    return choice == encryption_choice::on;
  WEIR_TRY(const auto settings, effective_archive_settings(state, archive));
  return settings.encrypt;
}

result<bool> should_encrypt(const records::reader& state, const archive_context* archive, const content& c,
                            encryption_choice of_bucket) {
  if (c.encryption != encryption_choice::inherit)
    return needs_encryption(c);
  WEIR_TRY(const bool by_default, resolves_to_encryption(state, archive, of_bucket));
  if (!by_default)
    return false;
  WEIR_TRY(const bool is_public, is_public_content(state, c));
  return !is_public;
}

result<bool> is_encrypted_content(const records::reader& state, const archive_context* archive, const content& c) {
  if (c.state >= content_state::packed || c.encryption != encryption_choice::inherit)
    return needs_encryption(c);
  auto of_bucket = encryption_choice::inherit;
  if (!c.bucket.value.empty()) {
    WEIR_TRY(const auto assigned, state.find<bucket>(c.bucket));
    of_bucket = assigned ? assigned->value.encryption : of_bucket;
  } else if (!c.bucket_name.empty()) {
    WEIR_CHECK(state.each<bucket>([&](const records::stored<bucket>& b) {
      if (b.value.owner == c.owner && b.value.name == c.bucket_name && b.value.ready == bucket_ready::open)
        of_bucket = b.value.encryption;
    }));
  }
  return should_encrypt(state, archive, c, of_bucket);
}

} // namespace weir
