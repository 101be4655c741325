// The gateway of a running node: whose contents it gives to whom, and what verifying clients get.
#include "storage/hash/block_cid.hpp"
#include "storage/hash/digest.hpp"
#include "tests/node/runtime/node_fixture.hpp"

namespace weir {
namespace {

struct gateway : testing::Test {
  gateway() {
    c = node.add("tree", {{"a/big", std::string(2'500'000, 'b')}, {"c", "c"}});
    root = c["cid"].text;
  }
  test::answer ask(const std::string& what, http::headers fields = {}, const char* verb = "GET") {
    return node.call(verb, "/ipfs/" + what, "", std::move(fields), "gateway");
  }

  test::temp_dir folder;
  test::running_node node{folder.path()};
  json::value c;
  std::string root;
};

TEST_F(gateway, somebody_elses_content_does_not_exist) {
  http::headers alice{{"Authorization", "Bearer " + node.post("/tokens", R"({"name":"alice"})").json["token"].text}};
  auto mine = node.add("mine", {{"", "x"}})["cid"].text;
  for (auto form : {"", "?format=raw", "?format=car"})
    EXPECT_EQ(ask(mine + form, alice).status, 404) << form;
  auto upload = "/api/v1/uploads/" + node.call("POST", "/api/v1/uploads", R"({"name":"hers"})", alice).json["id"].text;
  EXPECT_EQ(node.call("PUT", upload + "/files/", "x", alice).status, 201);
  EXPECT_EQ(node.call("POST", upload + "/commit", "{}", alice).status, 201);
  for (auto form : {"", "?format=raw"})
    EXPECT_EQ(ask(mine + form, alice).body, "x") << "she has the same";
}

TEST_F(gateway, who_verifies_gets_blocks_and_cars_from_the_gateway) {
  auto block = ask(root, {{"Accept", "application/vnd.ipld.raw"}});
  EXPECT_EQ(block.fields.get("content-type"), "application/vnd.ipld.raw");
  EXPECT_EQ(block.fields.get("content-disposition"), "attachment; filename=\"" + root + ".bin\"");
  EXPECT_TRUE(verify_block(*cid::parse(root), as_bytes(block.body)));
  auto below = node.get("/contents/" + c["id"].text + "/files?path=a").json["entries"].items.at(0)["cid"].text;
  EXPECT_TRUE(verify_block(*cid::parse(below), as_bytes(ask(below + "?format=raw").body))) << "it goes on from there";
  auto car = ask(root + "?format=car");
  EXPECT_TRUE(car.fields.get("content-type").value_or("").starts_with("application/vnd.ipld.car; version=1"));
  EXPECT_TRUE(car.body == node.call("GET", "/api/v1/contents/" + c["id"].text + "/car").body);
  auto one = ask(root + "?format=car&dag-scope=block");
  EXPECT_LT(one.body.size(), car.body.size());
  EXPECT_NE(one.fields.get("etag"), car.fields.get("etag"));
  EXPECT_EQ(ask(root + "?format=car", {}, "HEAD").status, 200);
  for (auto other : {"?format=dag-json", "?format=car&dag-scope=most", "/c?format=zip"})
    EXPECT_EQ(ask(root + other).status, 406) << other;
  EXPECT_EQ(ask(cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes("none"))).text() + "?format=raw").status,
            404);
  EXPECT_EQ(ask(root + "/c", {{"Accept", "text/html, */*"}}).body, "c");
}

TEST_F(gateway, a_block_has_two_names) {
  auto old = cid::v0(cid::parse(root)->digest()).text();
  EXPECT_EQ(ask(old + "/c").body, "c");
  auto car = ask(old + "?format=car").body;
  EXPECT_FALSE(car.empty());
  EXPECT_EQ(car.find(as_text(cid::parse(root)->data())), std::string::npos) << "by the name that was asked for";
}

} // namespace
} // namespace weir
