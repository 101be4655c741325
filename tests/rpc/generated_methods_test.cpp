// The generated Cap'n Proto methods cover the operation table, and the C++ client calls them.
#include "adapters/rpc/client/operations.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/rpc/generated_api.hpp"
#include "node/api/rpc/method_names.hpp"
#include "tests/rpc/client_fixture.hpp"

#include <algorithm>

namespace weir {
namespace {

/// The names of the operations that the generated schema has a method for.
std::set<std::string_view> operations_with_methods() {
  std::set<std::string_view> names;
  for (const auto& interface : rpc::generated_interfaces())
    for (const auto* op : interface.operations)
      if (op != nullptr)
        names.insert(op->name);
  return names;
}

bool is_watch_method(std::string_view name) {
  for (const auto interface : {capnp::Schema::from<wire::Reading>(), capnp::Schema::from<wire::InstanceReading>()})
    for (const auto method : interface.getMethods())
      if (name == interface.getShortDisplayName().cStr() + ("." + rpc::text(method.getProto().getName())))
        return true;
  return false;
}

TEST(capnp_methods, every_operation_has_a_method_or_an_exemption) {
  const auto served = operations_with_methods();
  const std::set<std::string_view> exemptions{"session", "devnet control", "foreign protocol"};
  const auto exceptions = rpc::method_exceptions();
  for (const auto& op : api::all_operations()) {
    const auto stated = std::ranges::find_if(exceptions, [&](const auto& e) { return e.covers(op); });
    if (stated == exceptions.end())
      EXPECT_TRUE(served.contains(op.name)) << op.name << " has no Cap'n Proto method. Run ./dev docs and build again.";
    else
      EXPECT_TRUE(exemptions.contains(stated->reason) || is_watch_method(stated->served_by)) << op.name;
  }
  for (const auto& e : exceptions)
    EXPECT_TRUE(std::ranges::any_of(api::all_operations(), [&](const auto& op) { return e.covers(op); }))
        << "No operation matches the exception " << e.operations;
}

using generated_client = test::client_library;

TEST_F(generated_client, calls_operations_as_the_owner_of_its_token) {
  const auto address = "unix:" + node.node->addresses().at("socket");
  auto admin = client::operations::open({.address = address});
  ASSERT_TRUE(admin) << to_string(admin.error());
  const auto user = admin->users_create([](auto& call) { call.initRequest().setName("ann"); });
  ASSERT_TRUE(user) << to_string(user.error());

  auto ann = client::operations::open({.address = address, .token = user->getToken().cStr()});
  ASSERT_TRUE(ann) << to_string(ann.error());
  const auto made = ann->collections_create([](auto& call) { call.initRequest().setName("notes"); });
  ASSERT_TRUE(made) << to_string(made.error());
  EXPECT_STREQ(made->getOwner().cStr(), "ann");
  const auto entry = ann->entries_put([](auto& call) {
    call.initRequest().setId("notes");
    call.getRequest().setPath("a");
    call.initBody(5);
  });
  ASSERT_TRUE(entry) << to_string(entry.error());
  EXPECT_EQ(entry->getSize(), 5U);

  const auto contents = ann->call(ann->api().getSession().getReading().listContentsRequest());
  ASSERT_TRUE(contents) << to_string(contents.error());
  EXPECT_EQ(contents->getItems().size(), 1U);
  const auto listed = ann->contents_list();
  ASSERT_TRUE(listed && listed->getItems().size() == 1);
  const auto found = ann->contents_get([&](auto& call) { call.initRequest().setId(listed->getItems()[0].getId()); });
  ASSERT_TRUE(found) << to_string(found.error());
  EXPECT_STREQ(found->getCid().cStr(), entry->getCid().cStr());
  EXPECT_TRUE(admin->wallets_list());
  EXPECT_EQ(ann->wallets_list().error().code, errc::forbidden);
  const auto batch = ann->entries_put_many([](auto& call) {
    auto request = call.initRequest();
    request.setId("notes");
    auto files = request.initFiles(2);
    files[0].setPath("a"); // which is taken
    files[1].setPath("b");
    files[1].setSize(5);
    request.initData(5);
  });
  ASSERT_TRUE(batch) << to_string(batch.error());
  EXPECT_STREQ(batch->getItems()[0].getCid().cStr(), "");
  EXPECT_STREQ(batch->getItems()[1].getCid().cStr(), entry->getCid().cStr());
  EXPECT_EQ(ann->users_list().error().code, errc::forbidden);
  EXPECT_EQ(client::operations::open({.address = address, .token = "weir_unknown"}).error().code,
            errc::unauthenticated);
}

} // namespace
} // namespace weir
