#pragma once
// A running devnet, a client with a wallet, and a piece host, all in the test.
#include "adapters/devnet/devnet.hpp"
#include "adapters/http/client.hpp"
#include "adapters/http/content.hpp"
#include "adapters/http/router.hpp"
#include "adapters/http/server.hpp"
#include "messages/types/base64.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/keys.hpp"
#include "storage/filecoin/market.hpp"
#include "storage/filecoin/mk12.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "tests/support/temp_dir.hpp"

#include <future>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace weir::devnet {

using json = nlohmann::json;
namespace mk12 = filecoin::mk12;

struct devnet_bench : testing::Test {
  test::temp_dir dir;
  loop::uv_loop loop{"test"};
  std::unique_ptr<http::client> client;
  std::unique_ptr<http::server> host;
  std::string host_url;
  std::unique_ptr<devnet> net;
  filecoin::secret_key key = *filecoin::secret_key::from_bytes(bytes(32, 42));
  bytes piece;
  std::atomic<int> piece_requests{0};
  std::atomic<int> host_status{0}; ///< answers with this instead

  devnet_bench();
  ~devnet_bench() override;

  void serve(http::exchange& x);

  virtual options settings();
  void start();
  void start_with_money();

  result<http::client_response> fetch(http::client_request r);
  http::client_response post(const std::string& url, const std::string& body,
                             const std::string& type = "application/json", const std::string& verb = "POST");
  json rpc(const std::string& method, json params);
  json control(const std::string& path, const json& body) {
    return json::parse(post(net->control_url() + path, body.dump()).body);
  }
  json get(const std::string& path);
  /// Signs, sends and waits until it is executed; its receipt.
  json send(const address& to, const token_amount& value, std::uint64_t method, const bytes& params);

  /// A proposal that provider f01000 would take.
  mk12::deal_params params(std::uint8_t id = 1);
  mk12::deal_params changed(mk12::deal_params d, const std::function<void(filecoin::deal_proposal&)>& f);
  std::string provider_url(std::size_t number = 0) { return get("/devnet/providers")[number]["url"]; }
  http::client_response store(const mk12::deal_params& d) {
    return post(provider_url(d.proposal.proposal.provider.id() - 1000) + "/market/mk12/store",
                std::string{as_text(mk12::encode(d))}, "application/cbor");
  }
  std::string refusal_of(const mk12::deal_params& d);
  mk12::status_response status_of(const mk12::uuid& id, std::size_t provider = 0);
  json chain_deal(std::uint64_t id) {
    return rpc("StateMarketDeals", json::array({json::array()})).value(std::to_string(id), json{});
  }
  std::size_t deals_in(const std::string& step, std::size_t provider = 0) {
    return get("/devnet/providers")[provider]["deals"].value(step, std::size_t{0});
  }
  void go(epoch_delta epochs) {
    auto r = net->advance(epochs);
    EXPECT_TRUE(r.ok()) << (r ? "" : to_string(r.error()));
  }
};

} // namespace weir::devnet
