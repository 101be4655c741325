// What was offloaded is repaired and renewed: its piece is fetched back, and
// stays until the new provider has it.
#include "tests/actors/support/domain_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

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

/// The records of an offload whose deletion was interrupted, with checks that have just passed.
struct resumed_offload : offloaded {
  void SetUp() override {
    offloaded::SetUp();
    options.checks.scheduled = true;
    add_providers(2);
    start();
    upload("away", random_bytes(300'000), {}, 2);
    ASSERT_TRUE(close_global());
    settle();
    piece_id = all<piece>().at(0).cid;
  }
  void record_offload_and_restart() {
    const auto stored_content = *records->snapshot()->get<content>(all<content>().at(0).id);
    const auto stored_piece = *records->snapshot()->get<piece>(piece_id);
    auto c = stored_content.value;
    auto p = stored_piece.value;
    c.local = p.local = false;
    records::transaction_builder t;
    t.update(stored_content, c);
    t.update(stored_piece, p);
    ASSERT_TRUE(records->commit(t.take(), unix_ms{wall}));
    restart();
    live(2);
  }
  void stop_serving() {
    for (auto& [id, p] : providers->all)
      p.hides = true;
  }
  void dress(tree_parts& parts) override {
    parts.fetcher = own_link = sys.spawn([this](fetcher_actor::pointer me) -> fetcher_actor::behavior_type {
      return {[this, me](const fetch_range& q) -> caf::result<chunk> {
        if (is_overloaded)
          return to_caf(fail(errc::overloaded, "Too many downloads are running."));
        return me->delegate(fetcher, q);
      }};
    });
  }
  void undress() override { stop(std::exchange(own_link, {})); }

  fetcher_actor own_link;
  bool is_overloaded = false;
};

TEST_F(resumed_offload, checks_each_copy_once_and_then_deletes_the_file) {
  pass(epochs_per_day / 8);
  const auto ranges_before = providers->ranges;
  ASSERT_GT(ranges_before, 0); // of one check of each copy
  record_offload_and_restart();
  EXPECT_FALSE(fs::exists(file()));
  EXPECT_EQ(providers->ranges, 2 * ranges_before);
}

TEST_F(resumed_offload, keeps_the_file_if_the_providers_have_stopped_serving_since_their_checks) {
  pass(epochs_per_day / 8);
  stop_serving();
  record_offload_and_restart();
  EXPECT_TRUE(fs::exists(file()));
  EXPECT_TRUE(get<piece>(piece_id).local);
}

TEST_F(resumed_offload, keeps_the_file_after_a_restart_if_a_provider_has_failed_for_another_piece) {
  const auto other = upload("other", random_bytes(300'000), {}, 2);
  ASSERT_TRUE(close_global());
  settle();
  stop_serving();
  ASSERT_FALSE(read_all(other.id, read_from::provider));
  record_offload_and_restart();
  EXPECT_TRUE(fs::exists(file()));
}

TEST_F(resumed_offload, reports_a_check_that_cannot_run_and_tries_it_again) {
  pass(epochs_per_day / 8);
  is_overloaded = true;
  record_offload_and_restart();
  EXPECT_TRUE(fs::exists(file()));
  EXPECT_EQ(failing_services(*this), std::set<std::string>{"copy_confirmer"});
  is_overloaded = false;
  live(10);
  EXPECT_FALSE(fs::exists(file()));
  EXPECT_EQ(failing_services(*this), std::set<std::string>{});
}

TEST_F(resumed_offload, keeps_the_file_while_a_termination_is_not_final) {
  chain->finality = 900;
  chain->slash(all<deal>().at(0).id);
  live(2);
  ASSERT_EQ(deal_states()[deal_state::active], 2);
  record_offload_and_restart();
  EXPECT_TRUE(fs::exists(file()));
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
