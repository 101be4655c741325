#include "actors/ffs/hot/tenant_encryption.hpp"

#include "actors/model/encryption/encryption_rules.hpp"

namespace weir::ffs {

status check_push_encryption(const records::reader& state, const archive_context* archive, const instance_id& tenant,
                             const cid& root, const cid_config& config) {
  WEIR_TRY(const auto entry, state.find<cid_entry>({tenant, root}));
  if (!entry || config.cold.encryption != encryption_choice::on)
    return {};
  WEIR_TRY(const auto found, state.find<content>(entry->value.cold.content));
  if (!found || found->value.state < content_state::packed || found->value.state == content_state::failed
      || found->value.state == content_state::removed)
    return {};
  WEIR_TRY(const bool encrypted, is_encrypted_content(state, archive, found->value));
  if (encrypted)
    return {};
  return fail(errc::precondition,
              "The CID is already in a plain piece, which stays plain. Push it with cold.encryption=inherit.",
              root.text());
}

} // namespace weir::ffs
