// What was offloaded is repaired and renewed: its piece is fetched back, and
// stays until the new provider has it.
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

namespace fs = std::filesystem;

struct offloaded : domain_fixture {
  cid piece_id;

  void place_and_offload(int provider_count) {
    options.checks.scheduled = true; // a file goes only when the deals have passed a check
    add_providers(provider_count);
    start();
    auto c = upload("away", random_bytes(300'000), {}, 2);
    ASSERT_TRUE(close_global());
    settle();
    ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
    run();
    piece_id = all<piece>().at(0).cid;
    ASSERT_FALSE(fs::exists(file()));
  }
  fs::path file() const { return providers->piece_folder / (piece_id.text() + ".piece"); }
  void expect_everybody_got_it() {
    auto size = get<piece>(piece_id).unpadded_size();
    for (auto& d : all<deal>())
      EXPECT_TRUE(!is_good(d.state) || providers->all[d.provider].pieces[piece_id].size() == size) << d.uuid.value;
  }
};

TEST_F(offloaded, it_stays_for_the_new_provider_and_goes_when_all_are_active) {
  place_and_offload(4);
  for (int round = 0; round < 2; ++round) {
    slash_one();
    live(3);
    EXPECT_EQ(deal_states()[deal_state::proposed], 1);
    EXPECT_TRUE(fs::exists(file()));
    expect_everybody_got_it();
    settle();
    live(2);
    EXPECT_EQ(deal_states()[deal_state::active], 2);
    EXPECT_FALSE(fs::exists(file()));
  }
  EXPECT_EQ(events(event_kind::piece_restored).size(), 2u);
}

TEST_F(offloaded, it_is_not_fetched_again_and_again_while_nobody_takes_it) {
  place_and_offload(2);
  slash_one();
  providers->all.begin()->second.refuse_with = providers->all.rbegin()->second.refuse_with = "full";
  live(50);
  EXPECT_TRUE(fs::exists(file())) << "one provider is too few to lean on";
  EXPECT_EQ(events(event_kind::piece_restored).size(), 1u);
}

TEST_F(offloaded, it_stays_while_its_deals_are_renewed) {
  place_and_offload(4);
  auto old = all<deal>().at(0);
  pass(old.end - options.deals.renew_before - chain->head);
  live(3);
  EXPECT_EQ(events(event_kind::deal_renewed).size(), 2u);
  EXPECT_TRUE(fs::exists(file()));
  expect_everybody_got_it();
  settle();
  live(2);
  EXPECT_EQ(deal_states()[deal_state::active], 4);
  EXPECT_FALSE(fs::exists(file()));
}

/// As older versions left it.
TEST_F(offloaded, what_a_running_deal_needs_is_brought_back) {
  place_and_offload(4);
  slash_one();
  live(3);
  ASSERT_EQ(deal_states()[deal_state::proposed], 1);
  records::transaction_builder t;
  auto before = *records->snapshot()->get<piece>(piece_id);
  auto after = before.value;
  after.local = false;
  t.update(before, after);
  ASSERT_TRUE(records->commit(std::move(t).take(), unix_ms{wall}));
  fs::remove(file());
  restart();
  live(2);
  EXPECT_TRUE(fs::exists(file()));
}

} // namespace
} // namespace weir::test
