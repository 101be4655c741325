#include "node/runtime/hot_layers.hpp"

#include "actors/model/cluster/tables.hpp"
#include "adapters/http/router.hpp"
#include "adapters/http/server.hpp"
#include "node/runtime/startup/ask.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/temp_dir.hpp"

#include <caf/actor_system_config.hpp>
#include <fstream>
#include <gtest/gtest.h>
#include <set>

using namespace weir;

namespace {

struct hot_layers_of_a_node : testing::Test {
  hot_layers_of_a_node() {
    auto opened = records::record_store::open(dir / "records");
    EXPECT_TRUE(opened);
    records = std::move(*opened);
    std::ofstream{dir / "who"} << "joe:very-secret\n";
    std::ofstream{dir / "torn"} << "very-secret\n";
  }
  hot_layer_options layer(const std::string& kind) const {
    hot_layer_options o;
    o.kind = kind;
    o.url = o.ipfs = o.s3_url = "http://localhost:1"; // nobody is there
    o.credentials_file = o.s3_credentials_file = dir / "who";
    o.s3_bucket = "b";
    return o;
  }
  test::temp_dir dir;
  std::shared_ptr<records::record_store> records;
  caf::actor_system_config config;
  caf::actor_system system{config};
};

/// The pins of a Kubo node.
struct pin_keeper {
  pin_keeper() {
    on("pin/ls", [this](const std::string& id) { return pins.contains(id) ? R"({"Keys":{"x":{}}})" : ""; });
    on("pin/add", [this](const std::string& id) { return pins.insert(id), R"({"Pins":["x"]})"; });
    on("pin/rm", [this](const std::string& id) { return pins.erase(id) == 0 ? "" : R"({"Pins":["x"]})"; });
    on("dag/stat", [](const std::string&) { return R"({"TotalSize":1})"; });
    loop.start();
    port = server.listen()->port;
  }
  ~pin_keeper() {
    server.stop();
    loop.stop();
  }
  void on(const std::string& what, std::function<std::string(const std::string&)> answer) {
    routes.add("POST", "/api/v0/" + what, [answer](const http::exchange_ptr& x) {
      auto said = answer(std::string{x->request().params.get("arg").value_or("")});
      x->respond(said.empty() ? http::response::json(500, R"({"Message":"it is not pinned","Type":"error"})")
                              : http::response::json(200, said));
    });
  }
  bool has(const cid& id) {
    bool out = false;
    loop.run([&] { out = pins.contains(id.text()); });
    return out;
  }
  std::set<std::string> pins;
  loop::uv_loop loop{"kubo"};
  http::router routes;
  http::server server{loop, {}, [this](const http::exchange_ptr& x) { routes.handler()(x); }};
  std::uint16_t port = 0;
};

} // namespace

/// An instance that moves from one to the other takes nothing away from itself.
TEST_F(hot_layers_of_a_node, two_at_one_peer_share_its_pins) {
  pin_keeper kubo;
  auto one = layer("ipfs"), other = layer("ipfs");
  one.url = "http://127.0.0.1:" + std::to_string(kubo.port);
  other.url = "http://LOCALHOST:" + std::to_string(kubo.port);
  auto opened = hot_layers::open(system, {{"one", one}, {"other", other}}, records);
  ASSERT_TRUE(opened) << to_string(opened.error());
  instance_id who{"i"};
  auto id = *cid::parse("bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e");
  for (auto [from, to] : {std::pair{"one", "other"}, {"other", "one"}}) {
    auto ask = [&]<class T>(const char* name, auto what, T) {
      return ask_and_wait<T>(system, std::chrono::seconds{20}, (*opened)->all().at(name), what);
    };
    ASSERT_TRUE(ask(from, ffs::hot_pin{who, id}, ffs::hot_info{}));
    ASSERT_TRUE(ask(to, ffs::hot_pin{who, id}, ffs::hot_info{}));
    ASSERT_TRUE(ask(from, ffs::hot_remove{who, id}, nothing{}));
    EXPECT_TRUE(kubo.has(id)) << to << " has it there";
    ASSERT_TRUE(ask(to, ffs::hot_remove{who, id}, nothing{}));
    EXPECT_FALSE(kubo.has(id)) << "nobody wants it any more";
  }
  (*opened)->stop();
}

TEST_F(hot_layers_of_a_node, a_member_keeps_a_pin_that_was_claimed_under_another_leader) {
  pin_keeper kubo;
  auto shared = layer("ipfs");
  shared.url = "http://127.0.0.1:" + std::to_string(kubo.port);
  auto opened = hot_layers::open(system, {{"one", shared}, {"beside", shared}}, records);
  ASSERT_TRUE(opened) << to_string(opened.error());
  const auto id = *cid::parse("bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e");
  const instance_id leaving{"leaving"}, staying{"staying"};
  const auto record_as_hot = [&](const instance_id& who, const std::string& where) {
    records::transaction_builder t;
    t.put(cluster::member{.id = "self"});
    t.put(ffs::instance{.id = who, .name = who.value});
    const ffs::cid_entry entry{.instance = who, .cid = id, .hot = {.enabled = true, .layer = where}};
    t.put<ffs::cid_entry>(entry, nullptr);
    EXPECT_TRUE(records->commit(t.take(), unix_ms{1}));
  };
  record_as_hot(leaving, "one");
  for (const std::string where : {"one", "beside", "store"}) {
    const auto& one = (*opened)->all().at("one");
    kubo.loop.run([&] { kubo.pins.clear(); });
    EXPECT_TRUE(ask_and_wait<ffs::hot_info>(system, std::chrono::seconds{20}, one, ffs::hot_pin{leaving, id}));
    record_as_hot(staying, where); // its claim is on the member that led then
    EXPECT_TRUE(ask_and_wait<nothing>(system, std::chrono::seconds{20}, one, ffs::hot_remove{leaving, id}));
    EXPECT_EQ(kubo.has(id), where != "store") << where;
  }
  (*opened)->stop();
}

TEST_F(hot_layers_of_a_node, each_is_there_though_nobody_answers_yet) {
  auto opened =
      hot_layers::open(system, {{"a", layer("ipfs")}, {"b", layer("cluster")}, {"c", layer("cluster-s3")}}, records);
  ASSERT_TRUE(opened) << to_string(opened.error());
  auto id = *cid::parse("bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e");
  for (auto [name, kind] : {std::pair{"a", "ipfs"}, {"b", "cluster"}, {"c", "cluster-s3"}}) {
    auto has = ask_and_wait<ffs::hot_info>(system, std::chrono::seconds{10}, (*opened)->all().at(name),
                                           ffs::hot_check{instance_id{"i"}, id});
    ASSERT_TRUE(has) << to_string(has.error());
    EXPECT_FALSE(has->enabled);
    EXPECT_EQ(has->layer, kind);
  }
  (*opened)->stop();
}

TEST_F(hot_layers_of_a_node, credentials_that_cannot_be_read_are_named_and_not_shown) {
  for (const char* file : {"none", "torn"}) {
    auto o = layer("ipfs");
    o.credentials_file = dir / file;
    auto opened = hot_layers::open(system, {{"fast", o}}, records);
    ASSERT_FALSE(opened);
    EXPECT_NE(opened.error().message.find("'fast'"), std::string::npos);
    // A name that is no file may be the secret itself.
    EXPECT_EQ(opened.error().value, std::filesystem::exists(o.credentials_file) ? o.credentials_file : "");
    EXPECT_EQ(to_string(opened.error()).find("very-secret"), std::string::npos);
  }
}
