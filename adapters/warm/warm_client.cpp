#include "adapters/warm/warm_client.hpp"

#include "adapters/warm/contract_reader.hpp"
#include "adapters/warm/request_lane.hpp"

#include <map>

namespace weir::warm {

namespace {

constexpr lane_limits contract_lane{.threads = 8, .threads_per_key = 8, .waiting = 4096};
constexpr lane_limits provider_lane{.threads = 16, .threads_per_key = 4, .waiting = 4096};
constexpr lane_limits upload_lane{.threads = 16, .threads_per_key = 4, .waiting = 1024};

error client_stopped() {
  return fail(errc::shutting_down, "The node is shutting down.");
}

template <class T>
result<response_message> packed(result<T> outcome) {
  if (!outcome)
    return std::move(outcome).error();
  return response_message{std::any{*std::move(outcome)}};
}

/// Lets other threads make a call on the loop and wait for its answer. Tasks on the loop share it, because they can
/// outlive the client.
class rpc_bridge : public std::enable_shared_from_this<rpc_bridge> {
public:
  rpc_bridge(loop::uv_loop& owner, lotus::rpc_function send) : loop_{owner}, send_{std::move(send)} {}

  result<lotus::json_ptr> call(lotus::rpc_call what) {
    const auto answer = std::make_shared<std::optional<result<lotus::json_ptr>>>();
    const auto deliver = [self = shared_from_this(), answer](result<lotus::json_ptr> got) {
      const std::lock_guard lock{self->mutex_};
      *answer = std::move(got);
      self->answered_.notify_all();
    };
    const bool is_posted = loop_.wake([self = shared_from_this(), what = std::move(what), deliver] {
      if (!self->closed_) // only the loop writes it
        self->send_(what, deliver);
    });
    std::unique_lock lock{mutex_};
    answered_.wait(lock, [&] { return !is_posted || closed_ || answer->has_value(); });
    return answer->value_or(client_stopped());
  }

  /// On the loop. Ends the waiting calls and all later ones.
  void close() {
    const std::lock_guard lock{mutex_};
    closed_ = true;
    answered_.notify_all();
  }

private:
  loop::uv_loop& loop_;
  lotus::rpc_function send_;
  std::mutex mutex_;
  std::condition_variable answered_;
  bool closed_ = false;
};

class threaded_client : public lotus::warm_extension {
public:
  threaded_client(loop::uv_loop& owner, lotus::rpc_function send, const provider_options& options)
      : loop_{owner}, bridge_{std::make_shared<rpc_bridge>(owner, std::move(send))}, reader_{std::bind_front(
                                                                                         &rpc_bridge::call, bridge_)},
        reads_{contract_lane, options}, requests_{provider_lane, options}, uploads_{upload_lane, options} {}

  ~threaded_client() override {
    bridge_->close();
    for (const auto& [id, done] : std::exchange(*open_, {}))
      done(client_stopped());
  }

  void handle(request_message request, answer done) override {
    std::visit([&](auto& body) { route(std::move(body), std::move(done)); }, request.body);
  }

  void on_head(const tipset& head) override { reader_.states().on_head(head); }
  void on_wrong_network() override { reader_.states().reset(); }

private:
  using work = std::function<result<response_message>(provider_client&)>;

  template <class Request>
  void route(Request request, answer done) {
    if constexpr (requires { request.url; }) {
      start(std::is_same_v<Request, upload_piece> ? uploads_ : requests_, request.url, std::move(done),
            [this, request](provider_client& client) { return packed(send(client, request)); });
    } else {
      static_assert(std::is_same_v<decltype(reader_.read(request)), result<typename Request::response>>);
      start(reads_, {}, std::move(done), [this, request](provider_client&) { return packed(reader_.read(request)); });
    }
  }

  template <class Request>
  result<typename Request::response> send(provider_client& client, const Request& request) {
    if constexpr (std::is_same_v<Request, add_pieces> || std::is_same_v<Request, pull_piece>) {
      const auto known = reader_.read(get_contracts{.needs = contract_parts::none});
      if (!known) // the provider has no part in an error of the chain
        return fail(errc::cancelled, known.error().message);
      return client.send(request, known->service);
    } else {
      return client.send(request);
    }
  }

  void start(request_lane& lane, const std::string& key, answer done, work run) {
    const auto id = next_id_++;
    const bool is_queued = lane.add(key, [this, id, run = std::move(run)](provider_client& client) {
      loop_.wake([open = open_, id, outcome = run(client)]() mutable {
        if (auto entry = open->extract(id))
          entry.mapped()(std::move(outcome));
      });
    });
    if (is_queued)
      open_->emplace(id, std::move(done));
    else
      done(fail(errc::overloaded, "Too many warm storage requests are waiting. Retry later."));
  }

  loop::uv_loop& loop_;
  std::shared_ptr<rpc_bridge> bridge_;
  contract_reader reader_;
  /// The answers stay on the loop, where their actor lives.
  std::shared_ptr<std::map<std::uint64_t, answer>> open_ = std::make_shared<std::map<std::uint64_t, answer>>();
  std::uint64_t next_id_ = 0;
  request_lane reads_, requests_, uploads_; ///< last, so that their threads end before the members that they use
};

} // namespace

std::function<std::shared_ptr<lotus::warm_extension>(lotus::rpc_function)> client_starter(loop::uv_loop& loop,
                                                                                          provider_options options) {
  return [&loop, options = std::move(options)](lotus::rpc_function send) {
    return std::make_shared<threaded_client>(loop, std::move(send), options);
  };
}

} // namespace weir::warm
