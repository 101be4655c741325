// What an instance pins by itself beside what its configs keep hot.
#include "node/cli/program/run.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <sstream>

namespace weir {
namespace {

struct tenant_pins : testing::Test {
  test::temp_dir folder;
  test::running_node node{folder.path()};
  std::string id, token;

  void SetUp() override {
    auto made = node.post("/ffs/instances", R"({"name":"one"})").json;
    id = made["id"].text;
    token = made["token"].text;
  }
  test::answer mine(const std::string& verb, const std::string& path, const std::string& body = {}) {
    return node.call(verb, "/api/v1" + path, body, {{"Authorization", "Bearer " + token}});
  }
  json::value stage(const std::string& data) {
    auto upload = mine("POST", "/uploads", R"({"name":"x"})").json["id"].text;
    EXPECT_EQ(mine("PUT", "/uploads/" + upload + "/files/", data).status, 201);
    return mine("POST", "/uploads/" + upload + "/commit").json;
  }
  test::answer pin(const std::string& cid) { return mine("POST", "/pins", R"({"cid":")" + cid + R"("})"); }
  /// Pushes it without deals, and waits for the job.
  void push_hot(const std::string& cid, const std::string& hot) {
    std::ostringstream out, err;
    std::vector<std::string> words{
        "ffs", "push",    cid,          "--set", "cold.enabled=false", "--set", "hot.enabled=" + hot, "--token",
        token, "--watch", "--override", "--api", node.url("api")};
    ASSERT_EQ(cli::run(words, out, err), 0) << out.str() << err.str();
  }
  std::string hot_bytes(const std::string& cid) { return mine("GET", "/ffs/instances/me/cids/" + cid + "/data/").body; }
};

TEST_F(tenant_pins, a_push_says_when_its_deals_end_if_nobody_renews_them) {
  auto cid = stage("some bytes")["cid"].text;
  auto said = [&](const std::string& set) {
    std::ostringstream out, err;
    std::vector<std::string> words{"ffs", "push",    cid,   "--override", "--no-exec",    "--set",
                                   set,   "--token", token, "--api",      node.url("api")};
    EXPECT_EQ(cli::run(words, out, err), 0) << err.str();
    return err.str();
  };
  EXPECT_NE(said("cold.repFactor=2").find("end in about 183 days"), std::string::npos);
  for (auto kept : {"repairable=true", "cold.enabled=false", "cold.sharePiece=true"})
    EXPECT_EQ(said(kept), "") << kept;
}

TEST_F(tenant_pins, taking_a_pin_away_leaves_the_hot_copy) {
  auto cid = stage("some bytes")["cid"].text;
  push_hot(cid, "true");
  EXPECT_EQ(mine("GET", "/pins").json["items"].items.size(), 0u) << "what is hot is the config's";
  EXPECT_EQ(mine("DELETE", "/pins/" + cid).status, 404);
  ASSERT_EQ(pin(cid).status, 201);
  EXPECT_EQ(mine("DELETE", "/pins/" + cid).status, 204);
  EXPECT_EQ(hot_bytes(cid), "some bytes");
}

TEST_F(tenant_pins, the_operator_does_not_take_the_hot_copy_away) {
  auto cid = stage("some bytes")["cid"].text;
  push_hot(cid, "true");
  auto refused = node.call("DELETE", "/api/v1/pins/" + cid + "?owner=ffs/" + id);
  EXPECT_EQ(refused.json["code"].text, "precondition") << refused.body;
  EXPECT_EQ(hot_bytes(cid), "some bytes");
}

TEST_F(tenant_pins, switching_hot_off_leaves_the_pin) {
  auto cid = stage("some bytes")["cid"].text;
  ASSERT_EQ(pin(cid).status, 201);
  push_hot(cid, "true");
  push_hot(cid, "false");
  EXPECT_EQ(mine("GET", "/pins").json["items"].items.size(), 1u);
  EXPECT_EQ(pin(cid).status, 201) << "its blocks are here";
  EXPECT_EQ(mine("DELETE", "/pins/" + cid).status, 204);
}

TEST_F(tenant_pins, go_with_the_instance_and_so_does_its_bucket) {
  auto c = stage("some bytes");
  ASSERT_EQ(pin(c["cid"].text).status, 201);
  push_hot(c["cid"].text, "true");
  ASSERT_EQ(mine("POST", "/buckets", R"({"name":"its own"})").status, 201);
  ASSERT_EQ(node.call("DELETE", "/api/v1/ffs/instances/" + id).status, 204);
  EXPECT_EQ(node.get("/pins").json["items"].items.size(), 0u);
  EXPECT_EQ(node.get("/buckets").body.find("its own"), std::string::npos);
  EXPECT_EQ(node.post("/store/gc").status, 200);
  EXPECT_EQ(node.get("/store").json["packed"]["blocks"].u64(), 0u);
}

} // namespace
} // namespace weir
