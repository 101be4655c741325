#include "node/api/accounts/auth_server.hpp"

#include "actors/model/credentials/sign_ins.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/operations/accounts/remote_auth.hpp"

namespace weir::api {

bool is_account_operation(const operation& op) {
  const auto group = op.name.substr(0, op.name.find('.'));
  return group == "users" || group == "invitations" || group == "tokens" || group == "session" || group == "monitoring"
         || group == "events" || group == "node";
}

http::handler with_token_check(services& node, http::handler next) {
  return [&node, next = std::make_shared<http::handler>(std::move(next))](const http::exchange_ptr& x) {
    const auto token = token_of(x->request(), node.rules);
    if (token.empty())
      return (*next)(x);
    requests_of(node).add(x);
    const auto behind = credentials::token_behind(*node.newest(), token, node.clock());
    if (!behind) // the admission reads it again, and answers with the error
      return (*next)(x);
    check_token(node, *behind, [next, x] { (*next)(x); });
  };
}

} // namespace weir::api
