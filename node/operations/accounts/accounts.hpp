#pragma once
// What the operations on users, API keys and invitations share.
#include "actors/accounts/users.hpp"
#include "actors/credentials/credentials.hpp"
#include "node/operations/accounts/login_limiter.hpp"
#include "node/operations/accounts/passwords.hpp"
#include "node/operations/accounts/remote_auth.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api {

/// HTTP thread only.
struct account_services {
  account_services(loop::uv_loop& loop, services& node)
      : passwords{std::make_shared<password_hasher>(loop)}, remote{node.options.auth_url.empty()
                                                                       ? nullptr
                                                                       : std::make_unique<remote_auth>(node)} {}

  std::shared_ptr<password_hasher> passwords;
  login_limiter logins;
  std::unique_ptr<remote_auth> remote; ///< null without --auth-url
};

/// Names one user.
struct user_request {
  std::string name;
  void describe(schema::builder& f) { f("name", name, "The user's name, or `me`."); }
};

/// Finds the user that a request names. Another user is errc::not_found unless the caller is an admin.
result<stored<accounts::user>> find_account(const caller& who, const records::reader& r, const std::string& name);

struct key_view {
  std::string id, label, level;
  bool session = false;
  unix_ms created, expires, last_use;

  static key_view of(const accounts::api_key& key, unix_ms last_use = {});
  void describe(schema::builder& f);
};

struct created_key : key_view {
  std::string token;
  owner_id user;
  void describe(schema::builder& f);
};

/// A key that is not stored yet.
struct new_key : accounts::api_key {
  std::string text;

  /// `level` is read, upload, user or admin. An `expires` of 0 is never.
  static new_key make(const owner_id& owner, std::string_view level, const std::string& label, unix_ms now,
                      unix_ms expires);
  created_key view() const { return {key_view::of(*this), text, token.owner}; }
  /// Whether an earlier attempt, whose outcome was unknown, has stored the key.
  bool is_stored(const records::reader& r) const;
};

} // namespace weir::api
