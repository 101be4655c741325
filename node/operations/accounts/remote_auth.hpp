#pragma once
// Checks tokens at the server that --auth-url names, and remembers its answers briefly. HTTP thread only.
#include "node/operations/core/services.hpp"

namespace weir::api {

class remote_auth {
public:
  static constexpr std::int64_t cache_ms = 5000;
  static constexpr std::size_t max_cached = 10'000, max_checking = 256, max_waiting_per_token = 1024;

  explicit remote_auth(services& node) : node_{node} {}

  /// Calls `then` when `caller_of_hash` has an answer for the token. That is at once if it is cached, or the node's
  /// own.
  void check(const std::string& token, const std::function<void()>& then);
  /// errc::unauthenticated, or errc::overloaded if the server gave no answer.
  result<caller> caller_of_hash(const std::string& hash) const;
  /// Whether the server has accepted the token earlier, with an expiry that has passed.
  bool is_expired(const std::string& hash) const;

private:
  struct answer {
    result<caller> who;
    unix_ms until;
    unix_ms expires; ///< the token's expiry when it was last accepted
  };
  void on_response(const std::string& hash, int status_code, const std::string& body);
  void finish(const std::string& hash, result<caller> who);

  services& node_;
  std::map<std::string, answer> answers_;
  std::map<std::string, std::vector<std::function<void()>>> waiting_;
};

/// HTTP thread only.
struct account_services {
  std::unique_ptr<remote_auth> remote; ///< null without --auth-url
};

/// The caller of a token of this node, or of the auth server once `check_token` has run.
result<caller> local_or_remote_caller(const services& node, const std::string& hash);
/// Calls `then` at once on a node without --auth-url.
void check_token(const services& node, const std::string& token, const std::function<void()>& then);
/// Tells why a token was refused with errc::unauthenticated: true if it has expired, and false if it is unknown, was
/// revoked or belongs to a disabled user. HTTP thread only.
bool has_token_expired(const services& node, const std::string& token);

} // namespace weir::api
