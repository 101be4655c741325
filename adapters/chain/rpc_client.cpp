#include "adapters/chain/rpc_client.hpp"

#include "adapters/chain/call_budget.hpp"
#include "adapters/http/retry_after.hpp"
#include "adapters/http/tracked_body.hpp"
#include "messages/support/log.hpp"
#include "messages/support/retry.hpp"
#include "messages/types/text.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <ctime>
#include <unordered_set>

namespace weir::lotus {

namespace {

constexpr std::uint64_t max_read = 8ull << 20;
constexpr std::uint64_t max_slow = 64ull << 20;

constexpr std::int64_t max_retry_after = 3600; ///< seconds
constexpr loop::milliseconds max_own_pause{60'000};
/// By priority.
constexpr std::array<std::chrono::seconds, call_priorities> max_queued{
    std::chrono::seconds{180}, std::chrono::seconds{25}, std::chrono::seconds{50}, std::chrono::seconds{50}};

loop::milliseconds retry_after_of(const result<http::client_response>& got) {
  auto value = got ? got->fields.get("Retry-After") : std::nullopt;
  return std::chrono::seconds{value ? http::retry_after_seconds(*value, std::time(nullptr), max_retry_after) : 0};
}

int tries_of(call_kind kind) {
  return kind == call_kind::read ? 3 : kind == call_kind::slow_read ? 2 : 1;
}

bool worth_repeating(const error& e) {
  return e.code == errc::unreachable || e.code == errc::timeout;
}

/// Statuses that say something about the way, not about the call.
error http_problem(int status) {
  auto number = std::to_string(status);
  if (status == 401 || status == 403)
    return fail(errc::chain_error, "The chain node rejected the token. Check --chain-token-file.", number);
  if (status == 429)
    return fail(errc::overloaded,
                "The chain node is rate-limiting calls. Retry later, or use an endpoint with a higher limit.", number);
  if (status >= 502 && status <= 504)
    return fail(errc::unreachable, "The chain node is unavailable. Check that it is running.", number);
  return fail(errc::protocol, "The chain node returned an HTTP error. Check that --chain is its JSON-RPC URL.", number);
}

/// Errors of the node come with 200, those of the protocol with 400 or 500.
result<json_ptr> read_response(result<http::client_response> got, std::uint64_t id) {
  if (!got) {
    if (got.error().code == errc::too_large)
      return fail(errc::protocol, "The chain node's response is too large.", got.error().value, got.error().limit);
    return got.error();
  }
  bool may_be_json = got->status == 200 || got->status == 400 || got->status == 500;
  if (!may_be_json)
    return http_problem(got->status);
  auto answer = parse_answer(got->body, id);
  if (!answer && answer.error().code == errc::protocol && got->status != 200)
    return http_problem(got->status);
  return answer;
}

} // namespace

/// One call until it is answered or given up.
struct rpc_client::pending {
  pending(rpc_call c, std::uint64_t number, answer d) : what{std::move(c)}, id{number}, done{std::move(d)} {}
  rpc_call what;
  std::uint64_t id;
  answer done;
  std::size_t priority = static_cast<std::size_t>(priority_of(what.method));
  loop::milliseconds deadline{0}; ///< for starting
  int tried = 0;
  http::call_ptr running;
  std::unique_ptr<loop::timer> pause;
};

struct rpc_client::core : std::enable_shared_from_this<core> {
  core(loop::uv_loop& l, http::client& c, rpc_options o)
      : loop{l}, client{c}, options{std::move(o)}, budget{options.calls_per_minute}, timer{l} {}

  using call_ref = std::shared_ptr<pending>;

  http::client_request request_of(const pending& p) const {
    http::client_request r;
    r.verb = "POST";
    r.url = options.url;
    r.fields = bearer_fields(options.token);
    r.fields.add("Content-Type", "application/json");
    r.max_body = p.what.kind == call_kind::slow_read ? max_slow : max_read;
    r.timeout = p.what.kind == call_kind::read   ? options.read_timeout
                : p.what.kind == call_kind::push ? options.push_timeout
                                                 : options.slow_timeout;
    r.stall_timeout = r.timeout; // the node sends nothing until it has the whole answer
    return r;
  }

  /// Each queue is ordered by deadline, so a call that is repeated keeps its place.
  void enqueue(const call_ref& p) {
    auto& queue = queues.at(p->priority);
    auto later = [](const call_ref& a, const call_ref& b) { return a->deadline < b->deadline; };
    queue.insert(std::upper_bound(queue.begin(), queue.end(), p, later), p);
    start_calls();
  }

  void enqueue_with_new_deadline(const call_ref& p) {
    p->deadline = loop.now() + max_queued.at(p->priority);
    enqueue(p);
  }

  /// Starts what the budget allows, and sets the timer for the next start or deadline.
  void start_calls() {
    auto now = loop.now();
    while (budget.ready_at(now) <= now) {
      std::array<bool, call_priorities> waiting{};
      for (std::size_t i = 0; i < call_priorities; ++i)
        waiting.at(i) = !queues.at(i).empty() && (i == 0 || running < options.max_running);
      auto next = budget.pick(waiting);
      if (!next)
        break;
      auto& queue = queues.at(static_cast<std::size_t>(*next));
      auto p = std::move(queue.front());
      queue.pop_front();
      budget.spend(now);
      send(p);
    }
    auto wake_at = loop::milliseconds::max();
    for (auto& queue : queues)
      if (!queue.empty())
        wake_at = std::min(wake_at, queue.front()->deadline);
    if (wake_at == loop::milliseconds::max())
      return timer.stop();
    if (auto ready = budget.ready_at(now); ready > now)
      wake_at = std::min(wake_at, ready);
    timer.start(std::max(wake_at - now, loop::milliseconds{1}), [this] { on_timer(); });
  }

  void on_timer() {
    for (auto& queue : queues)
      while (!queue.empty() && queue.front()->deadline <= loop.now()) {
        auto p = std::move(queue.front());
        queue.pop_front();
        finish(p, fail(errc::overloaded,
                       "The call timed out while waiting for the chain node's rate limit. Retry later, or use an "
                       "endpoint with a higher limit.",
                       p->what.method));
      }
    start_calls();
  }

  error too_many() const {
    return fail(errc::overloaded, "Too many calls are queued for the chain node. Retry later.", {},
                std::to_string(options.max_waiting));
  }

  void add(const call_ref& p) {
    call_ref displaced;
    for (auto i = call_priorities - 1; calls.size() >= options.max_waiting && !displaced; --i) {
      if (i <= p->priority)
        return p->done(too_many());
      if (auto& queue = queues.at(i); !queue.empty()) {
        displaced = std::move(queue.back());
        queue.pop_back();
      }
    }
    calls.insert(p);
    enqueue_with_new_deadline(p);
    if (displaced)
      finish(displaced, too_many());
  }

  /// The node did not act on the call, so even a push is safe to repeat.
  void rate_limited(const call_ref& p, loop::milliseconds retry_after) {
    bool was_unlimited = budget.rate() == 0;
    if (budget.ready_at(loop.now()) <= loop.now() || refusals == 0)
      ++refusals;
    const retry_policy retries{.first = options.first_pause, .max = std::max(options.first_pause, max_own_pause)};
    budget.refused(loop.now(), retry_after.count() > 0 ? retry_after : retries.delay_after(refusals));
    if (was_unlimited)
      spdlog::info("chain: the chain node is rate-limiting calls; continuing at {:.0f} per minute (see --chain-rate)",
                   budget.rate());
    --p->tried;
    if (p->deadline <= loop.now())
      return finish(p,
                    fail(errc::overloaded,
                         "The chain node is rate-limiting calls. Retry later, or use an endpoint with a higher limit.",
                         p->what.method));
    enqueue(p);
  }

  void send(const call_ref& p) {
    ++p->tried;
    ++running;
    auto request = request_of(*p);
    http::tracked_body body{to_bytes(as_bytes(request_text(p->id, p->what)))};
    request.source = body.upload();
    auto self = weak_from_this();
    p->running = client.fetch(std::move(request), [self, weak = std::weak_ptr{p}, body](auto got) {
      auto core = self.lock();
      auto still = weak.lock();
      if (!core || !still || !core->calls.contains(still))
        return;
      --core->running;
      auto retry_after = retry_after_of(got);
      auto read = read_response(std::move(got), still->id);
      if (!read && read.error().code == errc::overloaded)
        core->rate_limited(still, retry_after);
      else
        core->came(still, std::move(read), body.started());
      core->start_calls();
    });
  }

  void came(const call_ref& p, result<json_ptr> got, bool sent) {
    refusals = 0;
    if (!got && p->what.kind == call_kind::push && sent && got.error().code != errc::chain_error
        && got.error().code != errc::not_found)
      return finish(p, fail(errc::outcome_unknown,
                            "It is unknown whether the message reached the chain node: " + got.error().message));
    if (got || !worth_repeating(got.error()) || p->tried >= tries_of(p->what.kind))
      return finish(p, std::move(got));
    p->pause = std::make_unique<loop::timer>(loop);
    auto wait = options.first_pause * (p->tried == 1 ? 1 : 4);
    p->pause->start(wait, [this, p] { enqueue_with_new_deadline(p); }); // the timer goes with the core
  }

  void finish(const call_ref& p, result<json_ptr> how) {
    calls.erase(p);
    p->pause.reset();
    p->done(std::move(how));
  }

  void end() {
    ended = true;
    timer.stop();
    queues = {};
    auto leaving = std::move(calls);
    calls.clear();
    for (auto& p : leaving) {
      p->pause.reset();
      if (p->running)
        p->running->cancel();
      p->done(fail(errc::shutting_down, "The node is shutting down."));
    }
  }

  loop::uv_loop& loop;
  http::client& client;
  rpc_options options;
  call_budget budget;
  loop::timer timer;
  std::unordered_set<call_ref> calls; ///< queued, running or pausing
  std::array<std::deque<call_ref>, call_priorities> queues;
  std::size_t running = 0;
  unsigned refusals = 0; ///< rounds of them since a call was answered
  bool ended = false;
  std::uint64_t next_id = 1;
};

rpc_client::rpc_client(loop::uv_loop& owner, http::client& client, rpc_options options)
    : core_{std::make_shared<core>(owner, client, std::move(options))} {}

rpc_client::~rpc_client() {
  core_->end();
}

void rpc_client::call(rpc_call what, answer done) {
  if (core_->ended)
    return done(fail(errc::shutting_down, "The node is shutting down."));
  core_->add(std::make_shared<pending>(std::move(what), core_->next_id++, std::move(done)));
}

void rpc_client::on_new_head() {
  core_->budget.on_new_head();
}

http::headers bearer_fields(const std::string& token) {
  http::headers out;
  if (!token.empty())
    out.add("Authorization", "Bearer " + token);
  return out;
}

result<std::string> read_token_file(const std::string& path) {
  WEIR_TRY(auto text, read_secret_file(path, "token file"));
  auto token = parse_bearer_token(text);
  if (!token)
    token.error().value = path;
  return token;
}

} // namespace weir::lotus
