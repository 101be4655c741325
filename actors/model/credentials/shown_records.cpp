#include "actors/support/schema/shown_records.hpp"

namespace weir {

shown_records shown_credential_records() {
  auto owns_s3_key = [](const record_viewer& v, const std::string& access_key, const s3_key* key) {
    return key != nullptr ? v.who.sees(key->owner) : v.sees_event(event_kind::s3_key_revoked, access_key);
  };
  // An API key is in the table of tokens. The table user-keys is an index, and has their hashes.
  return {
      show_fields<access_token>(
          {.names = "name owner admin created expires revoked instance scopes maker", .has_secret_key = true}),
      show_fields<s3_key>(
          {"accessKey owner name created expires readOnly bucket bypassGovernance appendOnly allowLocks"},
          allow::account_reader, owns_s3_key),
  };
}

} // namespace weir
