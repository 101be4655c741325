#include "adapters/deals/mk12_http.hpp"

#include "adapters/deals/boost_client.hpp"
#include "adapters/deals/errand.hpp"
#include "adapters/deals/mk12_messages.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <algorithm>

namespace weir::deals {

namespace {

using libp2p::boost_deals::request_kind;

/// Whether one of the addresses is HTTP itself, and not only that of a WebSocket.
bool names_http(const std::vector<std::string>& multiaddrs) {
  return std::ranges::any_of(multiaddrs, [](const std::string& text) {
    return filecoin::base_urls({text}) && (text + "/").find("/ws/") == std::string::npos
           && (text + "/").find("/wss/") == std::string::npos;
  });
}

struct carrier_state {
  static constexpr const char* name = "mk12_http";
  using pointer = deal_carrier_actor::stateful_pointer<carrier_state>;

  explicit carrier_state(pointer owner) : self{owner} {}

  void open(http::client& client, mk12_options how) {
    options = how;
    under_way = std::make_unique<errands>(client);
  }

  /// Sends `body` and answers with what `read` makes of the provider's answer. If that came over libp2p,
  /// `after_libp2p` completes and delivers it.
  template <class T, class Read>
  caf::typed_response_promise<T> ask(const provider_endpoint& at, request_kind kind, errand what, result<bytes> body,
                                     Read read,
                                     std::function<void(T, caf::typed_response_promise<T>)> after_libp2p = {}) {
    auto promise = self->make_response_promise<T>();
    auto bases = filecoin::base_urls(at.multiaddrs);
    auto peer = options.boost ? boost_peer(at.multiaddrs) : std::nullopt;
    if (!bases && peer)
      bases = std::vector<std::string>{};
    else if (!bases)
      bases =
          fail(errc::unsupported, "The provider has neither an HTTP address nor a TCP or QUIC address with a peer id.",
               bases.error().value);
    if (!body || !bases || under_way->waiting() >= options.max_waiting) {
      promise.deliver(
          to_caf(!body    ? body.error()
                 : !bases ? bases.error()
                          : fail(errc::overloaded, "Too many requests to providers are in progress. Retry later.")));
      return promise;
    }
    what.body = *std::move(body);
    what.bases = *std::move(bases);
    what.connect_timeout = options.connect_timeout;
    what.max_answer = options.max_answer;
    const auto used_libp2p = std::make_shared<bool>(false);
    if (peer)
      what.fallback = [boost = options.boost, to = *peer, kind, request = what.body, timeout = what.timeout,
                       used_libp2p](auto done) {
        *used_libp2p = true;
        boost->call(to, kind, request, timeout, std::move(done));
      };
    what.done = [promise, read, used_libp2p, after_libp2p](result<std::string> got) mutable {
      auto answer = got ? read(as_bytes(*got)) : result<T>{got.error()};
      if (!answer)
        promise.deliver(to_caf(answer.error()));
      else if (*used_libp2p && after_libp2p)
        after_libp2p(*std::move(answer), promise);
      else
        promise.deliver(*std::move(answer));
    };
    under_way->send(std::move(what));
    return promise;
  }

  auto propose(const proposal_parcel& parcel) {
    errand what{.verb = "POST", .path = "/market/mk12/store", .timeout = options.propose_timeout, .once = true};
    return ask<proposal_answer>(parcel.to, request_kind::proposal, std::move(what), encode_parcel(parcel),
                                [](bytes_view body) {
                                  auto answer = read_proposal_answer(body);
                                  // It arrived, and who knows what became of it.
                                  return answer ? answer : fail(errc::outcome_unknown, answer.error().message);
                                });
  }

  auto status(const get_deal_status& request) {
    errand what{.verb = "GET", .path = "/market/mk12/status", .timeout = options.status_timeout};
    return ask<provider_deal_status>(request.at, request_kind::status, std::move(what), encode_status_request(request),
                                     [request](bytes_view body) { return read_status_answer(body, request); });
  }

  auto price(const get_ask& request) {
    errand what{.verb = "GET", .path = "/market/mk12/ask", .timeout = options.ask_timeout};
    auto provider = request.of.provider;
    return ask<storage_ask>(
        request.of, request_kind::ask, std::move(what), encode_ask_request(provider),
        [provider](bytes_view body) { return read_ask_answer(body, provider); },
        std::bind_front(&carrier_state::add_transports, this, request.of.multiaddrs));
  }

  /// Boost serves pieces over HTTP only if it runs booster-http, and then lists that among its transports.
  void add_transports(const std::vector<std::string>& multiaddrs, storage_ask offer,
                      caf::typed_response_promise<storage_ask> promise) const {
    const auto peer = boost_peer(multiaddrs);
    if (!peer || names_http(multiaddrs)) {
      promise.deliver(std::move(offer));
      return;
    }
    options.boost->retrieval_urls(*peer, options.ask_timeout,
                                  [offer, promise](const result<std::vector<std::string>>& urls) mutable {
                                    offer.has_http_retrieval = urls.ok();
                                    if (!urls && urls.error().code != errc::unsupported)
                                      offer.has_http_retrieval.reset();
                                    promise.deliver(offer);
                                  });
  }

  pointer self;
  mk12_options options;
  std::unique_ptr<errands> under_way;
};

deal_carrier_actor::behavior_type carrier(carrier_state::pointer self, http::client* client, mk12_options options) {
  self->state.open(*client, options);
  return {
      [self](const get_ask& request) { return self->state.price(request); },
      [self](const proposal_parcel& parcel) { return self->state.propose(parcel); },
      [self](const get_deal_status& request) { return self->state.status(request); },
  };
}

} // namespace

deal_carrier_actor spawn_mk12_http(loop::host& host, http::client& client, mk12_options options) {
  return host.spawn(carrier, &client, options);
}

} // namespace weir::deals
