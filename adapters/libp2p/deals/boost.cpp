#include "adapters/libp2p/deals/boost.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "storage/ipld/dag_cbor.hpp"

#include <algorithm>

namespace weir::libp2p::boost_deals {

namespace {

/// The item has no length prefix, so it is complete when it parses.
void read_cbor_item(const stream_ptr& in, loop::uv_loop& loop, milliseconds deadline, bytes received,
                    const handler<bytes>& done) {
  auto on_data = [in, &loop, deadline, received = std::move(received), done](const auto& part) mutable {
    if (!part)
      return done(part.error());
    if (!*part)
      return done(fail(errc::protocol, "The provider closed the stream without a valid response.", in->peer().text()));
    append(received, **part);
    filecoin::cbor_reader reader{received};
    if (auto item = reader.item(); reader.ok())
      return done(to_bytes(item));
    if (received.size() >= max_response_size)
      return done(
          fail(errc::too_large, "The provider's response is too large.", {}, std::to_string(max_response_size)));
    read_cbor_item(in, loop, deadline, std::move(received), done);
  };
  in->read_some(max_response_size, std::max(deadline - loop.now(), milliseconds{1}), std::move(on_data));
}

/// The error of a request that was not sent.
error not_sent(error reason) {
  if (reason.code != errc::unsupported && reason.code != errc::shutting_down && reason.code != errc::overloaded)
    reason.code = errc::unreachable;
  return reason;
}

template <class T>
const T* member(const ipld::value& map, std::string_view name) {
  const auto* found = map.find(name);
  return found ? std::get_if<T>(&found->is) : nullptr;
}

} // namespace

std::vector<std::string> protocols_of(request_kind kind) {
  switch (kind) {
  case request_kind::proposal:
    return {"/fil/storage/mk/1.2.1", "/fil/storage/mk/1.2.0"};
  case request_kind::status:
    return {"/fil/storage/status/1.2.0"};
  case request_kind::ask:
    return {"/fil/storage/ask/1.1.0"};
  default:
    return {"/fil/retrieval/transports/1.0.0"};
  }
}

void read_item(const stream_ptr& in, loop::uv_loop& loop, milliseconds timeout, const handler<bytes>& done) {
  read_cbor_item(in, loop, loop.now() + timeout, {}, done);
}

void call(host& own, const provider& to, request_kind kind, const bytes& request, const handler<bytes>& done) {
  auto on_response = [kind, done](result<bytes> response) {
    if (response || kind != request_kind::proposal)
      return done(std::move(response));
    done(fail(errc::outcome_unknown,
              "It is unknown whether the provider received the proposal: " + response.error().message));
  };
  auto on_stream = [&own, timeout = to.timeout, request, done, on_response](const result<stream_ptr>& opened) {
    if (!opened)
      return done(not_sent(opened.error()));
    (*opened)->write(request);
    read_item(*opened, own.event_loop(), timeout, on_response);
  };
  own.connect(to.peer, to.scope, [&own, id = to.peer.id, kind, done, on_stream](const status& connected) {
    if (!connected)
      return done(not_sent(connected.error()));
    own.open_stream(id, protocols_of(kind), on_stream);
  });
}

result<std::vector<transport>> decode_transports(bytes_view response) {
  auto invalid = fail(errc::malformed, "The provider's list of retrieval transports is invalid.");
  WEIR_TRY(auto decoded, ipld::decode_lenient_cbor(response));
  const auto* entries = member<ipld::list>(decoded, "Protocols");
  if (!entries)
    return invalid;
  std::vector<transport> out;
  for (const auto& entry : *entries) {
    const auto* name = member<std::string>(entry, "Name");
    const auto* addresses = member<ipld::list>(entry, "Addresses");
    if (!name || !addresses)
      return invalid;
    out.push_back({*name, {}});
    for (const auto& address : *addresses)
      if (const auto* data = std::get_if<bytes>(&address.is))
        if (auto parsed = multiaddr::from_bytes(*data))
          out.back().addresses.push_back(*std::move(parsed));
  }
  return out;
}

} // namespace weir::libp2p::boost_deals
