// The commands that find providers and peers, and announce blocks. They answer with go-libp2p's query events.
#include "node/api/kubo/command.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/routing/requests.hpp"

namespace weir::api::kubo {

namespace routing_rpc {

constexpr int final_peer_event = 2, provider_event = 4;

std::string peer_event(int type, const routing::peer_route& peer) {
  const auto info = json::object({{"ID", peer.id}, {"Addrs", json::array_of(peer.addresses)}});
  return json_line(json::object({{"ID", ""}, {"Type", type}, {"Responses", json::array({info})}, {"Extra", ""}}));
}

result<cid> cid_argument(std::string_view text) {
  return cid::parse(text.substr(text.starts_with("/ipfs/") ? 6 : 0));
}

task<std::string> find_providers(const command& c) {
  routing_ops::providers_request request;
  WEIR_CO_TRY(request.cid, cid_argument(c.arguments[0]));
  WEIR_CO_TRY(const auto max, c.number("num-providers", request.max, "n"));
  if (max < 1 || max > routing_ops::providers_request::max_providers)
    co_return fail(errc::invalid_argument, "The option `num-providers` must be between 1 and 100.",
                   std::to_string(max));
  request.max = static_cast<std::uint32_t>(max);
  WEIR_AWAIT(const auto found, call(c.http, request));
  std::string lines;
  for (const auto& provider : found.items)
    lines += peer_event(provider_event, provider);
  co_return lines;
}

task<std::string> find_peer(const command& c) {
  const routing_ops::peer_request request{c.arguments[0]};
  WEIR_AWAIT(const auto found, call(c.http, request));
  co_return peer_event(final_peer_event, found);
}

task<std::string> provide(const command& c) {
  for (const auto& argument : c.arguments) {
    WEIR_CO_CHECK(c.check_open());
    routing_ops::provide_request request;
    WEIR_CO_TRY(request.cid, cid_argument(argument));
    WEIR_AWAIT_CHECK(call(c.http, request));
  }
  co_return std::string{};
}

} // namespace routing_rpc

command_table routing_commands() {
  return {
      {"routing/findprovs", run_task<routing_rpc::find_providers>, allow::admin, 1, 1},
      {"routing/findpeer", run_task<routing_rpc::find_peer>, allow::admin, 1, 1},
      {"routing/provide", run_task<routing_rpc::provide>, allow::admin, 1, many_arguments},
  };
}

} // namespace weir::api::kubo
