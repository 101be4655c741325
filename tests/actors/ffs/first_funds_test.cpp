// The address of a new instance gets its first funds from the node: once, and deals wait for them.
#include "actors/filecoin/wallet/outbox.hpp"
#include "actors/model/wallet/requests.hpp"
#include "tests/actors/ffs/ffs_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::test {
namespace {

const auto first_sum = *token_amount::parse_fil("0.25 FIL");

struct first_funds_of_instances : ffs_fixture {
  address nodes;

  void SetUp() override {
    ffs_fixture::SetUp();
    nodes = *ask_service(*this, get_default_address{});
    chain->accounts[nodes] = *token_amount::parse_fil("100 FIL");
    for (auto& [id, p] : providers->all)
      p.price = token_amount{10'000'000};
  }

  /// As the node makes one.
  address make_paying(const instance_id& id) {
    auto own = ask_service(*this, create_address{id, "initial"})->addr;
    ffs::instance i;
    i.id = id;
    i.name = id.value;
    i.wallet = own;
    access_token t;
    t.hash = "hash of " + id.value;
    t.instance = id;
    auto made = ffs::create(*records->snapshot(), i, t);
    made->create(order_first_funds(id, own, first_sum, chain->head));
    caf::anon_send(gate, atom::commit_v, made->take()); // done when the messages run
    return own;
  }
  token_amount held(const address& of) { return chain->accounts[of]; }
  /// A reorganisation: nobody has their message any more, and the chain never saw the address. Its CID.
  cid take_back(const address& of) {
    cid id;
    for (auto& m : all<chain_message>())
      if (m.to == of)
        id = m.cid;
    chain->accounts.erase(of);
    chain->accounts[nodes] = chain->accounts[nodes] + first_sum;
    chain->landed.erase(id);
    chain->seen_messages.erase(id);
    --chain->nonce;
    return id;
  }
  void tell_of_reorganisation() { heads({{head_change::kind::revert, {chain->head, {}, 0}}}); }
  std::string log_of(const instance_id& of, const cid& id) {
    std::string words;
    for (auto& line : all<ffs::log_line>())
      if (line.instance == of && line.cid == id)
        words += line.message + "\n";
    return words;
  }
};

TEST_F(first_funds_of_instances, are_paid_once_wherever_the_node_crashes) {
  chain->slow = true;
  auto before = all<ffs::instance>().size();
  bool crashed = true;
  for (int moment = 0; crashed; ++moment) {
    auto own = make_paying(instance_id{"n" + std::to_string(moment)});
    run_messages(moment);
    crashed = run_once(); // else everything was done: the last time
    crash();
    start();
    for (int i = 0; i < 4; ++i) {
      live(1);
      chain->execute();
    }
    live(1);
    bool made = all<ffs::instance>().size() > before;
    before += made ? 1 : 0;
    EXPECT_EQ(held(own), made ? first_sum : token_amount{}) << moment;
  }
}

TEST_F(first_funds_of_instances, a_push_right_after_the_creation_waits_for_them) {
  chain->slow = true;
  instance_id fresh{"fresh"};
  auto own = make_paying(fresh);
  auto id = stage(fresh, random_bytes(5000));
  auto job = *push(fresh, id, both());
  live(3);
  EXPECT_EQ(job_of(fresh, job).state, job_state::in_progress) << job_of(fresh, job).err.message;
  EXPECT_NE(log_of(fresh, id).find("initial funds"), std::string::npos) << log_of(fresh, id);
  chain->slow = false;
  chain->execute();
  live(3);
  settle();
  EXPECT_EQ(job_of(fresh, job).state, job_state::done) << job_of(fresh, job).err.message;
  EXPECT_EQ(deals_of(fresh, id).at(0).client, own);
  EXPECT_LT(held(own), first_sum) << "somebody else paid";
}

TEST_F(first_funds_of_instances, come_when_the_node_has_money_and_until_then_it_says_what_lacks) {
  chain->accounts[nodes] = {};
  instance_id fresh{"fresh"};
  auto own = make_paying(fresh);
  auto id = stage(fresh, random_bytes(5000));
  auto job = *push(fresh, id, both());
  live(30);
  EXPECT_EQ(job_of(fresh, job).state, job_state::in_progress) << job_of(fresh, job).err.message;
  EXPECT_NE(log_of(fresh, id).find("lacks 0.251 FIL"), std::string::npos) << log_of(fresh, id);
  EXPECT_EQ(events(event_kind::wallet_low).size(), 1u) << "one alert";
  chain->accounts[nodes] = *token_amount::parse_fil("1 FIL");
  live(15);
  settle();
  EXPECT_EQ(job_of(fresh, job).state, job_state::done) << job_of(fresh, job).err.message;
  EXPECT_EQ(deals_of(fresh, id).at(0).client, own);
}

TEST_F(first_funds_of_instances, what_the_chain_refused_is_sent_again) {
  chain->refuses = "failed to check balance: not enough funds";
  auto own = make_paying(instance_id{"fresh"});
  live(3);
  EXPECT_TRUE(held(own).zero());
  chain->refuses.clear();
  live(3);
  EXPECT_EQ(held(own), first_sum);
}

TEST_F(first_funds_of_instances, that_a_reorganisation_takes_back_are_paid_again_once) {
  instance_id fresh{"fresh"};
  auto own = make_paying(fresh);
  live(2);
  ASSERT_EQ(held(own), first_sum);
  take_back(own);
  chain->slow = true;
  tell_of_reorganisation();
  auto id = stage(fresh, random_bytes(5000));
  auto job = *push(fresh, id, both());
  live(2);
  EXPECT_EQ(job_of(fresh, job).state, job_state::in_progress) << job_of(fresh, job).err.message;
  chain->slow = false;
  chain->execute();
  EXPECT_EQ(held(own), first_sum);
  live(12);
  settle();
  EXPECT_EQ(job_of(fresh, job).state, job_state::done) << job_of(fresh, job).err.message;
  EXPECT_EQ(held(nodes), *token_amount::parse_fil("99.75 FIL"));

  auto late = make_paying(instance_id{"late"});
  live(2);
  take_back(late);
  restart();
  live(2);
  EXPECT_EQ(held(late), first_sum) << "the node was down meanwhile";
  EXPECT_EQ(held(nodes), *token_amount::parse_fil("99.5 FIL"));
}

TEST_F(first_funds_of_instances, whose_nonce_another_message_has_after_a_reorganisation_are_ordered_anew) {
  auto own = make_paying(instance_id{"fresh"});
  live(2);
  auto id = take_back(own);
  ++chain->nonce;
  chain->seen_messages.insert(id);
  chain->replaced.insert(id);
  tell_of_reorganisation();
  live(2);
  EXPECT_TRUE(held(own).zero()) << "the other one may be taken back, too";
  live(static_cast<int>(chain->finality) + 3);
  EXPECT_EQ(held(own), first_sum);
  EXPECT_EQ(held(nodes), *token_amount::parse_fil("99.75 FIL"));
}

TEST_F(first_funds_of_instances, who_was_deleted_meanwhile_gets_nothing) {
  chain->accounts[nodes] = {};
  instance_id gone{"gone"};
  auto own = make_paying(gone);
  live(1);
  ASSERT_TRUE(ask<nothing>(domain_tree.ffs, ffs::drop_instance{gone}));
  chain->accounts[nodes] = *token_amount::parse_fil("1 FIL");
  live(5);
  EXPECT_TRUE(held(own).zero());
}

} // namespace
} // namespace weir::test
