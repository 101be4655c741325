#include "adapters/libp2p/reachability/autonat_server.hpp"

#include "adapters/libp2p/core/transport_address.hpp"
#include "adapters/libp2p/quic/endpoint.hpp"
#include "adapters/libp2p/reachability/autonat_message.hpp"
#include "adapters/libp2p/reachability/dial_back.hpp"

#include <set>

namespace weir::libp2p {

struct autonat_server::state : std::enable_shared_from_this<state> {
  state(host& on, const autonat_server_options& chosen)
      : owner{on}, options{chosen}, dialer{on, chosen.scope, chosen.timeout} {}

  void serve(const stream_ptr& client) {
    client->read_message(autonat_message::max_size, options.timeout,
                         [weak = weak_from_this(), client](const result<std::optional<bytes>>& encoded) {
                           const auto self = weak.lock();
                           if (!self || !encoded || !*encoded)
                             return;
                           const auto request = autonat_message::decode(**encoded);
                           if (request && request->type == autonat_message::kind::dial_request)
                             self->answer(client, *request);
                           else
                             client->reset();
                         });
  }

  static void respond(const stream_ptr& client, std::uint64_t code, std::size_t index = 0, std::uint64_t dialed = 0) {
    client->write_message(autonat_message{.type = autonat_message::kind::dial_response,
                                          .response_status = code,
                                          .dial_status = dialed,
                                          .address_index = index}
                              .encode());
  }

  void answer(const stream_ptr& client, const autonat_message& request) {
    const auto link = owner.status_of(client->peer());
    const auto origin = link && !has_relay_part(link->remote) ? ip_range::around(link->remote, 32, 128) : std::nullopt;
    for (std::size_t index = 0; origin && index < request.addresses.size(); ++index) {
      const auto address = multiaddr::from_bytes(request.addresses[index]);
      if (!address || !origin->contains(*address) || !in_scope(*address, options.scope) || !is_dialable(*address)
          || has_relay_part(*address) || (transport_of(*address) == transport_kind::quic && !quic::is_available()))
        continue;
      if (!take_dial(*subscriber_of(*address)))
        return respond(client, autonat_message::request_rejected);
      return dialer.test({client->peer(), {*address}}, request.nonce, [client, index](const auto& dialed) {
        if (dialed)
          respond(client, autonat_message::ok, index,
                  dialed->is_delivered ? autonat_message::ok : autonat_message::dial_back_error);
        else if (dialed.error().code == errc::overloaded)
          respond(client, autonat_message::request_rejected);
        else
          respond(client, autonat_message::ok, index, autonat_message::dial_error);
      });
    }
    respond(client, autonat_message::dial_refused);
  }

  bool take_dial(const ip_range& subscriber) {
    if (const auto now = owner.event_loop().now(); now >= period_ends) {
      period_ends = now + options.period;
      dialed_subscribers.clear();
    }
    if (dialed_subscribers.size() >= options.max_dials
        || dialed_subscribers.count(subscriber) >= options.max_dials_per_subscriber)
      return false;
    dialed_subscribers.insert(subscriber);
    return true;
  }

  host& owner;
  autonat_server_options options;
  dial_back dialer;
  std::multiset<ip_range> dialed_subscribers; ///< in the current period
  milliseconds period_ends{};
};

result<std::unique_ptr<autonat_server>> autonat_server::start(host& owner, const autonat_server_options& options) {
  auto created = std::make_shared<state>(owner, options);
  WEIR_CHECK(owner.add_protocol(autonat_request_protocol,
                                [self = created.get()](const stream_ptr& client) { self->serve(client); }));
  std::unique_ptr<autonat_server> started{new autonat_server{owner}};
  started->state_ = std::move(created);
  return started;
}

autonat_server::~autonat_server() {
  host_.event_loop().run([this] {
    host_.remove_protocol(autonat_request_protocol);
    state_.reset();
  });
}

} // namespace weir::libp2p
