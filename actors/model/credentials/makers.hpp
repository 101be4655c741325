#pragma once
// Who has made a credential: a user, a token, or a member of a cluster for its own token.
#include "actors/support/service/access.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::credentials {

struct maker {
  std::string name; ///< "user:NAME" or "token:NAME"
  /// The users whose removal ends the credential if it has the operator's rights. They are copied from the credential
  /// that makes it, so the revoking or expiry of that one changes nothing.
  std::vector<std::string> users;

  /// The last user among the makers, for a record that can outlive the token and has no list of users.
  std::string user_or_name() const { return users.empty() ? name : "user:" + users.back(); }

  template <class Record>
  void mark(Record& made) const {
    made.maker = name;
    if constexpr (requires { made.maker_users; })
      made.maker_users = users;
  }
};

/// The maker of what the caller creates.
result<maker> maker_of(const caller& who, const records::reader& state);
/// A token of the operator's own account reaches all of that account's data, even if it is no admin token.
bool has_operator_rights(const access_token& token);
/// errc::unauthenticated while the user with this name is disabled. Her deletion ends or keeps what she has made.
status check_maker_enabled(const records::reader& state, const std::string& user);
/// The same for all makers of a token with the operator's rights.
status check_makers_enabled(const records::reader& state, const access_token& token);
/// The maker of a node's own token. The id is empty for a node that is alone.
std::string member_maker(const std::string& member_id);

/// Writes the records of these users, so that a concurrent removal sees the credential that `t` creates. `t` writes the
/// record of `changed` itself.
status touch_makers(const records::reader& state, const std::vector<std::string>& users, const owner_id& changed,
                    records::transaction_builder& t);

} // namespace weir::credentials
