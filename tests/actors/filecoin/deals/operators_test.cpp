// Which providers are one operator, and what selection makes of operators, faults and retrieval checks.
#include "actors/model/providers/select.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"

namespace weir::test {
namespace {

provider offering(std::uint64_t id, std::vector<std::string> multiaddrs = {}) {
  provider p;
  p.id = address::from_id(id);
  p.multiaddrs = std::move(multiaddrs);
  p.reachable = true;
  p.price = token_amount{id};
  return p;
}

bool one_operator(const provider& a, const provider& b) {
  const operator_groups groups{std::vector{a, b}};
  return groups.of(a.id) == groups.of(b.id);
}

TEST(operator_groups, a_host_is_shared_whatever_the_port_except_on_loopback) {
  auto at = [](const char* a, const char* b) { return one_operator(offering(1, {a}), offering(2, {b})); };
  EXPECT_TRUE(at("/dns/SP.example./tcp/443/wss", "/dns4/sp.example/tcp/80/http"));
  EXPECT_TRUE(at("/ip4/203.0.113.7/tcp/1", "/ip4/203.0.113.7/tcp/2"));
  EXPECT_TRUE(at("/dns/localhost/tcp/1/http", "/ip4/127.0.0.1/tcp/1/http"));
  EXPECT_TRUE(at("/dns/127.example/tcp/1", "/dns/127.example/tcp/2"));
  EXPECT_FALSE(at("/ip4/127.0.0.1/tcp/1", "/ip4/127.0.0.1/tcp/2"));
  EXPECT_FALSE(at("/ip6/::1/tcp/1", "/ip6/::1/tcp/2"));
  EXPECT_FALSE(at("/dns/a.example/tcp/443", "/dns/b.example/tcp/443"));
  EXPECT_FALSE(one_operator(offering(1), offering(2))) << "empty fields are not shared";
}

TEST(operator_groups, peer_ids_owners_and_workers_link_providers_transitively) {
  std::vector all{offering(5), offering(4), offering(3), offering(2), offering(1)};
  all[0].peer_id = all[1].peer_id = "peer";
  all[1].owner = all[2].owner = address::from_id(90);
  all[2].worker = all[3].owner = address::from_id(91);
  const operator_groups groups{all};
  for (std::size_t i = 0; i < 4; ++i)
    EXPECT_EQ(groups.of(all[i].id), address::from_id(2));
  EXPECT_EQ(groups.of(all[4].id), address::from_id(1));
}

TEST(provider_health, a_repair_tries_others_before_the_provider_that_has_refused) {
  std::vector known{offering(1), offering(2)};
  known[0].refused_at = epoch{1000};
  known[0].avoid_until = epoch{1240};
  selection_request wanted{.wanted = 1};
  const epoch now{1000 + 30 * epochs_per_day};
  EXPECT_EQ(choose(wanted, known, {}, now).chosen.at(0).id, known[0].id);
  wanted.trials.is_upkeep = true;
  EXPECT_EQ(choose(wanted, known, {}, now).chosen.at(0).id, known[1].id);
  wanted.exclude = {known[1].id};
  EXPECT_EQ(choose(wanted, known, {}, now).chosen.at(0).id, known[0].id);
}

TEST(provider_health, a_repair_tries_others_before_a_trusted_provider_that_fails_its_checks) {
  std::vector known{offering(1), offering(2)};
  const epoch now{1000};
  known[0].checks_failing_since = known[0].check_failed_at = now;
  selection_request wanted{.wanted = 1};
  wanted.terms.trusted = {known[0].id};
  EXPECT_EQ(choose(wanted, known, {}, now).chosen.at(0).id, known[0].id);
  wanted.trials.is_upkeep = true;
  EXPECT_EQ(choose(wanted, known, {}, now).chosen.at(0).id, known[1].id);
}

std::vector<std::uint64_t> chosen_ids(const std::vector<provider>& known, std::uint32_t wanted, epoch now) {
  std::vector<std::uint64_t> ids;
  for (const auto& p : choose({{}, 1024, wanted, {}, false, {}}, known, {}, now).chosen)
    ids.push_back(p.id.id());
  return ids;
}

TEST(provider_domains, another_registered_domain_goes_first_and_the_same_one_is_still_used) {
  const std::vector known{offering(1, {"/dns/a.acme.co.uk/tcp/443"}), offering(2, {"/dns4/B.Acme.co.uk./tcp/443"}),
                          offering(3, {"/dns/a.bolt.co.uk/tcp/443"}), offering(4, {"/ip4/192.0.2.7/tcp/1"}),
                          offering(5, {"/ip4/198.51.2.7/tcp/1"})};
  EXPECT_EQ(chosen_ids(known, 5, epoch{100}), (std::vector<std::uint64_t>{1, 3, 4, 5, 2}));
}

TEST(provider_health, a_wholly_faulty_provider_is_not_chosen) {
  std::vector known{offering(1), offering(2)};
  known[0].sectors_live = known[0].sectors_faulty = known[1].sectors_live = 10;
  known[1].sectors_faulty = 9;
  EXPECT_EQ(chosen_ids(known, 2, epoch{100}), (std::vector<std::uint64_t>{2}));
}

TEST(provider_health, failing_checks_rank_last_then_exclude_and_are_forgotten_after_a_month) {
  std::vector known{offering(1), offering(2)};
  const epoch since{100};
  known[0].checks_failing_since = known[0].check_failed_at = since;
  EXPECT_EQ(chosen_ids(known, 2, since), (std::vector<std::uint64_t>{2, 1}));
  known[0].check_failed_at = since + epochs_per_day;
  EXPECT_EQ(chosen_ids(known, 2, since + epochs_per_day), (std::vector<std::uint64_t>{2}));
  EXPECT_EQ(chosen_ids(known, 2, since + 32 * epochs_per_day), (std::vector<std::uint64_t>{1, 2}));
}

struct operator_placement : promise {
  /// The first three providers have one owner.
  void start_with(int count) {
    add_providers(count);
    for (std::size_t i = 0; i < 3; ++i)
      chain->miners[i].owner = address::from_id(90);
    start();
  }
  std::size_t copies_with_first_operator() const {
    return static_cast<std::size_t>(std::ranges::count_if(good_providers(), [](auto& id) { return id.id() < 1003; }));
  }
};

TEST_F(operator_placement, one_operator_gets_one_copy_and_no_replacement_of_another) {
  start_with(9);
  pack();
  settle();
  EXPECT_EQ(good_providers().size(), 6U);
  EXPECT_EQ(copies_with_first_operator(), 1U);
  for (const auto& d : all<deal>())
    if (d.provider == address::from_id(1005))
      chain->slash(d.id);
  live(10);
  EXPECT_EQ(good_providers().size(), 6U);
  EXPECT_TRUE(good_providers().contains(address::from_id(1008)));
}

TEST_F(operator_placement, too_few_operators_are_explained) {
  start_with(6);
  pack();
  settle();
  EXPECT_EQ(good_providers().size(), 4U);
  EXPECT_NE(all<piece>().at(0).problem.message.find("same operator as"), std::string::npos);
}

TEST_F(operator_placement, old_deals_with_one_operator_are_not_replaced) {
  packed(9);
  settle();
  transaction_builder t;
  ASSERT_TRUE(records->snapshot()->each<deal>([&](const stored<deal>& d) {
    auto old = d.value;
    old.replaceable = false;
    t.update(d, old);
  }));
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, std::move(t).take()));
  for (std::size_t i = 0; i < 6; ++i)
    chain->miners[i].owner = address::from_id(90);
  restart();
  for (int day = 0; day < 10; ++day)
    pass(epochs_per_day);
  EXPECT_EQ(get<provider>(address::from_id(1005)).owner, address::from_id(90));
  EXPECT_EQ(all<deal>().size(), 6U);
}

} // namespace
} // namespace weir::test
