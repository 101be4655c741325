// Contents that move to another piece keep their bytes, although the old piece's file then goes without other evidence.
#include "actors/datasets/replication/car_padder.hpp"
#include "actors/disk/store_report.hpp"
#include "actors/store/local_store/salvage.hpp"
#include "actors/store/pieces/leaving_contents.hpp"
#include "tests/actors/datasets/dataset_fixture.hpp"

#include <thread>

namespace weir::test {
namespace {

struct leaving_contents : dataset_fixture {
  bytes data = random_bytes(200'000);
  content kept, other;
  cid old_piece;
  record_store_actor slow_store;
  bool is_move_delayed = false, may_move = false;

  /// Delays the transaction that takes contents out of their piece.
  void dress(tree_parts& parts) override {
    dataset_fixture::dress(parts);
    parts.store = slow_store = sys.spawn([this](
                                             record_store_actor::pointer proxy) -> record_store_actor::behavior_type {
      return {
          [this, proxy](atom::commit verb, const transaction& t) -> caf::result<committed_ptr> {
            if (may_move || std::ranges::find(t.events, event_kind::content_requeued, &event::kind) == t.events.end())
              return proxy->delegate(gate, verb, t);
            is_move_delayed = true;
            return to_caf(fail(errc::overloaded));
          },
          [this, proxy](const fold_log& request) { proxy->send(gate, request); },
          [this, proxy](atom::status verb) -> caf::result<record_store_status> { return proxy->delegate(gate, verb); },
      };
    });
  }

  void undress() override { stop(slow_store); }

  void set_offline(bool is_offline) {
    for (auto& [id, p] : providers->all)
      p.offline = is_offline;
  }

  void pack_two_contents() {
    start();
    kept = upload("kept", data);
    other = upload("other", random_bytes(900'000));
    ASSERT_TRUE(close_global());
    live(1);
    old_piece = get<placement>({kept.id, 0}).piece;
  }

  std::filesystem::path old_file() const { return piece_path(providers->piece_folder, old_piece); }

  /// The event makes the evictor drop the references to blocks that the piece's file has.
  void finish_move_after_the_evictor() {
    ASSERT_TRUE(is_move_delayed);
    transaction_builder t;
    t.say(event_kind::piece_restored, old_piece.text());
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
    may_move = true;
    live(2);
    ASSERT_EQ(events(event_kind::content_requeued).size(), 1U);
  }

  void expect_bytes_without_old_file() {
    live(2);
    EXPECT_FALSE(std::filesystem::exists(old_file()));
    EXPECT_TRUE(read_all(kept.id, read_from::local).value_or({}) == data);
  }
};

TEST_F(leaving_contents, outlive_a_damaged_piece_that_no_provider_has) {
  add_providers(7);
  set_offline(true);
  pack_two_contents();
  std::fstream{old_file(), std::ios::in | std::ios::out}.seekp(
      static_cast<std::streamoff>(get<placement>({other.id, 0}).offset + 1000))
      << "damaged bytes";
  restart();
  set_offline(false);
  pass(250);
  live(3);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, other.id}));
  finish_move_after_the_evictor();
  expect_bytes_without_old_file();
}

TEST_F(leaving_contents, outlive_a_sparse_piece_whose_providers_are_offline) {
  add_providers(8);
  pack_two_contents();
  settle();
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, other.id}));
  live(1);
  pass(all<deal>().at(0).end - options.deals.renew_before - chain->head);
  live(3);
  set_offline(true);
  finish_move_after_the_evictor();
  EXPECT_TRUE(std::filesystem::exists(old_file())) << "the old piece may have to be renewed";
  EXPECT_TRUE(block_ledger(records, blocks).holds_anything(kept.id));
}

TEST_F(leaving_contents, a_cancelled_move_leaves_the_references_to_another_move) {
  pack_two_contents();
  const domain env{.commits = {gate, records}};
  const auto shelf =
      std::make_shared<piece_shelf>(std::make_shared<block_ledger>(records, blocks), providers->piece_folder);
  auto first = shelf->begin_move(old_piece), second = shelf->begin_move(old_piece);
  ASSERT_TRUE(hold_for_repacking(env, *shelf, {kept.id}).value_or(false));
  cancel_repacking(env, *shelf, {kept.id});
  EXPECT_TRUE(shelf->ledger().holds_anything(kept.id));
  first.reset();
  cancel_repacking(env, *shelf, {kept.id});
  EXPECT_FALSE(shelf->ledger().holds_anything(kept.id));
}

TEST_F(leaving_contents, are_not_copied_out_of_their_piece_without_room_on_the_disk) {
  pack_two_contents();
  const domain env{.commits = {gate, records}};
  piece_shelf shelf{std::make_shared<block_ledger>(records, blocks), providers->piece_folder};
  std::uint64_t free_bytes = 1'000'000; // enough for either of them
  shelf.ledger().disk().connect({.free_bytes = [&free_bytes] { return free_bytes; }});
  const auto refused = hold_for_repacking(env, shelf, {kept.id, other.id});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::disk_full);
  EXPECT_FALSE(shelf.ledger().holds_anything(kept.id));
  free_bytes = 2'000'000;
  EXPECT_TRUE(hold_for_repacking(env, shelf, {kept.id, other.id}).value_or(false));
  EXPECT_EQ(shelf.ledger().disk().available(), free_bytes);
}

TEST_F(leaving_contents, are_salvaged_as_far_as_the_disk_has_room) {
  pack_two_contents();
  piece_shelf shelf{std::make_shared<block_ledger>(records, blocks), providers->piece_folder};
  std::uint64_t free_bytes = 1000;
  shelf.ledger().disk().connect({.free_bytes = [&free_bytes] { return free_bytes; }});
  const auto salvage = [&] { return hold_whole(shelf, *records->snapshot(), old_piece, [] { return status{}; }); };
  const auto refused = salvage();
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::disk_full);
  free_bytes = 500'000;
  EXPECT_EQ(salvage().value_or({}), std::set{kept.id});
}

TEST_F(leaving_contents, are_not_missing_for_a_check_while_their_piece_file_is_swapped) {
  pack_two_contents();
  piece_shelf shelf{std::make_shared<block_ledger>(records, blocks), providers->piece_folder};
  const std::jthread swapper{[&](const std::stop_token& stop) {
    while (!stop.stop_requested())
      EXPECT_TRUE(shelf.put_up(old_piece, true));
  }};
  for (int i = 0; i < 20; ++i) {
    const auto report = check_whole_store(*blocks, *records, {});
    ASSERT_TRUE(report) << to_string(report.error());
    ASSERT_TRUE(report->whole()) << report->missing.size() << " blocks are missing";
  }
}

TEST_F(leaving_contents, a_car_is_not_padded_without_the_file_that_another_member_has) {
  start();
  auto wanted = source("set", 1000);
  wanted.no_store = true;
  ASSERT_TRUE(request(wanted));
  const auto car = all<generation>().at(0);
  const auto before = *records->snapshot()->get<piece>(car.piece);
  auto stored_elsewhere = before.value;
  stored_elsewhere.local = true;
  transaction_builder t;
  t.update(before, stored_elsewhere);
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));

  const auto shelf =
      std::make_shared<piece_shelf>(std::make_shared<block_ledger>(records, blocks), providers->piece_folder);
  const auto padder = datasets::spawn_car_padder(sys, {.commits = {gate, records}, .detach = false}, shelf);
  EXPECT_FALSE(ask<bool>(padder, atom::start_v, car.piece, car.content.value, 2 * car.piece_size).value_or(false));
  EXPECT_NE(get<piece>(car.piece).state, piece_state::retired);
  stop(padder);
}

} // namespace
} // namespace weir::test
