// Repairs, renewals and offloading on a node whose disk holds only a few of its pieces.
#include "actors/model/budgets/user_budgets.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::test {
namespace {

struct small_disk : domain_fixture {
  static constexpr std::uint64_t piece_size = 256 << 10;
  std::uint64_t capacity = 1 << 30; ///< for the folder of pieces
  std::size_t max_files = 0;        ///< the most piece files that were seen at once
  std::vector<std::pair<content, bytes>> archive;

  void dress(tree_parts& parts) override {
    parts.free_disk = [this] {
      std::uint64_t used = 0;
      for (const auto& entry : std::filesystem::directory_iterator{dir / "pieces"})
        used += allocated_bytes(entry.path());
      return capacity - std::min(capacity, used);
    };
  }

  disk_account& disk() { return domain_tree.shelf.lock()->ledger().disk(); }
  std::size_t files() {
    const auto count = domain_tree.shelf.lock()->files().size();
    max_files = std::max(max_files, count);
    return count;
  }

  void store(int count) {
    options.checks.scheduled = true;
    add_providers(3);
    start();
    for (int i = 0; i < count; ++i) {
      const auto data = random_bytes(240'000);
      archive.emplace_back(upload("file " + std::to_string(i), data, {}, 2), data);
      ASSERT_TRUE(close_global());
      live(1);
    }
    settle();
    ASSERT_EQ(deal_states()[deal_state::active], 2 * count);
  }

  void store_and_offload(int count) {
    store(count);
    for (const auto& [c, data] : archive)
      ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{c.owner, c.id}));
    live(2);
    ASSERT_EQ(files(), 0U);
    max_files = 0;
  }

  /// The pieces with two active deals that were made after `since`, or with providers other than `lost`.
  std::size_t served_pieces(epoch since, const address& lost = {}) const {
    std::map<cid, int> counts;
    for (const auto& x : all<deal>())
      counts[x.piece] += x.state == deal_state::active && x.created_at >= since && x.provider != lost ? 1 : 0;
    return static_cast<std::size_t>(std::ranges::count_if(counts, [](const auto& entry) { return entry.second >= 2; }));
  }

  void run_round() {
    live(3);
    files();
    settle();
    files();
  }
};

TEST_F(small_disk, renewals_take_half_of_the_room_also_after_a_restart) {
  store_and_offload(7);
  capacity = 5 * piece_size;
  pass(all<deal>().at(0).end - options.deals.renew_before + 20 - chain->head);
  const auto begun = chain->head + -20;
  for (int round = 0; round < 12 && served_pieces(begun) < archive.size(); ++round) {
    run_round();
    if (round == 1)
      restart();
  }
  EXPECT_EQ(served_pieces(begun), archive.size());
  EXPECT_EQ(max_files, 2U);
  for (const auto& [c, data] : archive)
    EXPECT_EQ(read_all(c.id, read_from::local_or_provider).value_or({}), data);
}

TEST_F(small_disk, repairs_go_one_at_a_time_if_only_one_piece_fits) {
  store_and_offload(4);
  capacity = piece_size * 3 / 2;
  const auto lost = all<deal>().at(0).provider;
  providers->all.at(lost).offline = true;
  for (const auto& x : all<deal>())
    if (x.provider == lost)
      chain->slash(x.id);
  pass(1);
  pass(chain->finality + 1);
  for (int round = 0; round < 12 && served_pieces(epoch{0}, lost) < 4; ++round)
    run_round();
  EXPECT_EQ(served_pieces(epoch{0}, lost), 4U);
  EXPECT_EQ(max_files, 1U);
}

/// The owner `local` has no budget for the renewals of six pieces. Those of `bob` are due later.
struct small_disk_with_unpaid_data : small_disk {
  void renew_paid_pieces(std::size_t count, std::uint64_t room) {
    store_and_offload(6);
    const auto first_end = all<deal>().at(0).end;
    pass(5 * epochs_per_day);
    for (std::size_t i = 0; i < count; ++i) {
      const auto c = upload("paid", random_bytes(240'000), {}, 2, owner_id{"bob"});
      ASSERT_TRUE(close_global());
      settle();
      ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{c.owner, c.id}));
    }
    transaction_builder t;
    ASSERT_TRUE(budgets::set_user_budget(*records->snapshot(), {owner_id{"local"}, {}, 1000}, chain->head, t));
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
    live(2);
    capacity = room;
    live(1);
    pass(first_end - std::max(options.deals.renew_before, disk().renewal_lead()) + 20 - chain->head);
    const auto begun = chain->head;
    for (int day = 0; day < 10; ++day) {
      run_round();
      pass(epochs_per_day);
    }
    EXPECT_EQ(served_pieces(begun), count);
    for (const auto& [c, data] : archive)
      EXPECT_EQ(get<piece>(get<placement>({c.id, 0}).piece).problem.code, errc::over_budget);
  }
};

TEST_F(small_disk_with_unpaid_data, paid_renewals_go_on_and_unpaid_pieces_come_back_into_the_rest) {
  renew_paid_pieces(3, 6 * piece_size);
  EXPECT_GT(files(), 0U);
}

TEST_F(small_disk_with_unpaid_data, the_only_room_is_kept_for_a_paid_renewal) {
  renew_paid_pieces(1, piece_size * 3 / 2);
  EXPECT_EQ(files(), 0U);
}

TEST_F(small_disk_with_unpaid_data, the_only_room_is_used_if_nothing_can_be_paid) {
  renew_paid_pieces(0, piece_size * 3 / 2);
  EXPECT_EQ(files(), 1U);
}

TEST_F(small_disk, providers_that_seal_quickly_raise_no_alarm_for_a_long_start_delay) {
  options.deals.start_delay = 60 * epochs_per_day; // four of these in a row exceed the longest lead
  store_and_offload(4);
  capacity = piece_size * 3 / 2;
  pass(epochs_per_day);
  live(1);
  EXPECT_EQ(disk().forecast().lead, options.deals.duration / 3);
  EXPECT_EQ(disk().forecast().problem.message, "");
}

TEST_F(small_disk, a_piece_that_does_not_fit_is_reported_and_not_fetched) {
  store_and_offload(1);
  capacity = piece_size / 2; // another program has taken the rest
  live(1);
  EXPECT_EQ(disk().forecast().problem.code, errc::disk_full);
  const restore_piece request{all<piece>().at(0).cid};
  EXPECT_EQ(ask_service(*this, request).error().code, errc::disk_full);
  EXPECT_EQ(files(), 0U);
  capacity = 2 * piece_size;
  live(1);
  EXPECT_FALSE(disk().forecast().problem.any());
  EXPECT_TRUE(ask_service(*this, request));
}

TEST_F(small_disk, partial_downloads_of_other_pieces_give_way) {
  store_and_offload(2);
  const auto pieces = all<piece>();
  const auto partial = dir / "pieces" / (pieces[0].cid.text() + ".piece.fetch.part");
  std::ofstream{partial} << std::string(2 * piece_size, 'x');
  capacity = piece_size * 5 / 2;
  EXPECT_TRUE(ask_service(*this, restore_piece{pieces[1].cid}));
  EXPECT_FALSE(std::filesystem::exists(partial));
}

TEST_F(small_disk, renewals_start_early_enough_for_the_turnover) {
  options.deals.renew_before = 2 * epochs_per_day;
  store_and_offload(6);
  capacity = 2 * piece_size;
  live(1);
  const auto lead = disk().renewal_lead();
  EXPECT_GT(lead, 6 * epochs_per_day);
  pass(all<deal>().at(0).end - lead + 20 - chain->head);
  live(3);
  EXPECT_EQ(deal_states()[deal_state::proposed], 2);
}

TEST_F(small_disk, keep_free_offloads_only_as_much_as_it_needs) {
  options.keep_free = 2 * piece_size;
  store(4);
  EXPECT_EQ(files(), 4U);
  capacity = 5 * piece_size;
  live(3);
  EXPECT_EQ(files(), 3U);
  EXPECT_EQ(std::ranges::count(all<content>(), true, &content::local), 3);
}

TEST_F(small_disk, keep_free_keeps_what_no_provider_returns) {
  options.keep_free = 2 * piece_size;
  store(2);
  for (auto& entry : providers->all)
    entry.second.hides = true;
  capacity = 2 * piece_size;
  live(6);
  EXPECT_EQ(files(), 2U);
}

TEST_F(small_disk, a_bucket_closes_early_but_not_below_the_providers_minimum) {
  constexpr std::uint64_t mib = 1 << 20;
  add_providers(6);
  for (auto& entry : providers->all)
    entry.second.min_piece = 2 * mib;
  start();
  upload("first", random_bytes(100'000));
  ASSERT_TRUE(close_global());
  live(3); // the node has the asks now
  upload("second", random_bytes(3 * mib / 2));
  capacity = 2 * mib;
  EXPECT_EQ(disk().check_upload(mib / 2).error().code, errc::disk_full);
  live(1);
  EXPECT_EQ(events(event_kind::bucket_ready).size(), 1U);
  capacity = 1 << 30;
  upload("third", random_bytes(mib));
  capacity = 7 * mib / 2;
  EXPECT_TRUE(is_disk_wait(disk().check_upload(mib / 2).error()));
  live(1);
  EXPECT_EQ(events(event_kind::bucket_ready).size(), 2U);
}

TEST_F(small_disk, a_wait_for_room_outlasts_a_pause_of_the_machine) {
  constexpr std::uint64_t mib = 1 << 20;
  add_providers(3);
  start();
  capacity = 16 * mib;
  const auto packing = disk().reserve(disk_use::packing, 15 * mib); // its room will come back
  ASSERT_TRUE(packing);
  ASSERT_TRUE(is_disk_wait(disk().check_upload(2 * mib).error()));
  std::optional<result<bool>> has_waited;
  sys.spawn([&](caf::event_based_actor* sender) {
    domain_tree.directory->ask(sender, await_upload_room::service, {}, await_upload_room{2 * mib})
        .then([&has_waited](result<bool> answer) { has_waited = std::move(answer); });
  });
  run();
  ASSERT_FALSE(has_waited);
  wall += 3'600'000;
  advance(std::chrono::hours{1});
  ASSERT_TRUE(has_waited);
  EXPECT_TRUE(has_waited->value_or(false));
}

} // namespace
} // namespace weir::test
