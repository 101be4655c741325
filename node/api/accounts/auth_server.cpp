#include "node/api/accounts/auth_server.hpp"

#include "node/operations/accounts/remote_auth.hpp"

namespace weir::api {

bool is_account_operation(const operation& op) {
  const auto group = op.name.substr(0, op.name.find('.'));
  return group == "users" || group == "invitations" || group == "tokens" || group == "session" || group == "monitoring"
         || group == "events" || group == "node";
}

http::handler with_token_check(services& node, http::handler next) {
  if (node.options.auth_url.empty())
    return next;
  return [&node, next = std::make_shared<http::handler>(std::move(next))](const http::exchange_ptr& x) {
    check_token(node, token_of(x->request(), node.rules), [next, x] { (*next)(x); });
  };
}

} // namespace weir::api
