// Finds the caller of a token, and notices when the token ends.
#include "actors/model/credentials/credentials.hpp"
#include "node/api/rpc/capabilities.hpp"
#include "node/api/rpc/http_thread.hpp"
#include "node/api/streams/watch.hpp"
#include "node/operations/accounts/remote_auth.hpp"

namespace weir::rpc {

namespace {

result<caller> identify(const services& node, const std::string& token) {
  WEIR_TRY(auto who, weir::caller_of(token, *node.newest(), node.clock()));
  node.uses->note(who.token_hash, node.clock());
  return who;
}

kj::Promise<caller> ask_auth_server(core& server, const std::string& token) {
  return on_http_thread<caller>(server, [node = server.node, token] {
    const task_promise<caller> done;
    api::check_token(*node, token,
                     [node, done, token] { done(api::local_or_remote_caller(*node, token_hash(token))); });
    return done.get_task();
  });
}

} // namespace

loop::uv_loop& http_loop(const services& node) {
  return node.watches->owner();
}

kj::Promise<void> with_session(const books_ptr& books, const std::string& token,
                               const std::function<status(const session_ptr&)>& use) {
  auto admit = [books, token, use](const caller& who) {
    books->authenticated = true;
    books->owner = who.owner;
    return answered(use(std::make_shared<session>(books, token, who)));
  };
  const auto& node = *books->node.node;
  if (!token.empty() && !node.options.auth_url.empty() && !node.newest()->get<access_token>(token_hash(token)))
    return ask_auth_server(books->node, token).then(kj::mv(admit));
  const auto who = token.empty() && books->operator_without_token ? weir::local_operator : identify(node, token);
  return who ? admit(*who) : to_exception(who.error());
}

/// An entry lasts at most a second, because `identify` records the last use of the token.
status known_tokens::check(const services& node, const std::string& token) {
  constexpr std::size_t max_entries = 1024;
  constexpr std::int64_t max_age_ms = 1000;
  const auto at = node.commits.records->head(); // before the token is read
  const auto now = node.clock();
  if (const auto known = newest_.find(token); known != newest_.end()) {
    const auto& k = known->second;
    const bool expired = k.expires.value != 0 && k.expires < now;
    if (k.at == at && !expired && now.value - k.looked.value < max_age_ms && now >= k.looked)
      return {};
  }
  const auto found = identify(node, token);
  if (!found) {
    newest_.erase(token);
    return found.error();
  }
  if (newest_.size() >= max_entries)
    newest_.clear();
  newest_.insert_or_assign(token, entry{at, now, found->expires});
  return {};
}

session::session(books_ptr books, std::string token, caller who)
    : books_{std::move(books)}, token_{std::move(token)}, who_{std::move(who)} {
  if (has_remote_credential(who_))
    remote_checks_ = follow_auth_server().eagerlyEvaluate(nullptr);
}

/// The auth server announces no revocations, so it is asked again whenever its answer is out of date.
kj::Promise<void> session::follow_auth_server() {
  auto compare = [this](const caller& now) -> status {
    if (now.owner == who_.owner && now.admin == who_.admin && now.scopes == who_.scopes)
      return {};
    return fail(errc::unauthenticated, "The rights of this token have changed. Authenticate again.");
  };
  return node()
      .timer->afterDelay(api::remote_auth::cache_ms * kj::MILLISECONDS)
      .then([this] { return ask_auth_server(node(), token_); })
      .then(kj::mv(compare), [](kj::Exception&& e) -> status { return from_exception(e); })
      .then([this](const status& answer) -> kj::Promise<void> {
        remote_answer_ = answer;
        if (answer || answer.error().code != errc::unauthenticated)
          return follow_auth_server();
        const auto watches = node().on_revocation; // a copy, because a watch that ends leaves the map
        for (const auto& [watch, check] : watches)
          check();
        return kj::READY_NOW;
      });
}

status session::valid() {
  if (!has_remote_credential(who_))
    return token_.empty() ? status{} : node().tokens.check(world(), token_);
  return remote_answer_ ? check_credential(who_, *world().newest(), world().clock()) : remote_answer_;
}

/// A delay begins at the last turn of the loop, so it may end before the token does.
kj::Promise<void> session::expiry() const {
  const auto left = who_.expires.value - world().clock().value;
  if (left < 0)
    return kj::READY_NOW;
  return node().timer->afterDelay((left + 1) * kj::MILLISECONDS).then([this] { return expiry(); });
}

} // namespace weir::rpc
