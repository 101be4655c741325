// Several have the same bytes: what a command by CID does to whose.
#include "node/cli/program/run.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <fstream>
#include <sstream>

namespace weir {
namespace {

struct owners_of_a_cid : testing::Test {
  owners_of_a_cid() {
    std::ofstream{folder / "logo"} << "the same bytes";
    bob = node.post("/tokens", R"({"name":"bob"})").json["token"].text;
    cid = add(bob);
  }
  int weir(std::vector<std::string> words, const std::string& token = {}) {
    out.str("");
    err.str("");
    words.insert(words.end(), {"--api", node.url("api")});
    if (!token.empty())
      words.insert(words.end(), {"--token", token});
    return cli::run(std::move(words), out, err);
  }
  std::string add(const std::string& token = {}) {
    EXPECT_EQ(weir({"add", folder / "logo", "--json"}, token), 0) << err.str();
    return (*json::parse(out.str()))["cid"].text;
  }
  std::string listed(const std::string& token = {}) {
    EXPECT_EQ(weir({"ls"}, token), 0) << err.str();
    return out.str();
  }

  test::temp_dir folder;
  test::running_node node{folder / "data"};
  std::ostringstream out, err;
  std::string bob, cid;
};

TEST_F(owners_of_a_cid, the_operator_removes_his_own) {
  EXPECT_EQ(weir({"rm", cid}), 1) << "he has none";
  EXPECT_NE(err.str().find("--owner bob"), std::string::npos) << err.str();
  add();
  ASSERT_EQ(weir({"rm", cid}), 0) << err.str();
  EXPECT_NE(listed(bob).find(cid), std::string::npos) << "bob's only copy is gone";
  ASSERT_EQ(weir({"rm", cid, "--owner", "bob"}), 0) << err.str();
  EXPECT_EQ(listed(bob).find(cid), std::string::npos);
}

TEST_F(owners_of_a_cid, an_id_means_that_one) {
  auto id = node.get("/contents").json["items"].items.at(0)["id"].text;
  ASSERT_EQ(weir({"rm", id}), 0) << err.str();
  EXPECT_EQ(listed(bob).find(cid), std::string::npos);
}

TEST_F(owners_of_a_cid, the_operator_sees_whose_it_is) {
  EXPECT_NE(listed().find("logo (of bob)"), std::string::npos) << out.str();
  EXPECT_EQ(listed(bob).find("(of"), std::string::npos) << out.str();
}

} // namespace
} // namespace weir
