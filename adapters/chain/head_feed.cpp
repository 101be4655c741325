#include "adapters/chain/head_feed.hpp"

#include "adapters/chain/head_reports.hpp"
#include "adapters/chain/identity.hpp"
#include "adapters/chain/lotus_calls.hpp"
#include "adapters/http/websocket.hpp"
#include "messages/support/log.hpp"
#include "messages/support/retry.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>
#include <utility>

namespace weir::lotus {

namespace {

constexpr std::uint64_t subscribe_id = 1;
constexpr int polls_per_attempt = 40; ///< then the WebSocket is tried again

/// Without F3, ChainGetFinalizedTipSet is this far behind the head.
constexpr epoch_delta slow_finality = 900;

const rpc_call subscribe_call{"ChainNotify", "[]", call_kind::read};
const rpc_call finalized_tag_call{"eth_getBlockByNumber", R"(["finalized",false])", call_kind::read};

/// no_epoch if the node has no Ethereum API, or gives any other answer than a block.
epoch block_height_in(const result<json_ptr>& answer) {
  const auto number = answer ? ethereum::parse_quantity((**answer)["number"].text) : result<uint256>{answer.error()};
  const auto height = number ? number->u64() : std::nullopt;
  return height && std::in_range<std::int64_t>(*height) ? epoch{static_cast<std::int64_t>(*height)} : no_epoch;
}

result<tipset> tipset_in(const result<json_ptr>& answer) {
  return answer ? decoding([&] { return read_tipset(**answer); }) : result<tipset>{answer.error()};
}

} // namespace

struct head_feed::core : std::enable_shared_from_this<core> {
  core(loop::uv_loop& l, http::client& c, rpc_client& r, feed_options o, feed_events e)
      : client{c}, rpc{r}, options{std::move(o)}, timer{l}, lag_timer{l}, who{std::move(options.landmark)} {
    reports.heads = std::move(e.heads);
    reports.health = std::move(e.health);
  }

  /// Events of a socket that is no longer ours are ignored: each has a number.
  template <class F>
  auto mine(F what) {
    return [weak = weak_from_this(), number = attempt, what](auto&&... xs) {
      if (auto self = weak.lock(); self && self->attempt == number && !self->ended)
        what(*self, std::forward<decltype(xs)>(xs)...);
    };
  }

  void start() {
    if (options.wall_clock && options.longest_lag > 0) {
      loop::milliseconds often{epoch_seconds * 1000};
      lag_timer.start(
          often, [this] { reports.check_lag(options.wall_clock(), options.longest_lag); }, often);
    }
    connect();
  }

  void connect() {
    ++attempt;
    channel.reset();
    if (options.websocket_url.empty())
      return poll(0);
    http::client_request request{.url = options.websocket_url, .fields = bearer_fields(options.token)};
    http::websocket_events events;
    events.message = mine([](core& c, bool, std::string text) { c.heard(text); });
    events.closed = mine([](core& c, std::uint16_t code, const std::string&) {
      c.broke(fail(errc::unreachable, "The chain node closed the WebSocket connection.", std::to_string(code)));
    });
    http::websocket::connect(client, std::move(request), {}, std::move(events),
                             mine([](core& c, result<http::websocket_ptr> opened) { c.opened(std::move(opened)); }));
  }

  void opened(result<http::websocket_ptr> got) {
    if (!got)
      return poll(0); // it may offer no WebSocket, or what is before it lets none pass
    socket = *std::move(got);
    socket->send_text(request_text(subscribe_id, subscribe_call));
    timer.start(options.patience,
                [this] { broke(fail(errc::timeout, "Timed out waiting for the chain node to report its head.")); });
  }

  void heard(const std::string& text) {
    auto message = parse_incoming(text);
    if (!message)
      return broke(message.error());
    if (message->what == incoming::kind::answer && message->id == subscribe_id)
      return subscribed(*message);
    if (!channel || message->id != *channel)
      return;
    if (message->what == incoming::kind::closed)
      return broke(fail(errc::unreachable, "The chain node closed the ChainNotify subscription."));
    if (message->what != incoming::kind::value)
      return;
    auto changes = decoding([&] { return read_head_changes(*message->body); });
    if (!changes)
      return broke(changes.error());
    timer.stop();
    failures = 0;
    gather(*std::move(changes));
  }

  void subscribed(const incoming& answer) {
    auto number =
        answer.problem ? result<std::uint64_t>{*answer.problem} : decoding([&] { return read_uint(*answer.body); });
    if (number) {
      channel = *number;
      return;
    }
    leave_socket();
    ++attempt;
    poll(0); // the node has no ChainNotify
  }

  void gather(std::vector<head_change> changes) {
    rpc.on_new_head();
    if (reports.gather(std::move(changes)))
      go_on();
  }

  /// What was gathered is told when it is known whose chain it is, and what of it is final.
  void go_on() {
    if (!reports.has_news())
      reports.deliver(std::nullopt); // the connection broke meanwhile
    else
      who.is_doubtful() ? identify() : ask_final();
  }

  void ask(rpc_call call, std::function<void(core&, result<tipset>)> then) {
    rpc.call(std::move(call), [weak = weak_from_this(), then = std::move(then)](result<json_ptr> got) {
      if (auto self = weak.lock(); self && !self->ended)
        then(*self, tipset_in(got));
    });
  }

  /// Repeats the call while the answer may be that of a backend which is behind `height`. Another may be next.
  void ask_reaching(const rpc_call& call, epoch height, std::function<void(core&, result<tipset>)> then,
                    int tries = 4) {
    ask(call, [call, height, then = std::move(then), tries](core& c, result<tipset> got) {
      const bool is_behind = got ? got->height < height : got.error().code == errc::chain_error;
      is_behind&& tries > 1 ? c.ask_reaching(call, height, then, tries - 1) : then(c, std::move(got));
    });
  }

  /// Whether the node has the chain that it had, and the genesis that it told.
  using compared = std::function<void(core&, const status&, const result<tipset>& genesis)>;
  void compare(compared then) {
    ask(genesis_call(), [then](core& c, const result<tipset>& genesis) {
      auto same = c.who.compare(genesis);
      if (!same || !c.who.has_landmark())
        return then(c, same, genesis);
      // The landmark moves on if another comparison ends first.
      const auto height = c.who.landmark_height();
      c.ask_reaching(call_of(chain::get_head{}), height,
                     [then, genesis, height, known = c.who](core& c, const result<tipset>& head) {
                       c.ask_reaching(tipset_call(height), height,
                                      [then, genesis, head, known](core& c, const result<tipset>& there) {
                                        then(c, known.compare_past(head, there), genesis);
                                      });
                     });
    });
  }

  void identify() {
    compare([number = attempt](core& c, const status& same, const result<tipset>& genesis) {
      if (c.attempt != number)
        return c.go_on();
      if (same) {
        c.who.trust(genesis);
        return c.ask_final();
      }
      if (same.error().code == errc::wrong_network || same.error().code == errc::out_of_sync)
        c.reports.lost(same.error()); // asked again with each head
      else
        c.broke(same.error());
      c.reports.deliver(std::nullopt);
    });
  }

  void ask_final() {
    ask(call_of(chain::get_finalized{}), [](core& c, const result<tipset>& final) {
      if (c.who.is_doubtful())
        return c.go_on();
      auto& o = c.options;
      c.log_finality(final);
      if (final && c.who.pass(*final) && o.keep_landmark)
        o.keep_landmark(*final);
      if (final && c.reports.head() - final->height >= slow_finality)
        return c.ask_finalized_tag(final->height);
      c.deliver_heads(final ? std::optional{final->height} : std::nullopt);
    });
  }

  /// Lotus computes the tag by FRC-0089: a reorganization reaches it with a probability below 2^-30, if at most 30 %
  /// of the power attacks. It can move back, so the landmark does not follow it.
  void ask_finalized_tag(epoch at_least) {
    rpc.call(finalized_tag_call, [weak = weak_from_this(), at_least](const result<json_ptr>& got) {
      const auto self = weak.lock();
      if (!self || self->ended)
        return;
      if (self->who.is_doubtful())
        return self->go_on();
      const auto tagged = block_height_in(got);
      // A backend that is ahead can name an epoch of which the listeners have not heard.
      self->deliver_heads(tagged < self->reports.head() ? std::max(tagged, at_least) : at_least);
    });
  }

  void deliver_heads(std::optional<epoch> finalized) {
    const auto& clock = options.wall_clock;
    reports.deliver(finalized, clock ? clock() : 0, clock ? options.longest_lag : 0);
  }

  void log_finality(const result<tipset>& final) {
    if (std::exchange(finality_fails, !final) == !final)
      return;
    if (final)
      spdlog::info("chain: ChainGetFinalizedTipSet works again");
    else if (final.error().code != errc::shutting_down)
      spdlog::warn("chain: ChainGetFinalizedTipSet failed; no deal can become active until it works: {}",
                   to_string(final.error()));
  }

  /// The `number`-th question of this attempt.
  void poll(int number) {
    if (number >= polls_per_attempt && !options.websocket_url.empty())
      return connect();
    if (number == 0)
      poll_pause = options.shortest_poll;
    rpc.call(call_of(chain::get_head{}), mine([number](core& c, result<json_ptr> got) {
               auto head = tipset_in(got);
               head ? c.polled(*std::move(head), number) : c.broke(head.error());
             }));
  }

  void polled(tipset head, int number) {
    failures = 0;
    bool same = head.cids == polled_cids && reports.problem().code == errc::none;
    poll_pause = same ? std::min(poll_pause * 2, options.longest_poll) : options.shortest_poll;
    polled_cids = head.cids;
    if (reports.is_below_final(head.height)) // another node answers now, and no question failed meanwhile
      who.doubt();
    if (!same)
      gather({{head_change::kind::current, std::move(head)}});
    timer.start(poll_pause, [this, number] { poll(number + 1); });
  }

  void broke(error why) {
    leave_socket();
    ++attempt;
    who.doubt();
    polled_cids.clear();
    reports.lost(std::move(why));
    const retry_policy retries{.first = options.first_pause, .max = options.longest_pause};
    timer.start(retries.delay_after(++failures), [this] { connect(); });
  }

  void leave_socket() {
    if (auto leaving = std::exchange(socket, nullptr))
      leaving->close();
  }

  void end() {
    ended = true;
    leave_socket();
    timer.stop();
    lag_timer.stop();
  }

  http::client& client;
  rpc_client& rpc;
  feed_options options;
  loop::timer timer, lag_timer;
  unsigned failures = 0; ///< in a row
  loop::milliseconds poll_pause{0};
  head_reports reports;
  identity who;
  http::websocket_ptr socket;
  std::optional<std::uint64_t> channel;
  std::vector<cid> polled_cids;
  std::uint64_t attempt = 0;
  bool ended = false, finality_fails = false;
};

head_feed::head_feed(loop::uv_loop& owner, http::client& client, rpc_client& rpc, feed_options options,
                     feed_events events)
    : core_{std::make_shared<core>(owner, client, rpc, std::move(options), std::move(events))} {}

head_feed::~head_feed() {
  core_->end();
}

void head_feed::start() {
  core_->start();
}

const std::optional<head_changes>& head_feed::newest() const {
  return core_->reports.newest();
}

bool head_feed::may_be_another() const {
  return core_->who.may_be_another();
}

bool head_feed::is_astray() const {
  auto code = problem().code;
  return code == errc::wrong_network || (code == errc::out_of_sync && may_be_another());
}

void head_feed::compare(std::function<void(const status&)> then) {
  core_->compare([then = std::move(then)](core&, const status& same, const result<tipset>&) { then(same); });
}

const error& head_feed::problem() const {
  return core_->reports.problem();
}

} // namespace weir::lotus
