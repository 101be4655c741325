// Transfers to providers: counted for each token, given up when they stand still, limited by the rate.
#include "actors/model/deals/outages.hpp"
#include "actors/support/chain_view.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"

#include <fstream>

namespace weir::test {
namespace {

struct transfers : promise {
  /// Six proposed deals. All providers but the first have downloaded the piece.
  void propose() {
    options.transfers = {};
    options.deals.start_delay = 3 * epochs_per_day;
    packed(8);
    live(2);
    ASSERT_EQ(deal_states()[deal_state::proposed], 6);
    for (std::size_t n = 1; n < 6; ++n)
      download(nth(n), 0, size());
  }
  deal nth(std::size_t n) const { return all<deal>().at(n); }
  std::uint64_t size() const { return nth(0).transfer_size(); }
  result<hosted_piece> connect(const deal& d) {
    return ask<hosted_piece>(domain_tree.piece_host, piece_access{d.piece, d.transfer_token});
  }
  void download(const deal& d, std::uint64_t offset, std::uint64_t length) {
    auto file = connect(d);
    ASSERT_TRUE(file);
    ASSERT_TRUE(file->report(offset, length, false));
    file->report(offset, length, true);
  }
};

TEST_F(transfers, a_download_that_stands_still_for_an_hour_goes_to_another_provider) {
  propose();
  auto connection = connect(nth(0));
  download(nth(0), 0, 1000);
  live(100);
  download(nth(0), 1000, 1000);
  live(100);
  EXPECT_EQ(nth(0).state, deal_state::proposed) << "it moved 50 minutes ago";
  EXPECT_EQ(nth(0).bytes_served, 2000u);
  live(25);
  EXPECT_EQ(nth(0).state, deal_state::failed);
  EXPECT_TRUE(nth(0).transfer_stalled);
  EXPECT_EQ(connect(nth(0)).error().code, errc::unauthenticated);
  EXPECT_FALSE(connection->report(2000, size() - 2000, false)) << "an open connection gets no more bytes";
  ASSERT_EQ(all<deal>().size(), 7u);
  EXPECT_NE(nth(6).provider, nth(0).provider);
  EXPECT_EQ(nth(1).state, deal_state::proposed) << "it has the piece and may publish";
  EXPECT_EQ(nth(1).bytes_served, size());
}

TEST_F(transfers, a_provider_whose_download_failed_on_our_damaged_file_gets_the_piece_again) {
  options.transfers = {};
  options.deals.start_delay = 3 * epochs_per_day;
  packed(7);
  settle();
  providers->all.at(first(deal_state::active).provider).offline = true; // so the seventh is the only candidate
  slash_one();
  pass(epochs_per_day);
  live(3);
  const auto repair = first(deal_state::proposed);
  ASSERT_FALSE(repair.uuid.value.empty());
  download(repair, 0, 1000);
  const auto file = connect(repair);
  std::fstream{file->path, std::ios::in | std::ios::out | std::ios::binary}.seekp(2000).write("damage", 6);
  file->report(1000, 0, true); // a read has failed
  live(135);
  ASSERT_EQ(get<deal>(repair.uuid).state, deal_state::failed);
  EXPECT_EQ(first(deal_state::proposed).provider, repair.provider);
}

TEST_F(transfers, the_last_of_five_parallel_ranges_is_no_delivery) {
  propose();
  download(nth(0), size() / 5 * 4, size() - size() / 5 * 4);
  download(nth(0), 0, size() / 5);
  live(125);
  EXPECT_TRUE(nth(0).transfer_stalled);
}

TEST_F(transfers, ranges_in_any_order_and_across_a_restart_are_a_delivery) {
  propose();
  download(nth(0), 1000, 1000);
  restart();
  download(nth(0), 2000, size() - 2000);
  download(nth(0), 0, 1000);
  live(130);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  EXPECT_EQ(all<deal>().size(), 6u);
}

TEST_F(transfers, a_provider_is_blamed_when_others_could_download_meanwhile) {
  propose();
  live(5);
  download(nth(1), 0, 10);
  live(125);
  ASSERT_TRUE(nth(0).transfer_stalled);
  EXPECT_EQ(get<provider>(nth(0).provider).deals_failed, 1u);
}

TEST_F(transfers, after_a_crash_no_provider_is_blamed_and_a_complete_download_is_not_given_up) {
  propose();
  download(nth(0), 0, 1000);
  crash(); // before any count reached a record
  chain->head = chain->head + 500;
  start();
  live(100);
  EXPECT_EQ(nth(0).state, deal_state::proposed) << "the downtime does not count";
  download(nth(1), 0, 10);
  live(25);
  EXPECT_TRUE(nth(0).transfer_stalled);
  EXPECT_EQ(get<provider>(nth(0).provider).deals_failed, 0u);
  EXPECT_EQ(deal_states()[deal_state::failed], 1);
}

TEST_F(transfers, a_jump_of_the_clock_is_no_stall) {
  propose();
  pass(epochs_per_day);
  download(nth(0), 0, 1000);
  live(2);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  EXPECT_EQ(all<deal>().size(), 6u);
}

TEST_F(transfers, a_renewal_is_not_given_up_because_its_provider_has_the_piece_already) {
  propose();
  download(nth(0), 0, size());
  settle();
  pass(nth(0).end - options.deals.renew_before - chain->head + 1);
  live(3);
  ASSERT_EQ(all<deal>().size(), 12u);
  ASSERT_EQ(good_providers().size(), 6u);
  live(130);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  EXPECT_EQ(all<deal>().size(), 12u);
}

TEST_F(transfers, on_a_slow_link_each_deal_is_proposed_when_the_one_before_has_its_piece) {
  options.upload_limit = 32 << 10;
  options.pieces.min_piece = 1 << 25; // 17 minutes
  packed(6);
  live(2);
  pack();
  for (std::size_t n = 0; n < 4; ++n) {
    live(2);
    ASSERT_EQ(all<deal>().size(), n + 1);
    download(nth(n), 0, size());
  }
  EXPECT_NE(nth(0).piece, nth(1).piece) << "a first copy goes before a second one";
  EXPECT_NE(nth(2).piece, nth(3).piece);
}

TEST_F(transfers, a_member_without_heads_knows_the_present_only_while_its_leader_reports_them) {
  start();
  chain_view view{records, {.is_configured = true, .wall = [this] { return unix_ms{wall}; }}};
  view.on_head(epoch{1}, wall / 1000);
  view.on_connection_lost();
  view.follow_leader(epoch{1});
  EXPECT_FALSE(view.knows_present_head()) << "the leader may have lost the chain too";
  view.on_leader_head();
  EXPECT_TRUE(view.knows_present_head());
  wall += 600'000;
  EXPECT_FALSE(view.knows_present_head());
  view.on_leader_head();
  view.follow_self();
  EXPECT_FALSE(view.knows_present_head());
}

TEST_F(transfers, a_deal_that_fails_after_a_sleep_counts_only_against_a_provider_that_had_the_piece) {
  outside_world world;
  world.wall = [this] { return unix_ms{wall}; };
  propose();
  live(2);
  world.chain = std::make_shared<chain_view>(records, chain_view::options{.is_configured = true, .wall = world.wall});
  const auto hear_head = [&] { world.chain->on_head(epoch{1}, wall / 1000); };
  const auto changes = [&](std::size_t n) {
    const deal_moment at{nth(n).start, unix_ms{wall}};
    const auto t = end_market_deal(*records->snapshot(), world, nth(n).uuid, deal_state::failed,
                                   {errc::timeout, "Too late."}, options.deals, at);
    return t.ok() ? t->look().mutations.size() : 0;
  };
  wall = nth(0).created.value;
  hear_head();
  wall += 30'000;
  hear_head();
  const auto with_blame = changes(0);
  wall += 8 * 3'600'000;
  EXPECT_LT(changes(0), with_blame) << "before the next head";
  hear_head();
  EXPECT_LT(changes(0), with_blame);
  EXPECT_EQ(changes(1), with_blame);
}

/// The link goes down when the first intent is committed.
struct link_outage : promise {
  void dress(tree_parts& parts) override {
    parts.store = filter = sys.spawn([this](record_store_actor::pointer me) -> record_store_actor::behavior_type {
      return {
          [this, me](atom::commit verb, const transaction& t) -> caf::result<committed_ptr> {
            if (std::ranges::count(t.events, event_kind::deal_intended, &event::kind) > 0
                && !std::exchange(has_begun, true))
              set_link_down(true);
            return me->delegate(gate, verb, t);
          },
          [](const fold_log&) {},
          [this, me](atom::status verb) -> caf::result<record_store_status> { return me->delegate(gate, verb); },
      };
    });
  }
  void undress() override { stop(std::exchange(filter, {})); }
  void set_link_down(bool is_down) {
    chain->down = is_down;
    for (auto& [id, each] : providers->all)
      each.offline = is_down;
  }

  record_store_actor filter;
  bool has_begun = false;
};

TEST_F(link_outage, proposals_wait_for_the_link_and_no_provider_is_blamed) {
  packed(6);
  live(2);
  for (int minute = 0; minute < 60; ++minute)
    advance(std::chrono::minutes{1});
  EXPECT_EQ(deal_states()[deal_state::intended], 6);
  set_link_down(false);
  live(4);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  EXPECT_EQ(all<deal>().size(), 6U);
  for (const auto& each : all<provider>())
    EXPECT_EQ(each.deals_failed, 0U);
}

TEST_F(transfers, restarted_downloads_that_add_up_to_the_size_are_no_delivery) {
  propose();
  for (int attempt = 0; attempt < 3; ++attempt)
    download(nth(0), 0, size() / 2);
  live(25);
  restart();
  live(125);
  EXPECT_TRUE(nth(0).transfer_stalled);
  EXPECT_LT(nth(0).bytes_served, size());
  EXPECT_EQ(all<deal>().size(), 7u);
}

struct local_piece_host : promise {
  void dress(tree_parts& parts) override {
    parts.piece_url = [](const cid&) { return std::string{}; };
  }
};

TEST_F(local_piece_host, no_deal_is_proposed_while_providers_cannot_download) {
  const auto c = packed(6);
  live(4);
  EXPECT_TRUE(all<deal>().empty());
  EXPECT_NE(get<content>(c.id).problem.message.find("--public-url"), std::string::npos);
}

} // namespace
} // namespace weir::test
