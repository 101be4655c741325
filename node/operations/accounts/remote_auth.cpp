#include "node/operations/accounts/remote_auth.hpp"

#include "adapters/http/client.hpp"
#include "messages/support/log.hpp"
#include "node/operations/accounts/accounts.hpp"

#include <algorithm>

namespace weir::api {

namespace {

error auth_server_unavailable() {
  return fail(errc::overloaded,
              "The token cannot be checked, because the auth server does not answer. Try again later.");
}

result<transaction_builder> mirror_user(const records::reader& state, const accounts::user& remote) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<accounts::user>(remote.name));
  if (!before) {
    WEIR_CHECK(accounts::add_user(state, remote, t));
  } else if (!before->value.disabled) {
    auto after = before->value;
    after.admin = remote.admin;
    after.quota = remote.quota;
    WEIR_CHECK(accounts::change_user(state, *before, after, {}, t));
  }
  return t;
}

} // namespace

void remote_auth::check(const std::string& token, const std::function<void()>& then) {
  const auto hash = token_hash(token);
  const auto known = answers_.find(hash);
  if (token.empty() || (known != answers_.end() && known->second.until > node_.clock())
      || node_.newest()->get<access_token>(hash))
    return then();
  if (known != answers_.end())
    answers_.erase(known);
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
  const auto scopes = level == "admin" || level == "user" ? ffs::scope::all
                      : level == "upload"                 ? upload_scope
                                                          : ffs::scope::read;
  const caller who{owner_id{found["owner"].text},
                   level == "admin",
                   {},
                   scopes,
                   remote_credential(hash, found["session"].boolean()),
                   unix_ms{found["expires"].i64().value_or(0)}};
  if (!found.has("account"))
    return finish(hash, who);
  const accounts::user account{
      who.owner, found["account"]["admin"].boolean(), {}, node_.clock(), found["account"]["quota"].u64().value_or(0)};
  node_.commits.commit(
      node_.self, [account](const records::reader& newest) { return mirror_user(newest, account); },
      [this, hash, who](const status& s) { finish(hash, s ? result<caller>{who} : s.error()); }, {.patient = false});
}

void remote_auth::finish(const std::string& hash, result<caller> who) {
  const auto now = node_.clock();
  if (answers_.size() >= max_cached)
    answers_.clear();
  // A refusal is remembered only for the requests that waited for it.
  const unix_ms until{who ? now.value + cache_ms : now.value};
  answers_.insert_or_assign(hash, answer{std::move(who), until});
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

result<caller> local_or_remote_caller(const services& node, const std::string& hash) {
  const auto state = node.newest();
  if (node.accounts && node.accounts->remote && !state->get<access_token>(hash))
    return node.accounts->remote->caller_of_hash(hash);
  return caller_of_hash(hash, *state, node.clock());
}

void check_token(const services& node, const std::string& token, const std::function<void()>& then) {
  node.accounts&& node.accounts->remote ? node.accounts->remote->check(token, then) : then();
}

status check_accounts_are_local(const services& node) {
  if (node.options.auth_url.empty())
    return {};
  return fail(errc::precondition, "This node's accounts are kept by an auth server. Send the request there.",
              node.options.auth_url);
}

} // namespace weir::api
