#include "node/operations/accounts/remote_auth.hpp"

#include "actors/accounts/credentials/api_keys.hpp"
#include "actors/accounts/users/requests.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "adapters/http/client.hpp"
#include "messages/support/log.hpp"
#include "node/operations/core/context.hpp"

#include <algorithm>

namespace weir::api {

namespace {

error auth_server_unavailable() {
  return fail(errc::overloaded,
              "The token cannot be checked, because the auth server does not answer. Try again later.");
}

/// An auth server of an earlier release sends none.
accounts::limits_change limits_in(const json::value& account) {
  if (!account.has("maxCopies"))
    return {};
  const auto names = [](const json::value& list) {
    std::vector<std::string> texts;
    std::ranges::transform(list.items, std::back_inserter(texts), &json::value::text);
    return texts;
  };
  return {static_cast<std::uint32_t>(account["maxCopies"].u64().value_or(0)), account["maxLock"].u64().value_or(0),
          names(account["lockModes"]), names(account["storageKinds"])};
}

} // namespace

void remote_auth::check(const std::string& token, const std::function<void()>& then) {
  const auto hash = token_hash(token);
  const auto known = answers_.find(hash);
  if (token.empty() || (known != answers_.end() && known->second.until > node_.clock())
      || node_.newest()->get<access_token>(hash))
    return then();
  if (known != answers_.end())
    known->second.who = auth_server_unavailable();
  if (const auto asked = waiting_.find(hash); asked != waiting_.end())
    return asked->second.size() < max_waiting_per_token ? asked->second.push_back(then) : then();
  if (waiting_.size() >= max_checking)
    return then();
  waiting_[hash].push_back(then);
  if (token.size() > 200 || !std::ranges::all_of(token, [](char c) { return c > ' ' && c < '\x7f'; }))
    return finish(hash, fail(errc::unauthenticated, "This token is unknown or was revoked."));
  http::client_request request{.url = node_.options.auth_url + "/api/v1/auth/check",
                               .fields = {{"Authorization", "Bearer " + token}},
                               .max_body = 64 << 10,
                               .timeout = std::chrono::seconds{5}};
  node_.http_client->fetch(std::move(request), [this, hash](const result<http::client_response>& response) {
    on_response(hash, response ? response->status : 0, response ? response->body : to_string(response.error()));
  });
}

void remote_auth::on_response(const std::string& hash, int status_code, const std::string& body) {
  const auto found = json::parse(body).value_or({});
  if (status_code == 401 || status_code == 403)
    return finish(hash, fail(errc::unauthenticated, found["detail"].string().substr(0, 200)));
  if (status_code != 200 || found["owner"].text.empty() || found["level"].text.empty()) {
    spdlog::warn("The auth server gave no answer: {}", status_code == 0 ? body : "HTTP " + std::to_string(status_code));
    return finish(hash, auth_server_unavailable());
  }
  const auto& level = found["level"].text;
  const caller who{owner_id{found["owner"].text},
                   level == "admin",
                   {},
                   credentials::scopes_of_level(level),
                   remote_credential(hash, found["session"].boolean()),
                   unix_ms{found["expires"].i64().value_or(0)}};
  if (!found.has("account"))
    return finish(hash, who);
  const auto& account = found["account"];
  context{local_operator, &node_, node_.self}
      .ask(accounts::mirror_user{who.owner, account["admin"].boolean(), account["quota"].u64().value_or(0),
                                 limits_in(account)})
      .then(
          [this, hash, who](const result<nothing>& done) { finish(hash, done ? result<caller>{who} : done.error()); });
}

void remote_auth::finish(const std::string& hash, result<caller> who) {
  const auto now = node_.clock();
  if (answers_.size() >= max_cached)
    answers_.clear();
  // A refusal is remembered only for the requests that waited for it.
  const unix_ms until{who ? now.value + cache_ms : now.value};
  const auto earlier = answers_.find(hash);
  const auto expires = who ? who->expires : earlier != answers_.end() ? earlier->second.expires : unix_ms{};
  answers_.insert_or_assign(hash, answer{std::move(who), until, expires});
  const auto waiters = waiting_.extract(hash);
  for (const auto& then : waiters.mapped())
    then();
}

result<caller> remote_auth::caller_of_hash(const std::string& hash) const {
  const auto known = answers_.find(hash);
  if (known == answers_.end())
    return auth_server_unavailable();
  WEIR_TRY(auto who, result<caller>{known->second.who});
  if (who.expires.value != 0 && who.expires < node_.clock())
    return fail(errc::unauthenticated, "This token has expired. Create a new one.");
  WEIR_CHECK(accounts::check_enabled(*node_.newest(), who.owner));
  return who;
}

bool remote_auth::is_expired(const std::string& hash) const {
  const auto known = answers_.find(hash);
  return known != answers_.end() && known->second.expires.value != 0 && known->second.expires < node_.clock();
}

result<caller> local_or_remote_caller(const services& node, const std::string& hash) {
  const auto state = node.newest();
  if (node.accounts && node.accounts->remote && !state->get<access_token>(hash))
    return node.accounts->remote->caller_of_hash(hash);
  return caller_of_hash(hash, *state, node.clock());
}

void check_token(const services& node, const std::string& token, const std::function<void()>& then) {
  node.accounts&& node.accounts->remote ? node.accounts->remote->check(token, then) : then();
}

bool has_token_expired(const services& node, const std::string& token) {
  const auto hash = token_hash(token);
  return is_token_expired(hash, *node.newest(), node.clock())
         || (node.accounts && node.accounts->remote && node.accounts->remote->is_expired(hash));
}

} // namespace weir::api
