#include "actors/accounts/users/requests.hpp"
#include "actors/model/providers/approval.hpp"
#include "actors/support/subscription.hpp"
#include "storage/datasets/file_list.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "tests/actors/recovery/catalog_fixture.hpp"
#include "tests/support/noise.hpp"

namespace weir::test {
namespace {

using stored_catalog = catalog_fixture;

TEST_F(stored_catalog, a_base_and_its_increments_equal_the_store) {
  start_with_seed();
  const auto first = pack("first");
  const auto dropped = upload("dropped", random_bytes(10));
  rename(first, "renamed");
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, dropped.id}));
  const auto second = pack("second");

  ASSERT_EQ(review().current.size(), 2U);
  const auto header = expect_chain_equals_store().last;
  ASSERT_EQ(header.earlier.size(), 1U);
  EXPECT_EQ(header.earlier[0].piece, piece_of(first).cid);
  ASSERT_EQ(header.placements.size(), 1U);
  EXPECT_EQ(header.placements[0].content, second.id);
  EXPECT_EQ(events(event_kind::catalog_written).size(), 2U);
  EXPECT_FALSE(review().pending_since);
}

TEST_F(stored_catalog, increments_that_outgrow_their_base_are_followed_by_a_base) {
  start_with_seed();
  pack("base");
  for (int i = 0; i < 30; ++i)
    upload(to_hex(random_bytes(200)), random_bytes(10));
  EXPECT_FALSE(piece_of(pack("large increment")).catalog.is_base());
  EXPECT_TRUE(piece_of(pack("next")).catalog.is_base());
  EXPECT_EQ(review().current.size(), 1U);
  expect_chain_equals_store();
}

TEST_F(stored_catalog, ipns_keys_and_file_lists_travel_with_their_records) {
  options.pieces.min_piece = 256 << 10;
  start_with_seed();
  const auto list = upload("any", random_bytes(10)).cid;
  const auto list_name = datasets::list_path("set", list).string();
  const std::string long_list((16 << 20) + 5, 'x');
  put_file(dir / "ipns" / "k51.key", "private");
  put_file(dir / "datasets" / list_name, long_list);
  transaction_builder t;
  t.put(ipns_key{"site", "k51", {}}).put(ipns_key{"lost", "k52", {}});
  t.put(generation{.dataset = "set", .manifest = list});
  commit(std::move(t));
  pack("carrier");
  const auto files = expect_chain_equals_store().files;
  EXPECT_TRUE((files == std::map<std::string, std::string>{{"k51", "private"}, {list_name, long_list}}));
}

TEST_F(stored_catalog, a_part_never_enlarges_a_piece_of_data) {
  options.pieces.min_piece = 256;
  start_with_seed();
  const auto full = piece_of(pack("full", encrypted::max_plain_size(64 << 10) - 1100));
  EXPECT_EQ(full.padded_size, 64U << 10);
  EXPECT_FALSE(full.catalog.exists());
  EXPECT_TRUE(review().pending_since);
  const auto roomy = piece_of(pack("roomy", 40'000));
  EXPECT_EQ(roomy.padded_size, 64U << 10);
  EXPECT_TRUE(roomy.catalog.exists());
}

TEST_F(stored_catalog, a_piece_with_fewer_copies_than_other_data_carries_no_part) {
  start_with_seed();
  EXPECT_TRUE(piece_of(pack("two", 1000, 2)).catalog.exists());
  const auto six = piece_of(pack("six"));
  EXPECT_TRUE(six.catalog.exists() && six.catalog.is_base());
  EXPECT_FALSE(piece_of(pack("two again", 1000, 2)).catalog.exists());
}

TEST_F(stored_catalog, a_part_is_recoverable_only_while_it_and_all_earlier_ones_pass_checks) {
  start_with_seed();
  const auto base = piece_of(pack("base")), increment = piece_of(pack("increment"));
  ASSERT_FALSE(increment.catalog.is_base());
  settle();
  EXPECT_TRUE(review().retrievable.empty()) << "active, but never checked";
  record_checks(increment);
  EXPECT_TRUE(review().retrievable.empty());
  record_checks(base);
  EXPECT_EQ(review().retrievable.size(), 2U);
  record_checks(increment, {errc::unreachable, "No answer."});
  EXPECT_EQ(review().retrievable.size(), 1U);
}

TEST_F(stored_catalog, an_idle_year_buys_nothing_even_with_a_compacted_journal) {
  start_with_seed();
  const auto carrier = piece_of(pack("only"));
  make_retrievable(carrier);
  for (int month = 0; month < 12; ++month) {
    wall += 30LL * 86'400'000;
    pass(30 * epochs_per_day);
    make_retrievable(carrier);
    while (!*records->retain(records->head())) {
    }
    if (month == 5)
      restart();
  }
  EXPECT_GT(all<deal>().size(), 6U) << "it was renewed";
  EXPECT_EQ(all<piece>().size(), 1U);
  EXPECT_FALSE(review().pending_since);
}

TEST_F(stored_catalog, a_rename_gets_one_piece_after_the_interval) {
  start_with_seed();
  const auto c = pack("before");
  make_retrievable(piece_of(c));
  rename(c, "after");
  pass(interval - 10);
  EXPECT_TRUE(markers().empty());
  pass(10);
  ASSERT_EQ(markers().size(), 1U);
  const auto own = piece_of(markers()[0]);
  EXPECT_TRUE(own.encrypted);
  EXPECT_EQ(review().current.back().piece, own.cid);
  expect_chain_equals_store();

  EXPECT_EQ(ask<content>(domain_tree.content, remove_content{{}, markers()[0].id}).error().code, errc::precondition);
  make_retrievable(own);
  pass(3 * interval);
  EXPECT_EQ(all<piece>().size(), 2U);
}

TEST_F(stored_catalog, the_age_of_a_change_survives_a_restart) {
  start_with_seed();
  const auto c = pack("before");
  make_retrievable(piece_of(c));
  rename(c, "after");
  wall += interval * epoch_seconds * 1000;
  chain->head = chain->head + interval;
  restart();
  pass(1);
  EXPECT_EQ(markers().size(), 1U);
}

TEST_F(stored_catalog, a_removed_carrier_is_replaced_by_a_base_and_old_markers_go_once_that_is_retrievable) {
  start_with_seed();
  const auto c = pack("carrier");
  make_retrievable(piece_of(c));
  rename(c, "renamed");
  pass(interval);
  ASSERT_EQ(markers().size(), 1U);
  const auto old = markers()[0];
  make_retrievable(piece_of(old));

  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, c.id}));
  pass(1);
  pass(interval);
  ASSERT_EQ(markers().size(), 2U);
  const auto base = piece_of(markers()[1]);
  EXPECT_TRUE(base.catalog.is_base());
  settle();
  EXPECT_EQ(markers().size(), 2U);
  record_checks(base);
  ASSERT_EQ(markers().size(), 1U);
  EXPECT_EQ(piece_of(old).state, piece_state::retired);
  expect_chain_equals_store();
}

TEST_F(stored_catalog, a_retired_base_is_not_needed_once_an_older_one_is_continued_past_it) {
  start_with_seed();
  const auto older = piece_of(pack("older base"));
  make_retrievable(older);
  for (int i = 0; i < 30; ++i)
    upload(to_hex(random_bytes(200)), random_bytes(10));
  make_retrievable(piece_of(pack("large increment")));
  const auto newer = piece_of(pack("newer base"));
  ASSERT_TRUE(newer.catalog.is_base());
  make_retrievable(newer);

  for (const auto& c : all<content>())
    ASSERT_TRUE(piece_of(c).cid == older.cid || ask<content>(domain_tree.content, remove_content{{}, c.id}));
  pass(1);
  ASSERT_EQ(get<piece>(newer.cid).state, piece_state::retired);
  const auto last = piece_of(pack("last"));
  ASSERT_FALSE(last.catalog.is_base());
  EXPECT_EQ(review().retrievable.front().piece, newer.cid);
  make_retrievable(last);
  EXPECT_EQ(review().retrievable.back().piece, last.cid);
  EXPECT_EQ(review().retrievable.front().piece, older.cid);
  expect_chain_equals_store();
}

TEST_F(stored_catalog, a_plain_piece_is_followed_by_a_piece_that_waits_for_approval_with_one_alert) {
  options.archive.encrypt = false;
  options.pieces.approve_padding = true;
  start_with_seed();
  const auto c = pack("plain", 100'000);
  EXPECT_FALSE(piece_of(c).catalog.exists());
  settle();
  pass(interval);
  ASSERT_EQ(markers().size(), 1U);
  const auto own = piece_of(markers()[0]);
  EXPECT_TRUE(own.encrypted && own.awaits_approval);
  pass(interval);
  pass(interval);
  EXPECT_EQ(all<piece>().size(), 2U);
  const auto alerts = events(event_kind::catalog_problem);
  ASSERT_EQ(alerts.size(), 1U);
  EXPECT_NE(fact_of(alerts[0], "message").find("weir piece approve " + own.cid.text()), std::string::npos);

  commit(*approve_piece(*records->snapshot(), own.cid));
  make_retrievable(own);
  EXPECT_EQ(review().retrievable.size(), 1U);
  EXPECT_FALSE(review().waiting_for.any());
  EXPECT_EQ(all<piece>().size(), 2U);
}

TEST_F(stored_catalog, a_base_that_fits_no_piece_raises_the_alert) {
  options.archive.encrypt = false;
  options.pieces.min_piece = 256;
  options.pieces.max_piece = 2048;
  start_with_seed();
  pack(to_hex(random_bytes(500)), 100);
  pack(to_hex(random_bytes(500)), 100);
  pass(1);
  pass(interval);
  const auto alerts = events(event_kind::catalog_problem);
  ASSERT_EQ(alerts.size(), 1U);
  EXPECT_NE(fact_of(alerts[0], "message").find("does not fit"), std::string::npos);
}

TEST_F(stored_catalog, a_base_in_segments_counts_once_all_are_retrievable) {
  options.archive.encrypt = false;
  options.pieces.min_piece = 256;
  options.pieces.max_piece = 32 << 10;
  start_with_seed();
  for (int i = 0; i < 160; ++i)
    upload(to_hex(random_bytes(300)), random_bytes(10));
  pack("last");
  settle();
  pass(interval);
  for (int i = 0; i < 20 && review().current.empty(); ++i)
    pass(1);
  const auto chain = review().current;
  ASSERT_GE(chain.size(), 3U);
  expect_chain_equals_store();
  for (const auto& part : chain) {
    EXPECT_TRUE(review().retrievable.empty());
    make_retrievable(get<piece>(part.piece));
  }
  EXPECT_TRUE(review().is_up_to_date());
  EXPECT_EQ(markers().size(), chain.size());
}

TEST_F(stored_catalog, a_part_has_the_epoch_of_the_last_change_by_a_user) {
  start_with_seed();
  const auto c = pack("before");
  make_retrievable(piece_of(c));
  const auto renamed_at = chain->head;
  rename(c, "after");
  pass(100);
  options.archive.catalog_interval = interval - 1;
  restart();
  pass(1);
  pass(interval);
  ASSERT_EQ(markers().size(), 1U);
  EXPECT_EQ(piece_of(markers()[0]).catalog.changed.at, renamed_at);
}

TEST_F(stored_catalog, deleting_a_user_forces_a_base) {
  start_with_seed();
  commit(transaction_builder{}.put(accounts::user{.name = owner_id{"ada"}}));
  pack("base");
  accounts::delete_user deletion;
  deletion.name = "ada";
  ASSERT_TRUE(request(deletion));
  ASSERT_EQ(events(event_kind::user_deleted).size(), 1U);
  EXPECT_TRUE(review().current.empty());
  const auto next = piece_of(pack("next")).catalog;
  EXPECT_TRUE(next.exists() && next.is_base());
}

TEST_F(stored_catalog, a_restored_store_starts_a_new_generation) {
  start_with_seed();
  const auto before = piece_of(pack("before")).catalog;
  ASSERT_TRUE(recovery::set_restored_mark(*records, true));
  restart();
  const auto after = piece_of(pack("after")).catalog;
  EXPECT_EQ(after.generation, before.generation + 1);
  EXPECT_NE(after.lineage, before.lineage);
  EXPECT_TRUE(after.is_base());
  EXPECT_FALSE(*recovery::has_restored_mark(*records));
}

TEST_F(stored_catalog, the_setting_is_kept_until_it_is_turned_off) {
  start_with_seed();
  options.archive = {};
  restart();
  EXPECT_TRUE(piece_of(pack("kept")).catalog.exists());
  options.archive.catalog = false;
  restart();
  EXPECT_FALSE(piece_of(pack("off")).catalog.exists());
  pass(1);
  pass(interval);
  EXPECT_TRUE(markers().empty());
}

} // namespace
} // namespace weir::test
