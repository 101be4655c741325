// What keeps the bill predictable: piece sizes, padding approval, the budget, estimates and named providers.
#include "actors/filecoin/deals/maker/estimate.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/providers/approval.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"
#include "tests/actors/support/bucket_requests.hpp"

namespace weir::test {
namespace {

constexpr std::uint64_t mib = 1 << 20;

address miner(std::uint64_t number) {
  return address::from_id(1000 + number);
}

struct bill : promise {
  void on_real_network() { options.pieces.follow_asks = options.pieces.approve_padding = true; }
  void set_min_piece(std::uint64_t size) {
    for (auto& [id, p] : providers->all)
      p.min_piece = size;
  }
  void set_offline(bool offline) {
    for (auto& [id, p] : providers->all)
      p.offline = offline;
  }
  content add_and_close(const bytes& data, std::uint32_t copies = 2) {
    auto c = upload("data", data, {}, copies);
    EXPECT_TRUE(close_global());
    live(4); // time for the escrow message
    return c;
  }
  std::vector<piece> live_pieces() const {
    auto found = all<piece>();
    std::erase_if(found, [](const piece& p) { return p.state == piece_state::retired; });
    return found;
  }
  void approve(const cid& id) {
    auto t = approve_piece(*records->snapshot(), id);
    ASSERT_TRUE(t);
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, std::move(*t).take()));
    run();
  }
  /// Into a new bucket with this filter, which is then closed.
  content add_with(const provider_filter& filter, const bytes& data) {
    auto name = next_uuid();
    auto b = ask_creator(*this, create_bucket{owner_id{"local"}, name, 0, 0, 0, filter});
    auto c = upload("data", data, name, 2);
    EXPECT_TRUE(ask_creator(*this, close_bucket{{}, b->id, {}}));
    live(4);
    return c;
  }
  token_amount total_price() const {
    token_amount sum;
    for (const auto& d : all<deal>())
      sum = sum + funds_of(d);
    return sum;
  }
};

TEST_F(bill, a_bucket_is_packed_only_after_the_first_asks) {
  options.pieces.follow_asks = true;
  add_providers(2);
  set_min_piece(mib);
  chain->slow_list = true;
  start();
  add_and_close(random_bytes(1000));
  EXPECT_TRUE(all<piece>().empty());
  chain->slow_list = false;
  ASSERT_TRUE(ask<tipset>(chain_handle, chain::get_head{})); // releases the list
  live(4);
  ASSERT_EQ(all<piece>().size(), 1U);
  EXPECT_EQ(all<piece>()[0].padded_size, mib);
}

TEST_F(bill, providers_that_are_too_expensive_do_not_decide_the_size) {
  add_providers(8);
  for (std::uint64_t i = 6; i < 8; ++i)
    providers->all.at(miner(i)).min_piece = mib;
  for (std::uint64_t i = 0; i < 6; ++i)
    providers->all.at(miner(i)).price = token_amount{90'000'000'000};
  start();
  add_and_close(random_bytes(1000));
  ASSERT_EQ(all<piece>().size(), 1U);
  EXPECT_EQ(good_providers(), (std::set{miner(6), miner(7)}));
}

TEST_F(bill, a_piece_below_every_minimum_is_repacked) {
  add_providers(2);
  set_min_piece(mib);
  set_offline(true);
  start();
  auto data = random_bytes(1000);
  auto c = add_and_close(data);
  auto small = all<piece>().at(0);
  ASSERT_LT(small.padded_size, mib);
  set_offline(false);
  live(10);
  settle();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_EQ(all<deal>().size(), 2U);
  ASSERT_EQ(live_pieces().size(), 1U);
  EXPECT_EQ(get<bucket>(small.bucket).pieces, std::vector{live_pieces()[0].cid});
  EXPECT_FALSE(get<piece>(small.cid).local);
  EXPECT_EQ(*read_all(c.id, read_from::local), data);
  EXPECT_EQ(*read_all(c.id, read_from::provider), data);
}

TEST_F(bill, a_piece_above_every_maximum_is_split) {
  options.pieces.follow_asks = true;
  add_providers(2);
  for (auto& [id, p] : providers->all)
    p.max_piece = 2 * mib;
  set_offline(true);
  start();
  auto data = random_bytes(2 * mib + 5000);
  auto c = add_and_close(data);
  ASSERT_EQ(all<piece>().at(0).padded_size, 4 * mib);
  set_offline(false);
  live(10);
  settle();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_EQ(live_pieces().size(), 2U);
  EXPECT_EQ(*read_all(c.id, read_from::provider), data);
}

TEST_F(bill, a_renewal_repacks_when_the_minimum_has_risen_and_the_old_deals_count_meanwhile) {
  add_providers(2);
  start();
  auto c = add_and_close(random_bytes(1000));
  settle();
  set_min_piece(mib);
  pass(300);
  EXPECT_EQ(all<piece>().size(), 1U) << "copies that count are not paid for again";
  pass(options.deals.duration - options.deals.renew_before);
  live(4);
  EXPECT_EQ(live_pieces().size(), 2U);
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_EQ(deal_states()[deal_state::proposed], 2);
  settle();
  ASSERT_EQ(live_pieces().size(), 1U);
  EXPECT_EQ(live_pieces()[0].padded_size, mib);
}

TEST_F(bill, a_mostly_empty_piece_waits_for_approval_across_a_restart) {
  on_real_network();
  add_providers(2);
  set_min_piece(mib);
  start();
  auto c = add_and_close(random_bytes(100'000));
  restart();
  pass(300);
  EXPECT_TRUE(all<deal>().empty());
  EXPECT_TRUE(chain->pushed.empty()) << "nothing goes into escrow";
  auto waiting = get<content>(c.id).problem;
  EXPECT_EQ(waiting.code, errc::needs_approval);
  approve(all<piece>().at(0).cid);
  settle();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_NE(waiting.message.find(total_price().fil()), std::string::npos) << waiting.message;
}

TEST_F(bill, allowing_padding_for_the_node_releases_waiting_pieces) {
  on_real_network();
  add_providers(2);
  set_min_piece(mib);
  start();
  add_and_close(random_bytes(1000));
  options.pieces.approve_padding = false;
  restart();
  live(4);
  EXPECT_EQ(all<deal>().size(), 2U);
  EXPECT_FALSE(all<piece>().at(0).awaits_approval);
}

TEST_F(bill, later_contents_join_the_waiting_piece_until_it_is_worth_its_deals) {
  on_real_network();
  add_providers(2);
  set_min_piece(mib);
  start();
  std::map<content_id, bytes> added;
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(all<deal>().empty());
    auto data = random_bytes(40'000);
    added[add_and_close(data).id] = data;
    ASSERT_EQ(live_pieces().size(), 1U);
    EXPECT_EQ(live_pieces()[0].contents, added.size());
  }
  for (const auto& p : all<piece>())
    EXPECT_EQ(p.local, p.state != piece_state::retired);
  restart();
  settle();
  EXPECT_EQ(all<deal>().size(), 2U);
  for (const auto& [id, data] : added) {
    EXPECT_EQ(get<content>(id).state, content_state::active);
    EXPECT_EQ(*read_all(id, read_from::local), data);
    EXPECT_EQ(*read_all(id, read_from::provider), data);
  }
}

TEST_F(bill, a_crash_at_any_step_of_joining_loses_nothing) {
  on_real_network();
  add_providers(2);
  set_min_piece(mib);
  start();
  std::map<content_id, bytes> added;
  for (int steps = 0; steps < 80; steps += 4) {
    auto data = random_bytes(500);
    auto c = upload("data", data, {}, 2);
    added[c.id] = data;
    begin_close(*this, close_bucket{});
    run_messages(steps);
    crash();
    start();
    if (get<content>(c.id).state == content_state::in_bucket) {
      ASSERT_TRUE(close_global());
      run();
    }
    ASSERT_EQ(live_pieces().size(), 1U) << steps;
    for (const auto& [id, bytes] : added)
      ASSERT_EQ(read_all(id, read_from::local).value_or({}), bytes) << steps;
  }
}

TEST_F(bill, the_budget_buys_what_fits_and_the_rest_in_the_next_period) {
  add_providers(6);
  auto one = price_per_epoch(token_amount{1'000'000}, mib / 2) * token_amount{600'000};
  options.deals.budget = {one * token_amount{4} + token_amount{1}, 1000};
  start();
  auto c = pack();
  settle();
  EXPECT_EQ(all<deal>().size(), 4U);
  EXPECT_EQ(chain->escrow, one * token_amount{4});
  restart();
  pass(500);
  EXPECT_EQ(all<deal>().size(), 4U);
  EXPECT_EQ(get<content>(c.id).problem.code, errc::over_budget);
  pass(600);
  settle();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
}

TEST_F(bill, a_rejected_deal_does_not_use_the_budget) {
  add_providers(3);
  providers->all.at(miner(0)).refuse_with = "no";
  options.deals.budget = {price_per_epoch(token_amount{1'000'000}, mib / 2) * token_amount{1'200'000}, 100'000};
  start();
  add_and_close(random_bytes(300'000));
  EXPECT_EQ(good_providers(), (std::set{miner(1), miner(2)}));
}

TEST_F(bill, the_estimate_is_what_the_deals_then_cost) {
  on_real_network();
  options.pieces.max_piece = 2 * mib;
  add_providers(3);
  set_min_piece(mib / 2);
  providers->all.at(miner(0)).price = token_amount{7'000'000};
  start();
  std::vector<content> contents;
  for (std::size_t size : {1000U, 2000U, 200'000U, 700'000U})
    contents.push_back(upload("data", random_bytes(size), {}, 2));
  auto estimate = estimate_batches(*records->snapshot(), {&contents, 1},
                                   {options.pieces, options.limits, options.deals, chain->head});
  ASSERT_TRUE(estimate);
  ASSERT_TRUE(close_global());
  live(12);
  std::uint64_t uploaded = 0;
  for (const auto& d : all<deal>())
    uploaded += d.transfer_size();
  EXPECT_EQ(estimate->pieces, all<piece>().size());
  EXPECT_EQ(estimate->upload_bytes, uploaded);
  EXPECT_EQ(estimate->cost, total_price());
  EXPECT_FALSE(estimate->cost.zero());
}

TEST_F(bill, a_refusal_by_curios_filters_renews_the_ask_and_blames_nobody) {
  add_providers(1);
  start();
  auto& curio = providers->all.at(miner(0));
  curio.refuse_with = "internal server error: failed to apply filters";
  curio.min_piece = mib;
  upload("data", random_bytes(1000), {}, 1);
  ASSERT_TRUE(close_global());
  for (int i = 0; i < 5 && all<deal>().empty(); ++i)
    live(1);
  ASSERT_EQ(deal_states()[deal_state::rejected], 1);
  curio.refuse_with.clear();
  live(8);
  EXPECT_EQ(get<provider>(miner(0)).deals_failed, 0U);
  EXPECT_EQ(first(deal_state::proposed).padded_size, mib);
}

TEST_F(bill, a_provider_that_refuses_its_own_ask_twice_is_avoided) {
  add_providers(1);
  providers->all.at(miner(0)).refuse_with = "internal server error: failed to apply filters";
  start();
  add_and_close(random_bytes(1000), 1);
  pass(125);
  live(4);
  pass(125);
  live(4);
  EXPECT_EQ(deal_states()[deal_state::rejected], 2);
}

TEST_F(bill, the_lists_of_node_and_bucket_both_apply) {
  add_providers(6);
  options.limits.excluded = {miner(2)};
  start();
  add_with({{miner(2), miner(3), miner(4), miner(5)}, {miner(3)}}, random_bytes(1000));
  EXPECT_EQ(good_providers(), (std::set{miner(4), miner(5)}));
}

TEST_F(bill, providers_outside_the_power_table_get_deals_only_when_they_are_named) {
  add_providers(4);
  chain->power[miner(0)] = chain->power[miner(1)] = {};
  start();
  add_and_close(random_bytes(1000), 4);
  EXPECT_EQ(good_providers(), (std::set{miner(2), miner(3)}));
  auto named = add_with({{miner(0), miner(1)}, {}}, random_bytes(1000));
  settle();
  EXPECT_EQ(get<content>(named.id).state, content_state::active);
  EXPECT_EQ(good_providers(), (std::set{miner(0), miner(1), miner(2), miner(3)}));
}

TEST_F(bill, the_node_may_name_providers_outside_the_power_table) {
  add_providers(4);
  chain->power[miner(0)] = {};
  options.limits.only = {miner(0), miner(3)};
  start();
  add_and_close(random_bytes(1000));
  EXPECT_EQ(good_providers(), (std::set{miner(0), miner(3)}));
}

TEST_F(bill, the_same_bytes_with_another_list_are_refused_until_the_first_is_removed) {
  add_providers(4);
  start();
  auto data = random_bytes(1000);
  auto first_added = add_with({{miner(0), miner(1)}, {}}, data);
  settle();
  auto second = add_with({{miner(2), miner(3)}, {}}, data);
  EXPECT_NE(get<content>(second.id).problem.message.find("another list"), std::string::npos);
  EXPECT_EQ(all<deal>().size(), 2U);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{first_added.owner, first_added.id}));
  pass(epochs_per_day);
  pass(2 * epochs_per_day);
  live(4);
  EXPECT_TRUE(good_providers().contains(miner(2)));
  EXPECT_TRUE(good_providers().contains(miner(3)));
}

TEST(provider_lists, are_parsed_strictly) {
  EXPECT_EQ(*parse_providers(split_provider_list("f01001, f01000,t01001")), (std::vector{miner(0), miner(1)}));
  for (const char* bad : {"f01000,", ",", " ", "1000", "f01000 f01001", "f1abjxfbp274xpdqcpuaykwkfb43omjotacm2p3za"})
    EXPECT_FALSE(parse_providers(split_provider_list(bad))) << bad;
  EXPECT_FALSE(parse_provider_filter({"f01000"}, {"f01000"}));
}

} // namespace
} // namespace weir::test
