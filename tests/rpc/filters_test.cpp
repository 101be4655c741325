// What the remote API is asked for: filters of lists and watches, configs.
#include "node/api/rpc/conversion.hpp"
#include "tests/rpc/rpc_fixture.hpp"

#include <capnp/message.h>

namespace weir {
namespace {

using test::remote_client;
using remote_filters = test::remote_test;

/// Each place of a name took memory and time at the watch hub, also of the same name.
TEST_F(remote_filters, have_a_limit_of_names) {
  auto a = node.post("/ffs/instances", R"({"name":"a"})").json;
  remote_client c{io, socket()};
  auto s = login(c, a["token"].text);
  auto name_all = [](auto list, const char* name) {
    for (unsigned i = 0; i < list.size(); ++i)
      list.set(i, name);
  };
  auto events = s.getReading().watchRequest();
  events.setWatcher(kj::heap<test::recorder>());
  name_all(events.initFilter().initKinds(100'000), "deal");
  EXPECT_EQ(code_of(events.send()), "too-large");
  auto jobs = s.getInstance().getReading().listJobsRequest();
  name_all(jobs.initFilter().initJobs(1001), "x");
  EXPECT_EQ(code_of(jobs.send()), "too-large");
  auto long_ones = s.getInstance().getReading().listJobsRequest();
  name_all(long_ones.initFilter().initJobs(1000), std::string(200, 'x').c_str());
  EXPECT_EQ(code_of(long_ones.send()), "too-large");
  auto fine = s.getReading().watchRequest();
  fine.setWatcher(kj::heap<test::recorder>());
  name_all(fine.initFilter().initKinds(1000), "deal");
  EXPECT_EQ(code_of(fine.send()), "");
}

TEST_F(remote_filters, lists_are_as_of_the_revision_of_their_page) {
  node.post("/ffs/instances", R"({"name":"a"})");
  remote_client c{io, socket()};
  auto manager = login(c).getManager();
  auto before = manager.listInstancesRequest().send().wait(io.waitScope).getRevision();
  node.post("/ffs/instances", R"({"name":"b"})");
  auto list = manager.listInstancesRequest();
  list.initPage().setAt(before);
  auto then = list.send().wait(io.waitScope);
  ASSERT_EQ(then.getItems().size(), 1u);
  EXPECT_EQ(then.getItems()[0].getName(), "a");
  EXPECT_EQ(then.getRevision(), before);
  EXPECT_EQ(manager.listInstancesRequest().send().wait(io.waitScope).getItems().size(), 2u);
  auto deals = manager.listDealsRequest();
  deals.initPage().setAt(before);
  EXPECT_EQ(code_of(deals.send()), "invalid-argument") << "those know the present only";
}

/// Gives each field of a record another value than the one that it has.
struct field_changer {
  std::uint64_t last = 1;

  template <class T>
  void operator()(const char*, T& field, std::uint32_t = 1) {
    if constexpr (std::same_as<T, bool>)
      field = !field;
    else if constexpr (std::same_as<T, encryption_choice>)
      field = encryption_choice::on;
    else if constexpr (std::same_as<T, storage_choice>)
      field = storage_choice::warm;
    else if constexpr (std::integral<T>)
      field += static_cast<T>(++last);
    else if constexpr (std::same_as<T, address>)
      field = address::from_id(++last);
    else if constexpr (std::same_as<T, token_amount>)
      field = *token_amount::parse(std::to_string(++last));
    else if constexpr (std::same_as<T, std::string>)
      field = std::to_string(++last);
    else if constexpr (requires { field.emplace_back(); })
      for (int i = 0; i < 2; ++i)
        (*this)("", field.emplace_back());
    else
      T::fields(field, *this);
  }
};

template <class Record>
struct whole : Record {
  void describe(schema::builder& f) { f.record<Record>(*this); }
};

TEST(remote_records, a_config_and_a_quota_come_through_with_every_field) {
  capnp::MallocMessageBuilder message;
  ffs::cid_config config;
  field_changer change;
  change("", config);
  auto sent = message.initRoot<wire::CidConfig>();
  rpc::fill(sent, config);
  auto taken = rpc::decode<whole<ffs::cid_config>>(sent.asReader());
  ASSERT_TRUE(taken) << to_string(taken.error());
  EXPECT_EQ(static_cast<ffs::cid_config&>(*taken), config);

  ffs::quota quota;
  change("", quota);
  auto limits = message.initRoot<wire::Quota>();
  rpc::fill(limits, quota);
  auto back = rpc::decode<whole<ffs::quota>>(limits.asReader());
  ASSERT_TRUE(back) << to_string(back.error());
  EXPECT_EQ(std::tie(back->bytes, back->jobs, back->spend), std::tie(quota.bytes, quota.jobs, quota.spend));
}

} // namespace
} // namespace weir
