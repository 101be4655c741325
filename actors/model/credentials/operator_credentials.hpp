#pragma once
// The credentials with the operator's rights, and which of them end with a user or a member. Each function reads the
// tables of tokens and users.
#include "storage/records/reader.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::schema {
class builder;
}

namespace weir::credentials {

struct operator_credential {
  std::string kind, name;
  owner_id owner;
  std::string maker;
  unix_ms expires;
  std::string command;
  bool ends = false;

  /// Such as "the token ci, made by the user ann".
  std::string text() const;
  void describe(schema::builder& f);
};
using operator_credentials = std::vector<operator_credential>;

/// A user or a member that loses its rights. The default is none.
struct withdrawal {
  owner_id user{};
  std::vector<std::string> keep{}; ///< the names of credentials that outlive the user
  bool is_reversible = false;      ///< she is only disabled, which suspends all but sign-in links and join tokens
  std::string member{};            ///< an id
};

/// Those that have not expired. errc::invalid_argument if `keep` names one that would not end, or the user's own.
result<operator_credentials> list_operator_credentials(const records::reader& state, unix_ms now,
                                                       const withdrawal& of = {});
/// Ends what the user has made, and lets the kept credentials outlive her. Returns the list, which is empty for a user
/// who is no admin and has made none. The caller revokes the user's own keys.
result<operator_credentials> end_credentials_of_user(const records::reader& state, unix_ms now, const withdrawal& of,
                                                     records::transaction_builder& t);
/// The S3 keys and share links that the token has created stay.
status end_token_of_member(const records::reader& state, const std::string& member_id, records::transaction_builder& t);

/// The name under which the token of `weir cluster invite` with this key is listed and revoked.
std::string join_token_name(const std::string& key);

} // namespace weir::credentials
