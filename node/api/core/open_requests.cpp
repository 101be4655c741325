#include "node/api/core/open_requests.hpp"

#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/sign_ins.hpp"
#include "node/api/core/http_call.hpp"
#include "node/operations/accounts/remote_auth.hpp"

namespace weir::api {

void open_requests::add(const http::exchange_ptr& x) {
  if (entries_.size() >= drop_at_size_)
    drop_finished();
  entries_.insert_or_assign(&x->request(), entry{x, {}});
}

void open_requests::set_caller(const http::request& r, const caller& who) {
  if (const auto found = entries_.find(&r); found != entries_.end())
    schedule_check(found->second.who = who);
}

void open_requests::drop_finished() {
  std::erase_if(entries_, [](const auto& item) {
    const auto x = item.second.x.lock();
    return !x || !x->open();
  });
  drop_at_size_ = 2 * entries_.size() + 64;
}

/// The auth server announces no revocations, so it is asked again whenever its answer is out of date.
void open_requests::schedule_check(const caller& who) {
  const auto now = node_.clock();
  const auto due = has_remote_credential(who) ? unix_ms{now.value + remote_auth::cache_ms} : who.expires;
  if (due.value == 0 || (next_check_.value != 0 && next_check_ <= due))
    return;
  next_check_ = due;
  timer_.start(loop::milliseconds{std::max<std::int64_t>(due.value - now.value, 0) + 1}, [this] {
    next_check_ = {};
    end_invalid();
  });
}

void open_requests::ask_auth_server(const http::exchange_ptr& x) {
  const auto secret = token_of(x->request(), node_.rules);
  const auto token = credentials::token_behind(*node_.newest(), secret, node_.clock());
  if (!token) // the next check of the open requests reads it again
    return;
  check_token(node_, *token, [node = &node_, x, hash = token_hash(*token)] {
    if (const auto who = local_or_remote_caller(*node, hash); !who && who.error().code == errc::unauthenticated)
      x->abort();
  });
}

void open_requests::end_invalid() {
  drop_finished();
  const auto state = node_.newest();
  const auto now = node_.clock();
  for (const auto& [request, open] : decltype(entries_){entries_}) { // a copy, because ending a request runs handlers
    const auto x = open.x.lock();
    if (!x)
      continue;
    const auto valid = check_credential(open.who, *state, now);
    const bool has_token = !open.who.token_hash.empty();
    if ((!valid && valid.error().code == errc::unauthenticated)
        || (has_token && credentials::is_signed_out(*state, token_of(x->request(), node_.rules), now))) {
      x->abort();
      continue;
    }
    schedule_check(open.who);
    if (has_remote_credential(open.who))
      ask_auth_server(x);
  }
  // An upload that is open between two requests holds quota and one of its owner's places.
  node_.uploads.forget_if([&](const std::string& upload, const caller& opener) {
    const auto valid = check_credential(opener, *state, now);
    const bool ended = !valid && valid.error().code == errc::unauthenticated;
    if (ended)
      caf::anon_send(node_.actors.content, atom::abort_v, upload_id{upload});
    else if (!has_remote_credential(opener))
      schedule_check(opener);
    return ended;
  });
}

} // namespace weir::api
