#pragma once
// What the watches of a remote client have in common, whatever is watched: a
// window of things that the client has not answered, batches of the hub that
// are asked for one by one, an end that is told, a token that may be revoked.
#include "messages/support/log.hpp"
#include "node/api/rpc/core.hpp"

#include <caf/send.hpp>
#include <deque>

namespace weir::rpc {

/// The window is 1 to 256; errc::overloaded when the connection has too many watches.
inline status check_window(const session& s, std::uint32_t window) {
  if (window == 0 || window > max_window)
    return fail(errc::invalid_argument, "`window` must be between 1 and 256.", std::to_string(window), "1 to 256");
  if (s.books()->watches >= max_watches)
    return fail(errc::overloaded, "This connection has too many watches.", std::to_string(s.books()->watches),
                std::to_string(max_watches));
  return {};
}

/// What goes out for one watch. Shared by its actor, a `Listener` of the hub, and its subscription.
template <class Listener, class Client, class Item>
class outlet_of : private kj::TaskSet::ErrorHandler {
public:
  void hosted_by(Listener who) { self_ = std::move(who); }
  const Listener& self() const { return self_; }

  /// Says why; later calls do nothing.
  void end(const error& why) {
    if (std::exchange(ended_, true))
      return;
    waiting_.clear();
    auto call = client_.endedRequest(capnp::MessageSize{64, 0});
    fill(call.initProblem(), problem{why.code, to_string(why)});
    tasks_.add(call.send().ignoreResult());
  }
  void cancel() {
    ended_ = true;
    waiting_.clear();
    caf::anon_send_exit(self_, caf::exit_reason::user_shutdown);
  }

protected:
  /// `look_again` is called when a token was revoked, and when ours has expired.
  outlet_of(session_ptr s, Client client, std::function<void()> look_again)
      : session_{std::move(s)}, client_{kj::mv(client)}, tasks_{*this}, counted_{counter(session_->books(),
                                                                                         &connection_books::watches)} {
    if (session_->who().expires.value != 0)
      tasks_.add(session_->expiry().then([look_again] { look_again(); }));
    session_->node().on_revocation[this] = std::move(look_again);
  }
  ~outlet_of() noexcept(false) { session_->node().on_revocation.erase(this); }

  /// All of the last batch has left: the hub may send another, unless that was its last word.
  void ask_for_more() {
    if (!std::exchange(owes_credit_, false))
      return;
    if (last_word_.code != errc::none)
      return end(last_word_);
    caf::anon_send(session_->world().hub, atom::ack_v, self_);
  }

  session_ptr session_;
  Client client_;
  std::deque<Item> waiting_; ///< of the last batch
  error last_word_{errc::none, {}, {}, {}};
  std::uint32_t unanswered_ = 0;
  bool owes_credit_ = false, ended_ = false;

private:
  void taskFailed(kj::Exception&& e) override {
    if (e.getType() != kj::Exception::Type::DISCONNECTED)
      return end(watcher_failed(e));
    spdlog::debug("A Cap'n Proto watcher disconnected: {}", e.getDescription().cStr());
    cancel();
  }

  Listener self_;

protected:
  kj::TaskSet tasks_;

private:
  counted counted_;
};

/// Ends the watch when the client drops it.
template <class Outlet>
class subscription final : public wire::Subscription::Server {
public:
  explicit subscription(std::shared_ptr<Outlet> out) : out_{std::move(out)} {}
  ~subscription() { out_->cancel(); }

protected:
  kj::Promise<void> cancel(CancelContext) override {
    out_->cancel();
    return kj::READY_NOW;
  }

private:
  std::shared_ptr<Outlet> out_;
};

} // namespace weir::rpc
