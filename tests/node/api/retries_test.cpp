// Whoever did not get an answer asks again.
#include "adapters/http/server.hpp"
#include "node/api/core/idempotency.hpp"
#include "storage/records/store.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <atomic>

namespace weir {
namespace {

struct sent_again : testing::Test {
  test::temp_dir folder;
  test::running_node node{folder.path()};
  std::string upload = "/api/v1/uploads/" + node.post("/uploads", R"({"name":"x"})").json["id"].text;

  test::answer put(const std::string& path, const std::string& data) {
    return node.call("PUT", upload + "/files/" + path, data);
  }
  json::value commit() { return node.call("POST", upload + "/commit", "{}").json; }
};

TEST_F(sent_again, a_file_is_there_once) {
  auto first = put("sub/a", "some bytes");
  ASSERT_EQ(first.status, 201);
  auto again = put("sub/a", "some bytes");
  EXPECT_EQ(again.status, 201) << again.body;
  EXPECT_EQ(again.json["cid"].text, first.json["cid"].text);
  EXPECT_EQ(put("sub/a", "other bytes").json["code"].text, "already-exists");
  auto made = commit();
  EXPECT_EQ(made["size"].u64(), 10u);
  EXPECT_EQ(made["files"].u64(), 1u);
  EXPECT_EQ(made["blocks"].u64(), 3u) << "two folders and the file";
}

TEST_F(sent_again, a_content_of_one_file_too) {
  auto first = put("", "some bytes");
  ASSERT_EQ(put("", "some bytes").status, 201);
  EXPECT_EQ(put("", "other bytes").json["code"].text, "already-exists");
  EXPECT_EQ(put("a", "some bytes").json["code"].text, "invalid-path") << "it is no folder";
  auto made = commit();
  EXPECT_EQ(made["cid"].text, first.json["cid"].text);
  EXPECT_EQ(made["size"].u64(), 10u);
}

/// A write that counts how often it was done, with a clock of its own.
TEST(idempotency_key, gives_the_first_answer_for_a_day) {
  test::temp_dir folder;
  std::shared_ptr<records::record_store> store = *records::record_store::open(folder / "records");
  std::atomic<std::int64_t> now{api::answers_kept_ms * 100};
  int done = 0;
  api::services node;
  node.commits.records = store;
  node.clock = [&] { return unix_ms{now}; };
  loop::uv_loop loop{"api"};
  http::server server{loop, {}, [&](http::exchange_ptr x) {
                        api::answer_once(api::http_call{{{}, &node}, x}, {}, [&](const api::http_call& c) {
                          c.respond(http::response::json(200, std::to_string(++done)));
                        });
                      }};
  loop.start();
  auto bound = server.listen();
  ASSERT_TRUE(bound);
  http::blocking_client client;
  auto write = [&](const std::string& key) {
    auto answer =
        client.fetch({.verb = "POST", .url = "http://" + bound->text(), .fields = {{"Idempotency-Key", key}}});
    return answer ? answer->body : to_string(answer.error());
  };
  EXPECT_EQ(write("a"), "1");
  now += api::answers_kept_ms / 2;
  EXPECT_EQ(write("a"), "1");
  now += api::answers_kept_ms;
  EXPECT_EQ(write("b"), "2");
  std::size_t kept = 0;
  auto count = [&](std::string_view, std::string_view) { return ++kept > 0; };
  EXPECT_TRUE(store->local_scan("answers", {}, count));
  EXPECT_EQ(kept, 1u) << "what is over a day old goes while the node runs";
  EXPECT_EQ(write("a"), "3");
  server.stop();
  loop.stop();
}

} // namespace
} // namespace weir
