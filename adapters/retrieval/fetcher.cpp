#include "adapters/retrieval/fetcher.hpp"

#include "adapters/deals/boost_client.hpp"
#include "adapters/retrieval/download.hpp"
#include "adapters/retrieval/refusal.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <algorithm>
#include <set>

namespace weir::retrieval {

namespace {

/// One request on its way along the provider's base URLs.
struct trip {
  std::vector<std::string> bases;
  std::size_t next = 0;
  std::optional<libp2p::peer_info> peer; ///< that has not been asked for its transports yet
  http::call_ptr call;
  std::shared_ptr<download> whole;
  std::function<void(const error&)> give_up;
};
using trip_ptr = std::shared_ptr<trip>;

struct fetcher_state {
  static constexpr const char* name = "fetcher";
  using pointer = fetcher_actor::stateful_pointer<fetcher_state>;

  explicit fetcher_state(pointer owner) : self{owner} {}
  ~fetcher_state() {
    auto leaving = std::move(running);
    running.clear();
    for (auto& t : leaving) {
      if (t->call)
        t->call->cancel();
      if (t->whole)
        t->whole->cancel();
      t->give_up(fail(errc::shutting_down, "The node is stopping."));
    }
  }

  /// Another address may do better than one that could not be reached.
  static bool elsewhere(errc code) {
    return code == errc::unreachable || code == errc::timeout || code == errc::protocol || code == errc::not_found
           || code == errc::too_large;
  }

  result<trip_ptr> set_out(const provider_endpoint& at) {
    if (running.size() >= options.max_waiting)
      return fail(errc::overloaded, "Too many retrievals are in progress. Retry later.", {},
                  std::to_string(options.max_waiting));
    auto t = std::make_shared<trip>();
    auto bases = filecoin::base_urls(at.multiaddrs);
    if (options.boost)
      t->peer = deals::boost_peer(at.multiaddrs);
    if (!bases && !t->peer)
      return bases.error();
    t->bases = bases.value_or({});
    running.insert(t);
    return t;
  }

  /// True: the trip goes on at its next address.
  bool goes_on(const trip_ptr& t, const error& why) {
    if (elsewhere(why.code) && (t->next < t->bases.size() || t->peer))
      return true;
    running.erase(t);
    t->give_up(why);
    return false;
  }

  /// If the trip has no base URL left, asks its peer for more, arranges for `retry` and returns true.
  bool awaits_transports(const trip_ptr& t, const std::function<void(const trip_ptr&)>& retry) {
    if (t->next < t->bases.size() || !t->peer)
      return false;
    options.boost->retrieval_urls(*t->peer, options.connect_timeout,
                                  [this, weak = std::weak_ptr{t}, retry](const result<std::vector<std::string>>& urls) {
                                    auto waiting = weak.lock();
                                    if (!waiting || !running.contains(waiting))
                                      return;
                                    if (urls)
                                      waiting->bases.insert(waiting->bases.end(), urls->begin(), urls->end());
                                    if (urls || goes_on(waiting, urls.error()))
                                      retry(waiting);
                                  });
    t->peer.reset();
    return true;
  }

  void ask_range(const trip_ptr& t, const fetch_range& what, caf::typed_response_promise<chunk> promise) {
    if (awaits_transports(t, [this, what, promise](const trip_ptr& ready) { ask_range(ready, what, promise); }))
      return;
    http::client_request r;
    r.url = t->bases[t->next++] + "/piece/" + what.piece.text();
    r.range = http::byte_range{what.offset, what.length};
    r.max_body = error_text_limit;
    r.connect_timeout = options.connect_timeout;
    r.timeout = options.range_timeout * std::clamp(what.length >> 20U, 1U, 3U);
    auto url = r.url;
    if (pauses->remaining(url).count() > 0) {
      if (goes_on(t, refused_range(429, url)))
        ask_range(t, what, promise);
      return;
    }
    std::weak_ptr<trip> weak = t;
    t->call = client->fetch(std::move(r), [this, weak, what, promise, url](result<http::client_response> got) mutable {
      auto t = weak.lock();
      if (!t || !running.contains(t))
        return; // the actor has ended, and with it `this`
      if (got)
        pauses->note(url, got->status, got->fields);
      if (got && got->status == 206 && got->body.size() == what.length) {
        running.erase(t);
        promise.deliver(chunk{std::make_shared<const bytes>(to_bytes(as_bytes(got->body)))});
      } else if (goes_on(t, got ? refused_range(got->status, url) : got.error())) {
        ask_range(t, what, promise);
      }
    });
  }

  caf::typed_response_promise<chunk> range(const fetch_range& what) {
    auto promise = self->make_response_promise<chunk>();
    if (what.length == 0 || what.length > options.max_range) {
      promise.deliver(to_caf(fail(errc::too_large, "A range must be 1 byte to 12 MiB long.",
                                  std::to_string(what.length), std::to_string(options.max_range))));
      return promise;
    }
    auto t = set_out(what.from);
    if (!t) {
      promise.deliver(to_caf(t.error()));
      return promise;
    }
    (*t)->give_up = [promise](const error& why) mutable { promise.deliver(to_caf(why)); };
    ask_range(*t, what, promise);
    return promise;
  }

  void ask_piece(const trip_ptr& t, const fetch_piece& what, caf::typed_response_promise<nothing> promise) {
    if (awaits_transports(t, [this, what, promise](const trip_ptr& ready) { ask_piece(ready, what, promise); }))
      return;
    download_request r;
    r.url = t->bases[t->next++] + "/piece/" + what.piece.text();
    r.size = what.size;
    r.into = what.into;
    r.parallel = options.parallel;
    r.busy_pause = options.busy_pause;
    r.pauses = pauses;
    std::weak_ptr<trip> weak = t;
    // `done` may come before `start` is back: it is looked at on the loop's next round.
    auto started = download::start(*loop, *client, std::move(r), [this, weak, what, promise](status s) mutable {
      loop->wake([this, weak, what, promise, s]() mutable {
        auto t = weak.lock();
        if (!t || !running.contains(t))
          return;
        if (s) {
          running.erase(t);
          promise.deliver(nothing{});
        } else if (goes_on(t, s.error())) {
          ask_piece(t, what, promise);
        }
      });
    });
    t->whole = std::move(started);
  }

  caf::typed_response_promise<nothing> piece(const fetch_piece& what) {
    auto promise = self->make_response_promise<nothing>();
    auto t = set_out(what.from);
    if (!t) {
      promise.deliver(to_caf(t.error()));
      return promise;
    }
    (*t)->give_up = [promise](const error& why) mutable { promise.deliver(to_caf(why)); };
    ask_piece(*t, what, promise);
    return promise;
  }

  pointer self;
  loop::uv_loop* loop = nullptr;
  http::client* client = nullptr;
  fetcher_options options;
  std::set<trip_ptr> running;
  std::shared_ptr<http::retry_after_gate> pauses = std::make_shared<http::retry_after_gate>();
};

fetcher_actor::behavior_type fetcher(fetcher_state::pointer self, loop::uv_loop* loop, http::client* client,
                                     fetcher_options options) {
  self->state.loop = loop;
  self->state.client = client;
  self->state.options = options;
  return {
      [self](const fetch_range& what) { return self->state.range(what); },
      [self](const fetch_piece& what) { return self->state.piece(what); },
  };
}

} // namespace

fetcher_actor spawn_fetcher(loop::host& host, loop::uv_loop& loop, http::client& client, fetcher_options options) {
  return host.spawn(fetcher, &loop, &client, options);
}

} // namespace weir::retrieval
