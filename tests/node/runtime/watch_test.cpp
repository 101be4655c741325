// An event stream and the token that it was opened with.
#include "actors/model/credentials/tokens.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "storage/support/data_folder.hpp"
#include "tests/node/runtime/node_fixture.hpp"

namespace weir {
namespace {

/// The API gives tokens that last half a minute at least. `life`: ms.
void give_token(const std::filesystem::path& data, const std::string& token, std::int64_t life) {
  auto folder = data_folder::open(data);
  ASSERT_TRUE(folder);
  auto store = records::record_store::open(folder->records());
  ASSERT_TRUE(store);
  records::transaction_builder t;
  t.create(access_token{weir::token_hash(token), "brief", owner_id{"ann"}, false, wall_clock(),
                        unix_ms{wall_clock().value + life}, false});
  ASSERT_TRUE((*store)->commit(t.take(), wall_clock()));
}

TEST(event_stream, ends_when_its_token_expires) {
  test::temp_dir folder;
  int first = 401;
  // On a busy machine a token is over before the node answers: then with one that lives longer.
  for (std::int64_t life = 1000; first == 401 && life < 100'000; life *= 2) {
    auto token = "weir_" + std::to_string(life);
    give_token(folder.path(), token, life);
    test::running_node node{folder.path()};
    http::headers ann{{"Authorization", "Bearer " + token}};
    first = node.call("GET", "/api/v1/watch", "", ann).status;
    EXPECT_EQ(node.call("GET", "/api/v1/watch", "", ann).status, 401);
  }
  EXPECT_EQ(first, 200);
}

} // namespace
} // namespace weir
