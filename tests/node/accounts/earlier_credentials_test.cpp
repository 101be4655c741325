// Passwords and invitations as earlier releases stored them.
#include "adapters/json/build.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/node/runtime/node_fixture.hpp"

namespace weir {
namespace {

TEST(earlier_credentials, a_plain_invitation_code_and_an_unnormalized_password_still_work) {
  const std::string decomposed = "Gru\u0308\u00dfe aus Ko\u0308ln", composed = "Gr\u00fc\u00dfe aus K\u00f6ln";
  const std::string hash_of_decomposed =
      "$argon2id$v=19$m=19456,t=2,p=1$AZOKbrdl1Bt2SMDnDVza1A$cmQylWdVo0Otv4skAyGWMa4uMCVPYy8T3ealzAUzZjk";
  const test::temp_dir folder;
  test::running_node{folder.path()}.node.reset();
  {
    const auto store = records::record_store::open(folder.path() / "records");
    ASSERT_TRUE(store) << to_string(store.error());
    records::transaction_builder t;
    t.create(accounts::user{owner_id{"alice"}, false, hash_of_decomposed});
    t.create(accounts::invitation{"welcome"}).create(accounts::invitation{"withdrawn"});
    ASSERT_TRUE((*store)->commit(t.take(), unix_ms{1}));
  }
  test::running_node node{folder.path()};
  for (const auto& typed : {decomposed, composed})
    EXPECT_EQ(node.post("/login", json::object({{"name", "alice"}, {"password", typed}}).dump()).status, 201);
  EXPECT_EQ(node.post("/invitations", R"({"code":"welcome"})").status, 409);
  EXPECT_EQ(node.call("DELETE", "/api/v1/invitations/withdrawn").status, 204);
  auto register_as = [&](const char* name, const char* code) {
    return node.post("/register", json::object({{"name", name}, {"password", composed}, {"invitation", code}}).dump());
  };
  EXPECT_EQ(register_as("bob", "withdrawn").status, 404);
  EXPECT_EQ(register_as("bob", "welcome").status, 201);
  EXPECT_EQ(register_as("carol", "welcome").status, 409);
}

} // namespace
} // namespace weir
