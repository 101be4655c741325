#include "adapters/retrieval/fetcher.hpp"

#include "adapters/deals/boost_client.hpp"
#include "adapters/http/retry_after_gate.hpp"
#include "adapters/retrieval/partial_ranges.hpp"
#include "adapters/retrieval/refusal.hpp"
#include "messages/support/download_meter.hpp"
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
  std::function<void(const error&)> give_up;
  bytes received; ///< of a range
  std::optional<loop::timer> progress_timer;
  download_counts counts; ///< at the start of the timer's period
  bool is_too_slow = false;
  unsigned busy_retries = 0;
};
using trip_ptr = std::shared_ptr<trip>;

error too_slow(const std::string& url) {
  return fail(errc::timeout, "The provider sent too little data in time. Check the node's link, and try again.", url);
}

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
    t->progress_timer.reset();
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

  /// Cancels the request at the end of the first period in which the provider has made too little progress.
  void watch_progress(const trip_ptr& t, const address& provider) {
    const auto period = options.progress_period;
    const auto read = [provider] { return download_meter::of_process().read({provider}); };
    const auto min_bytes = options.min_rate * static_cast<std::uint64_t>(period.count()) / 1000;
    const auto check = [weak = std::weak_ptr{t}, read, min_bytes] {
      const auto watched = weak.lock();
      if (!watched)
        return;
      const auto now = read();
      const auto gained = now.since(std::exchange(watched->counts, now));
      watched->is_too_slow =
          !gained.was_held && gained.own < min_bytes && (gained.total < min_bytes || gained.is_stalled());
      if (const auto call = watched->call; watched->is_too_slow)
        call->cancel();
    };
    t->counts = read();
    t->progress_timer.emplace(*loop).start(period, check, period);
  }

  void ask_range(const trip_ptr& t, const fetch_range& what, const caf::typed_response_promise<chunk>& promise) {
    if (awaits_transports(t, [this, what, promise](const trip_ptr& ready) { ask_range(ready, what, promise); }))
      return;
    const auto url = t->bases[t->next++] + "/piece/" + what.piece.text();
    if (pauses->remaining(url).count() == 0)
      ask_url(t, what, promise, url);
    else if (!waits_for_busy(t, what, promise, url) && goes_on(t, refused_range(429, url)))
      ask_range(t, what, promise);
  }

  /// Returns whether the request will be repeated after a pause.
  bool waits_for_busy(const trip_ptr& t, const fetch_range& what, const caf::typed_response_promise<chunk>& promise,
                      const std::string& url) {
    constexpr unsigned max_retries = 3;
    const auto pause =
        std::max<loop::milliseconds>(pauses->remaining(url), options.busy_pause * (1 << t->busy_retries));
    if (!what.retries_if_busy || t->busy_retries == max_retries || pause > std::chrono::minutes{1})
      return false;
    ++t->busy_retries;
    t->progress_timer.emplace(*loop).start(pause, [this, weak = std::weak_ptr{t}, what, promise, url] {
      if (const auto waiting = weak.lock())
        ask_url(waiting, what, promise, url);
    });
    return true;
  }

  void ask_url(const trip_ptr& t, const fetch_range& what, const caf::typed_response_promise<chunk>& promise,
               const std::string& url) {
    t->received = partials.take(what, loop->now());
    t->received.reserve(what.length);
    t->is_too_slow = false;
    watch_progress(t, what.from.provider);
    request_rest(t, what, promise, url);
  }

  void request_rest(const trip_ptr& t, const fetch_range& what, const caf::typed_response_promise<chunk>& promise,
                    const std::string& url) {
    const auto before = t->received.size();
    http::client_request r;
    r.url = url;
    r.range = http::byte_range{what.offset + before, what.length - before};
    r.max_body = error_text_limit;
    r.connect_timeout = options.connect_timeout;
    const auto http_status = std::make_shared<int>(0);
    const auto served_size = std::make_shared<std::uint64_t>(UINT64_MAX);
    const std::weak_ptr<trip> weak = t;
    http::call_events events;
    events.head = [http_status, served_size, url, gate = pauses](const http::client_head& head) {
      *http_status = head.status;
      *served_size = size_in_answer(head).value_or(UINT64_MAX);
      gate->note(url, head.status, head.fields);
    };
    events.data = [weak, http_status](bytes_view data) {
      if (const auto own = weak.lock(); own && *http_status == 206)
        own->received.insert(own->received.end(), data.begin(), data.end());
    };
    r.pace = [http_status, from = what.from.provider](std::size_t size) {
      return *http_status == 206 ? download_meter::of_process().add(from, size) : loop::milliseconds{0};
    };
    events.done = [this, weak, http_status, served_size, what, answer = promise, url,
                   before](const status& how) mutable {
      const auto own = weak.lock();
      if (!own || !running.contains(own))
        return; // the actor has ended, and with it `this`
      if (how && what.offset + own->received.size() >= *served_size
          && continues_with_zeros(*served_size, what.offset + what.length))
        own->received.resize(what.length);
      const bool is_complete = own->received.size() == what.length;
      if (how && is_complete) {
        running.erase(own);
        answer.deliver(chunk{std::make_shared<const bytes>(std::move(own->received))});
        return;
      }
      const auto why = own->is_too_slow ? too_slow(url) : how ? refused_range(*http_status, url) : how.error();
      const bool may_resume = is_interruption(why.code) && !is_complete;
      if (may_resume && !own->is_too_slow && own->received.size() - before >= min_resumed_bytes)
        return request_rest(own, what, answer, url);
      if (may_resume)
        partials.keep(what, std::move(own->received), loop->now());
      if ((*http_status == 429 || *http_status >= 500) && waits_for_busy(own, what, answer, url))
        return;
      if (goes_on(own, why))
        ask_range(own, what, answer);
    };
    t->call = client->stream(std::move(r), std::move(events));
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

  pointer self;
  loop::uv_loop* loop = nullptr;
  http::client* client = nullptr;
  fetcher_options options;
  std::set<trip_ptr> running;
  partial_ranges partials;
  std::shared_ptr<http::retry_after_gate> pauses = std::make_shared<http::retry_after_gate>();
};

fetcher_actor::behavior_type fetcher(fetcher_state::pointer self, loop::uv_loop* loop, http::client* client,
                                     fetcher_options options) {
  self->state.loop = loop;
  self->state.client = client;
  self->state.options = options;
  return {
      [self](const fetch_range& what) { return self->state.range(what); },
  };
}

} // namespace

fetcher_actor spawn_fetcher(loop::host& host, loop::uv_loop& loop, http::client& client, fetcher_options options) {
  return host.spawn(fetcher, &loop, &client, options);
}

} // namespace weir::retrieval
