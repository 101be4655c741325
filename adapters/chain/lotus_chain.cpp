#include "adapters/chain/lotus_chain.hpp"

#include "adapters/chain/head_feed.hpp"
#include "adapters/chain/lotus_calls.hpp"
#include "adapters/chain/market_history.hpp"
#include "adapters/chain/provider_list.hpp"
#include "adapters/chain/sector_faults.hpp"
#include "adapters/chain/warm_extension.hpp"
#include "messages/actors/signing.hpp"
#include "messages/actors/wallets.hpp"
#include "messages/support/log.hpp"
#include "messages/types/datacap.hpp"

#include <algorithm>

namespace weir::lotus {

namespace {

std::string websocket_url(const chain_options& o) {
  if (!o.subscribe)
    return {};
  return (o.url.starts_with("https://") ? "wss" : "ws") + o.url.substr(o.url.find(':'));
}

/// What a chain is takes several calls, one after the other.
struct info_step {
  rpc_call (*call)();
  void (*read)(const json::value&, chain_info&);
};
constexpr info_step info_steps[] = {
    {network_name_call, [](const json::value& j, chain_info& i) { i.network = read_network_name(j); }},
    {network_version_call, [](const json::value& j, chain_info& i) { i.network_version = read_network_version(j); }},
    {version_call, [](const json::value& j, chain_info& i) { i.block_delay = read_block_delay(j); }},
    {[] { return call_of(chain::get_head{}); },
     [](const json::value& j, chain_info& i) {
       auto head = read_tipset(j);
       i.genesis_time = head.timestamp - head.height.value * i.block_delay;
     }},
};
struct info_walk {
  chain_info made;
  std::size_t next;
  caf::typed_response_promise<chain_info> promise;
};

struct chain_actor_state {
  static constexpr const char* name = "lotus_chain";
  using pointer = chain_actor::stateful_pointer<chain_actor_state>;

  explicit chain_actor_state(pointer owner) : self{owner} {}

  void open(loop::uv_loop& loop, http::client& client, const chain_options& o) {
    rpc_options calls{
        .url = o.url, .token = o.token, .calls_per_minute = o.calls_per_minute, .read_timeout = o.call_timeout};
    rpc = std::make_unique<rpc_client>(loop, client, std::move(calls));
    history = std::make_unique<market_history>(*rpc);
    faults = std::make_unique<sector_faults>(*rpc);
    feed_options how{.websocket_url = websocket_url(o),
                     .token = o.token,
                     .first_pause = o.first_pause,
                     .shortest_poll = o.shortest_poll,
                     .wall_clock = o.wall_clock,
                     .longest_lag = o.longest_lag,
                     .landmark = o.landmark,
                     .keep_landmark = o.keep_landmark};
    on_network_name = o.on_network_name;
    feed_events events{[this](head_changes heads) {
                         request_network_name();
                         if (!heads.changes.empty() && heads.changes.back().what != head_change::kind::revert)
                           note_head(heads.changes.back().at);
                         tell(heads);
                       },
                       [this](chain_health health) {
                         if (health.problem.code != errc::none)
                           spdlog::warn("chain: {}", to_string(health.problem));
                         if (warm_client && health.problem.code == errc::wrong_network)
                           warm_client->on_wrong_network();
                         tell(health);
                       }};
    feed = std::make_unique<head_feed>(loop, client, *rpc, std::move(how), std::move(events));
    if (o.start_warm)
      warm_client = o.start_warm(std::bind_front(&chain_actor_state::call_same_chain, this));
  }

  tipset note_head(tipset head) const {
    if (warm_client)
      warm_client->on_head(head);
    return head;
  }

  caf::result<std::uint64_t> nonce(const chain::get_nonce& request) {
    if (!request.is_final)
      return ask_surely<std::uint64_t>(call_of(request), read_uint);
    return walk_for<std::uint64_t>([this, of = request.of](auto done) {
      call_same_chain(call_of(chain::get_finalized{}), [this, of, done](const result<json_ptr>& got) mutable {
        const auto final = got ? decoding([&] { return read_tipset(**got); }) : result<tipset>{got.error()};
        if (!final)
          return done(final.error());
        rpc->call(actor_call(of, *final), [done](const result<json_ptr>& actor) mutable {
          done(actor ? decoding([&] { return read_uint(member(**actor, "Nonce")); })
                     : result<std::uint64_t>{actor.error()});
        });
      });
    });
  }

  /// The answer arrives before the listeners, which start with the first head, have an address of a provider.
  void request_network_name() {
    if (const auto done = std::exchange(on_network_name, nullptr))
      rpc->call(network_name_call(), [done](const result<json_ptr>& got) {
        done(got ? decoding([&] { return read_network_name(**got); }).value_or({}) : std::string{});
      });
  }

  /// Like `ask_surely`: a contract's state decides about payments.
  void call_same_chain(rpc_call call, rpc_client::answer done) {
    if (feed->is_astray())
      return done(feed->problem());
    if (!feed->may_be_another())
      return rpc->call(std::move(call), std::move(done));
    feed->compare([this, call = std::move(call), done = std::move(done)](const status& same) {
      same ? rpc->call(call, done) : done(same.error());
    });
  }

  caf::result<warm::response_message> forward_warm(warm::request_message request) {
    if (!warm_client)
      return to_caf(fail(errc::unsupported, "This chain client has no warm storage."));
    auto promise = self->make_response_promise<warm::response_message>();
    warm_client->handle(std::move(request), [promise](result<warm::response_message> got) mutable {
      got ? promise.deliver(*std::move(got)) : promise.deliver(to_caf(got.error()));
    });
    return promise;
  }

  template <class T>
  void tell(const T& what) {
    for (auto& listener : listeners)
      self->send(listener, what);
  }

  void subscribe(const chain_listener& listener) {
    if (std::find(listeners.begin(), listeners.end(), listener) == listeners.end()) {
      self->monitor(listener);
      listeners.push_back(listener);
    }
    if (listeners.size() == 1 && !std::exchange(started, true))
      return feed->start();
    if (feed->problem().code != errc::none)
      self->send(listener, chain_health{feed->problem()});
    else if (feed->newest())
      self->send(listener, *feed->newest());
  }

  epoch head() const {
    const auto& newest = feed->newest();
    return newest && !newest->changes.empty() ? newest->changes.back().at.height : no_epoch;
  }

  void forget(const caf::actor_addr& gone) {
    std::erase_if(listeners, [&](auto& listener) { return listener.address() == gone; });
  }

  /// Calls the node and answers with what `read` makes of the result.
  template <class T, class Read>
  auto ask(rpc_call call, Read read) {
    return ask_or<T>(std::move(call), read, [](const error& e) -> result<T> { return e; });
  }

  /// `rescue` may know better than the error.
  template <class T, class Read, class Rescue>
  caf::typed_response_promise<T> ask_or(rpc_call call, Read read, Rescue rescue) {
    auto promise = self->make_response_promise<T>();
    if (feed->is_astray())
      promise.deliver(to_caf(feed->problem())); // what it says of deals and money is not about ours
    else
      call_for(promise, std::move(call), read, rescue);
    return promise;
  }

  /// What takes several calls.
  template <class T, class Walk>
  caf::typed_response_promise<T> walk_for(Walk walk) {
    auto promise = self->make_response_promise<T>();
    if (feed->is_astray())
      promise.deliver(to_caf(feed->problem()));
    else
      walk([promise](result<T> got) mutable {
        got ? promise.deliver(*std::move(got)) : promise.deliver(to_caf(got.error()));
      });
    return promise;
  }

  template <class T, class Read, class Rescue>
  void call_for(caf::typed_response_promise<T> promise, rpc_call call, Read read, Rescue rescue) {
    rpc->call(std::move(call), [promise, read, rescue](result<json_ptr> got) mutable {
      auto answer = got ? decoding([&]() -> T { return read(**got); }) : rescue(got.error());
      if (answer)
        promise.deliver(*std::move(answer));
      else
        promise.deliver(to_caf(answer.error()));
    });
  }

  /// What is signed and paid by: after a break it is asked first whether the node still has the same chain.
  template <class T, class Read>
  caf::typed_response_promise<T> ask_surely(rpc_call call, Read read) {
    if (!feed->may_be_another() || feed->is_astray())
      return ask<T>(std::move(call), read);
    auto promise = self->make_response_promise<T>();
    feed->compare([this, promise, read, call = std::move(call)](const status& same) mutable {
      if (!same)
        promise.deliver(to_caf(same.error()));
      else
        call_for(promise, std::move(call), read, [](const error& e) -> result<T> { return e; });
    });
    return promise;
  }

  /// Who is unknown to the chain has nothing.
  template <class T, class Read>
  auto ask_or_nothing(rpc_call call, Read read) {
    return ask_or<T>(std::move(call), read,
                     [](const error& e) { return e.code == errc::not_found ? result<T>{T{}} : result<T>{e}; });
  }

  auto genesis() {
    return ask_or<tipset>(genesis_call(), read_tipset, [](const error& e) {
      return e.value == no_such_method ? result<tipset>{tipset{}} : result<tipset>{e};
    });
  }

  /// The network version only rises, so it is not requested again once DataCap has ended.
  caf::result<token_amount> datacap(const chain::get_datacap& request) {
    if (datacap_ended)
      return to_caf(no_datacap());
    return walk_for<token_amount>([this, request](auto done) {
      rpc->call(network_version_call(), [this, request, done](const result<json_ptr>& got) mutable {
        auto version = got ? decoding([&] { return read_network_version(**got); }) : result<std::uint32_t>{got.error()};
        datacap_ended = datacap_ended || (version && *version >= version_without_datacap);
        if (datacap_ended || !version)
          return done(version ? no_datacap() : version.error());
        rpc->call(call_of(request), [done](const result<json_ptr>& held) mutable {
          if (!held)
            return done(held.error().code == errc::not_found ? result<token_amount>{token_amount{}} : held.error());
          done(decoding([&] { return read_datacap(**held); }));
        });
      });
    });
  }

  caf::result<cid> push(const chain::push_message& request) {
    auto call = call_of(request);
    if (!call)
      return to_caf(call.error());
    return ask_surely<cid>(*std::move(call), read_cid);
  }

  auto info() {
    auto walk = std::make_shared<info_walk>(info_walk{{}, 0, self->make_response_promise<chain_info>()});
    step(walk);
    return walk->promise;
  }

  void step(const std::shared_ptr<info_walk>& walk) {
    if (walk->next == std::size(info_steps)) {
      walk->promise.deliver(walk->made);
      return;
    }
    auto& now = info_steps[walk->next++];
    rpc->call(now.call(), [this, walk, read = now.read](result<json_ptr> got) {
      auto done = got ? decoding([&] { return read(**got, walk->made), true; }) : result<bool>{got.error()};
      if (done)
        step(walk);
      else
        walk->promise.deliver(to_caf(done.error()));
    });
  }

  pointer self;
  std::vector<chain_listener> listeners;
  bool started = false, datacap_ended = false;
  std::function<void(const std::string&)> on_network_name; // until it is requested
  std::unique_ptr<sector_faults> faults;                   // outlives the calls that rpc ends
  std::unique_ptr<rpc_client> rpc;
  std::unique_ptr<market_history> history;
  std::unique_ptr<head_feed> feed;             // uses rpc, so it goes first
  std::shared_ptr<warm_extension> warm_client; // uses both
};

chain_actor::behavior_type lotus_chain(chain_actor_state::pointer self, loop::uv_loop* loop, http::client* client,
                                       chain_options options) {
  auto& s = self->state;
  s.open(*loop, *client, options);
  self->set_down_handler([&s](const caf::down_msg& down) { s.forget(down.source); });
  return {
      [&s](atom::subscribe, const chain_listener& listener) { return s.subscribe(listener), nothing{}; },
      [&s](const chain::get_info&) { return s.info(); },
      [&s](atom::get) { return s.genesis(); },
      [&s](const chain::get_head& r) {
        return s.ask<tipset>(call_of(r), [&s](const json::value& j) { return s.note_head(read_tipset(j)); });
      },
      [&s](const chain::get_finalized& r) { return s.ask<tipset>(call_of(r), read_tipset); },
      [&s](const chain::list_miners&) {
        return s.walk_for<std::vector<address>>(
            [&s](auto done) { list_providers(*s.rpc, *s.history, s.head(), std::move(done)); });
      },
      [&s](const chain::get_miner& r) {
        return s.ask<miner_info>(call_of(r), [m = r.miner](const json::value& j) { return read_miner_info(j, m); });
      },
      [&s](const chain::get_power& r) { return s.ask<miner_power>(call_of(r), read_miner_power); },
      [&s](const chain::get_sectors& r) { return s.ask<sector_counts>(call_of(r), read_sector_counts); },
      [&s](const chain::get_sector_health& r) {
        return s.walk_for<sector_health>([&s, r](auto done) { s.faults->read(r, s.head(), std::move(done)); });
      },
      [&s](const chain::get_balance& r) { return s.ask_or_nothing<token_amount>(call_of(r), read_amount); },
      [&s](const chain::get_market_balance& r) {
        return s.ask_or_nothing<market_balance>(call_of(r), read_market_balance);
      },
      [&s](const chain::lookup_id& r) { return s.ask<address>(call_of(r), read_address); },
      [&s](const chain::get_deal& r) {
        return s.ask<chain_deal>(call_of(r), [id = r.id](const json::value& j) { return read_deal(j, id); });
      },
      [&s](const chain::get_collateral& r) { return s.ask<collateral_bounds>(call_of(r), read_collateral); },
      [&s](const chain::get_datacap& r) { return s.datacap(r); },
      [&s](const chain::get_nonce& r) { return s.nonce(r); },
      [&s](const chain::sign& r) { return s.ask<bytes>(call_of(r), read_signature); },
      [&s](const chain::get_account_key& r) { return s.ask<address>(call_of(r), read_address); },
      [&s](const chain::verify& r) { return s.ask<bool>(call_of(r), read_bool); },
      [&s](const chain::estimate_gas& r) {
        return s.ask<chain_call>(call_of(r),
                                 [asked = r.call](const json::value& j) { return read_estimate(j, asked); });
      },
      [&s](const chain::push_message& r) { return s.push(r); },
      [&s](const chain::search_message& r) { return s.ask<std::optional<message_receipt>>(call_of(r), read_receipt); },
      [&s](const chain::get_market_events& r) {
        return s.walk_for<std::vector<market_event>>(
            [&s, r](auto done) { s.history->read(r, s.head(), std::move(done)); });
      },
      [&s](warm::request_message& r) { return s.forward_warm(std::move(r)); },
  };
}

} // namespace

result<chain_actor> spawn_lotus_chain(loop::host& host, loop::uv_loop& loop, http::client& client,
                                      chain_options options) {
  auto url = http::parse_url(options.url);
  if (!url || (url->scheme != "http" && url->scheme != "https"))
    return fail(errc::invalid_argument, "The --chain URL must start with http:// or https://.", options.url);
  if (url->target.find("/rpc/v0") != std::string::npos || url->target.find("/rpc/v2") != std::string::npos)
    return fail(errc::invalid_argument,
                "Weir supports only version 1 of the Lotus API. Use the --chain URL that ends in /rpc/v1.",
                options.url);
  return chain_actor{host.spawn(lotus_chain, &loop, &client, std::move(options))};
}

} // namespace weir::lotus
