// Configs over the remote API, and what the operator is told of all instances.
#include "node/support/wall_clock.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/rpc/ffs_fixture.hpp"

namespace weir {
namespace {

using test::remote_client;
using test::remote_ffs;

TEST_F(remote_ffs, configs_that_contradict_themselves_are_refused_by_their_rule) {
  auto one = make("one");
  auto s = login(admin, one.token);
  auto cid = stage(s, "x");
  auto call = s.getInstance().getStoring().pushRequest();
  call.setCid(cid.c_str());
  call.initConfig().initCold().setRepFactor(0);
  EXPECT_EQ(code_of(call.send()), "invalid-argument");
  auto check = s.getInstance().getReading().validateRequest();
  check.initConfig().initCold().setRepFactor(0);
  EXPECT_EQ(code_of(check.send()), "invalid-argument");
  auto amount = s.getInstance().getReading().validateRequest();
  amount.initConfig().initHot().setUnfreezeMaxPrice("much");
  EXPECT_EQ(code_of(amount.send()), "invalid-argument");
  auto payer = s.getInstance().getReading().validateRequest();
  payer.initConfig().initCold().setAddress("f01000");
  EXPECT_EQ(code_of(payer.send()), "invalid-argument") << "not an address of the instance";
  auto fine = s.getInstance().getReading().validateRequest();
  hot_only(fine.initConfig());
  EXPECT_EQ(code_of(fine.send()), "");
  auto limits = manager.changeInstanceRequest();
  limits.setId(one.id.c_str());
  limits.initLimits().setSpend("much");
  EXPECT_EQ(code_of(limits.send()), "invalid-argument");
}

TEST_F(remote_ffs, what_a_config_of_the_schema_leaves_out_is_the_built_in_default) {
  auto one = make("one");
  auto s = login(admin, one.token);
  auto set = s.getInstance().getAdmin().setDefaultConfigRequest();
  set.initConfig();
  auto now = set.send().wait(io.waitScope);
  ffs::cid_config built_in;
  auto cold = now.getConfig().getCold();
  EXPECT_EQ(now.getConfig().getHot().getEnabled(), built_in.hot.enabled);
  EXPECT_EQ(now.getConfig().getHot().getAddTimeout(), built_in.hot.add_timeout);
  EXPECT_EQ(cold.getEnabled(), built_in.cold.enabled);
  EXPECT_EQ(cold.getRepFactor(), built_in.cold.rep_factor);
  EXPECT_EQ(cold.getDealMinDuration(), built_in.cold.deal_min_duration);
  EXPECT_EQ(cold.getDealStartOffset(), built_in.cold.deal_start_offset);
  EXPECT_EQ(cold.getFastRetrieval(), built_in.cold.fast_retrieval);
  EXPECT_EQ(now.getConfig().getRepairable(), built_in.repairable);
}

TEST_F(remote_ffs, the_operators_calls) {
  auto one = make("one");
  auto again = manager.createInstanceRequest();
  again.setName("one");
  EXPECT_EQ(code_of(again.send()), "already-exists");
  auto rename = manager.changeInstanceRequest();
  rename.setId(one.id.c_str());
  rename.setName("first");
  rename.initLimits().setJobs(7);
  auto changed = rename.send().wait(io.waitScope);
  EXPECT_EQ(changed.getInfo().getName(), "first");
  EXPECT_EQ(changed.getInfo().getLimits().getJobs(), 7u);
  auto list = manager.listInstancesRequest().send().wait(io.waitScope);
  ASSERT_EQ(list.getItems().size(), 1u);
  EXPECT_EQ(list.getItems()[0].getOwner(), ("ffs/" + one.id).c_str());
  auto s = login(admin, one.token);
  auto cid = stage(s, "forgotten");
  EXPECT_EQ(manager.listPinnedRequest().send().wait(io.waitScope).getItems().size(), 1u);
  auto collect = manager.collectStagedRequest();
  collect.setOlderThan(0);
  auto gone = collect.send().wait(io.waitScope);
  ASSERT_EQ(gone.getRemoved().size(), 1u);
  EXPECT_EQ(gone.getRemoved()[0], cid.c_str());
}

/// More than are looked at in one turn of the node's loop.
TEST_F(remote_ffs, all_that_instances_hold_is_told) {
  constexpr unsigned many = 4'500;
  auto owner = ffs::owner_of(instance_id{make("one").id});
  node.node.reset();
  {
    auto store = *records::record_store::open(folder / "records");
    records::transaction_builder t;
    for (unsigned i = 0; i < many; ++i) {
      content c;
      c.id = content_id{make_uuid()};
      c.owner = owner;
      c.cid = cid::v1(codec::raw, hash_code::identity, as_bytes(std::to_string(i)));
      c.use = content_use::stage;
      c.local = false;
      t.create(c);
    }
    ASSERT_TRUE(store->commit(t.take(), wall_clock()));
  }
  node.node = *runtime::start(node.options);
  remote_client again{io, socket()};
  auto told = login(again).getManager().listPinnedRequest().send().wait(io.waitScope);
  EXPECT_EQ(told.getItems().size(), many);
}

TEST_F(remote_ffs, an_address_signs_for_its_instance_alone) {
  auto one = make("one"), two = make("two");
  auto s = login(admin, one.token), t = login(admin, two.token);
  auto create = s.getInstance().getWallets().createRequest();
  create.setName("second");
  create.setMakeDefault(true);
  auto wallet = create.send().wait(io.waitScope);
  EXPECT_TRUE(wallet.getWallet().getIsDefault());
  auto message = kj::StringPtr{"words"}.asBytes();
  auto sign = s.getInstance().getWallets().signRequest();
  sign.setAddress(wallet.getWallet().getAddress());
  sign.setMessage(message);
  auto signature = sign.send().wait(io.waitScope);
  auto check = t.getReading().verifyRequest();
  check.setAddress(wallet.getWallet().getAddress());
  check.setMessage(message);
  check.setSignature(signature.getSignature());
  EXPECT_TRUE(check.send().wait(io.waitScope).getValid());
  auto theirs = t.getInstance().getWallets().signRequest();
  theirs.setAddress(wallet.getWallet().getAddress());
  theirs.setMessage(message);
  EXPECT_EQ(code_of(theirs.send()), "not-found");
}

} // namespace
} // namespace weir
