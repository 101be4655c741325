#include "adapters/market/market_listing.hpp"

#include "adapters/chain/lotus_calls.hpp"
#include "adapters/chain/rpc_client.hpp"
#include "adapters/http/blocking_client.hpp"
#include "adapters/market/market_scanner.hpp"

namespace weir::lotus {

result<std::vector<chain_deal>> list_market_deals(const std::string& url, const std::string& token,
                                                  std::set<address> clients,
                                                  const std::function<void(std::uint64_t)>& progress) {
  constexpr std::uint64_t listing_request_id = 1;
  http::client_request request{.verb = "POST", .url = url, .fields = bearer_fields(token)};
  request.fields.add("Content-Type", "application/json");
  request.body = request_text(listing_request_id, {"StateMarketDeals", "[[]]", call_kind::slow_read});
  request.max_body = std::uint64_t{1} << 40;
  request.stall_timeout = std::chrono::hours{2}; // Lotus builds the whole answer before it sends a byte

  market_scanner scanner{std::move(clients)};
  status scanned;
  int http_status = 0;
  std::uint64_t received = 0;
  http::blocking_sink sink;
  sink.head = [&http_status](const http::client_head& head) { http_status = head.status; };
  sink.data = [&](bytes_view data) {
    scanned = scanner.feed(as_text(data));
    progress(received += data.size());
    return scanned.ok();
  };
  const auto streamed = http::blocking_client{}.stream(std::move(request), std::move(sink));
  if (http_status == 429)
    return fail(errc::overloaded, "The chain node limits the rate of calls.");
  if (!scanned)
    return scanned.error();
  if (!streamed) // without the URL, which can have a token
    return fail(streamed.error().code, "The chain node did not send the list of deals: " + streamed.error().message);
  auto deals = scanner.finish(listing_request_id);
  if (!deals && deals.error().value == no_such_method)
    return fail(errc::unsupported, "The chain node does not offer StateMarketDeals.");
  return deals;
}

} // namespace weir::lotus
