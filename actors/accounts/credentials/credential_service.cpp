#include "actors/accounts/credentials/credential_service.hpp"

#include "actors/accounts/credentials/lookup.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/credentials/sign_ins.hpp"

namespace weir::credentials {

credential_service::credential_service(accounts::account_options given) : options{std::move(given)} {
  serve_tokens();
  serve_api_keys();
  serve_bound_credentials();
  serve_grants();
}

/// The transaction that marked the owner for deletion has revoked its tokens. The limits on S3 keys and share links
/// bound this one.
task<nothing> credential_service::remove_owned(const owner_id& owner) {
  auto build = [owner](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto keys, s3_keys_of(newest, caller{owner}));
    for (const auto& key : keys)
      t.erase(key);
    WEIR_TRY(const auto links, share_links_of(newest, caller{owner}));
    for (const auto& link : links)
      t.erase(link);
    WEIR_TRY(const auto grants, grants_to(newest, owner));
    for (const auto& grant : grants)
      WEIR_CHECK(revoke_grant(newest, grant, t));
    WEIR_CHECK(end_sign_ins_of(newest, owner, t));
    WEIR_CHECK(unbind_all_of(newest, owner, t));
    return t;
  };
  WEIR_AWAIT_CHECK(commit(build));
  crash_point("credential.owner_removed");
  co_return nothing{};
}

} // namespace weir::credentials
