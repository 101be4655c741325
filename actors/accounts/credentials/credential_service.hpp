#pragma once
// The credentials service. It creates and revokes tokens, API keys, sessions, S3 keys, share links and grants.
#include "actors/model/accounts/options.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/requests.hpp"
#include "actors/support/service/service.hpp"
#include "storage/support/crash_point.hpp"

#include <set>

namespace weir::credentials {

class credential_service : public service {
public:
  explicit credential_service(accounts::account_options given);
  /// The service that runs a handler.
  static credential_service& of(const request_context& c) { return static_cast<credential_service&>(c.owner()); }

  const accounts::account_options options;
  /// The instances and names of the tokens that are being committed, which the records do not show yet.
  std::set<std::pair<instance_id, std::string>> pending_names;

private:
  // Each is defined beside the handlers that it registers.
  void serve_tokens();
  void serve_api_keys();
  void serve_bound_credentials();
  void serve_grants();

  task<nothing> remove_owned(const owner_id& owner) override;
};

/// Commits what `edit` adds to a transaction, if the credential's record exists or is absent as `exists` says.
/// Otherwise an earlier attempt, whose outcome was unknown, has done the work.
template <class Record, class Edit>
task<nothing> commit_credential(const request_context& c, const Record& record, bool exists, Edit edit) {
  auto build = [key = records::table_of<Record>::key(record), exists,
                edit](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto found, newest.find<Record>(key));
    transaction_builder t;
    if (found.has_value() != exists)
      return t;
    WEIR_CHECK(edit(newest, t));
    if (found)
      t.must_be_unchanged(*found);
    return t;
  };
  return c.commit(build, {.patient = false});
}

/// Stores a new credential of any kind, and returns `shown`. `add` takes the newest records and the transaction.
template <class Record, class View, class Add>
task<View> store_credential(const request_context& c, const Record& made, View shown, Add add) {
  return commit_credential(c, made, false, add).map([shown = std::move(shown)](nothing) {
    crash_point("credential.created");
    return shown;
  });
}

/// Revokes a credential of any kind. `erase` takes the newest records and the transaction.
template <class Record, class Erase>
task<nothing> revoke_credential(const request_context& c, const Record& found, Erase erase) {
  return commit_credential(c, found, true, erase).map([](nothing) {
    crash_point("credential.revoked");
    return nothing{};
  });
}

} // namespace weir::credentials
