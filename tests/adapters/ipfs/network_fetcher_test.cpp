// Which of the providers that routing names a fetch may dial.
#include "adapters/ipfs/network_fetcher.hpp"

#include "storage/hash/block_cid.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "tests/adapters/http/server_fixture.hpp"

namespace weir::ipfs {
namespace {

struct routed_gateway : test::server_fixture {
  ~routed_gateway() override { stop(); }

  void SetUp() override {
    routes.add("GET", "/ipfs/{cid}", [this](const http::exchange_ptr& x) {
      ++requests;
      x->respond(http::response::text(200, "block"));
    });
    serve();
  }

  /// Routing names this server, which is on loopback.
  bool fetches(bool by_operator, bool source_is_local, bool private_origins = false) {
    network_fetcher fetcher{{.private_origins = private_origins}};
    fetcher.set_provider_finder([&](const cid&, const std::stop_token&, const auto& found) {
      found({"http://127.0.0.1:" + std::to_string(port)}, source_is_local);
      found({}, false);
    });
    const dag_request request{.root = *cid_of({}, as_bytes("block")),
                              .recursive = false,
                              .by_operator = by_operator,
                              .sink = std::make_shared<memory_blocks>()};
    return fetcher.fetch(request, {}).ok();
  }

  std::atomic<int> requests = 0;
};

TEST_F(routed_gateway, on_a_private_address_needs_the_operator_and_a_local_source) {
  EXPECT_FALSE(fetches(true, false));
  EXPECT_FALSE(fetches(false, true));
  EXPECT_EQ(requests, 0);
  EXPECT_TRUE(fetches(true, true));
  EXPECT_TRUE(fetches(false, false, true));
}

} // namespace
} // namespace weir::ipfs
