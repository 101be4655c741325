// The file of a piece is deleted, cut off or changed behind the node's back.
#include "tests/actors/support/domain_fixture.hpp"

#include <fstream>

namespace weir::test {
namespace {

namespace fs = std::filesystem;

void flip(const fs::path& file, std::uint64_t at) {
  std::fstream io{file, std::ios::in | std::ios::out | std::ios::binary};
  io.seekg(static_cast<std::streamoff>(at));
  auto was = io.get();
  io.seekp(static_cast<std::streamoff>(at));
  io.put(static_cast<char>(was ^ 1));
}

struct lost_piece : domain_fixture {
  bytes data = random_bytes(300'000);
  content kept;
  cid piece_id;

  void SetUp() override {
    add_providers(7);
    start();
    kept = upload("kept", data);
    ASSERT_TRUE(close_global());
    live(3);
    piece_id = all<piece>().at(0).cid;
  }
  fs::path file() const { return providers->piece_folder / (piece_id.text() + ".piece"); }
  bool is_here() const { return get<content>(kept.id).local && get<piece>(piece_id).local && fs::exists(file()); }
};

TEST_F(lost_piece, it_is_said_at_the_start_and_restored) {
  settle();
  fell();
  fs::remove(file());
  start();
  auto said = events(event_kind::store_damaged);
  ASSERT_EQ(said.size(), 1u);
  EXPECT_EQ(said[0].subject, piece_id.text());
  EXPECT_FALSE(get<content>(kept.id).local);
  EXPECT_FALSE(get<piece>(piece_id).local);
  auto back = ask<content>(domain_tree.content, restore_content{{}, kept.id});
  ASSERT_TRUE(back) << to_string(back.error());
  EXPECT_TRUE(back->local && is_here());
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, kept.id}));
  run();
  EXPECT_FALSE(fs::exists(file()));
}

TEST_F(lost_piece, a_restoration_looks_for_the_file_itself) {
  settle();
  fs::resize_file(file(), fs::file_size(file()) / 2);
  ASSERT_TRUE(ask<content>(domain_tree.content, restore_content{{}, kept.id}));
  EXPECT_EQ(events(event_kind::store_damaged).size(), 1u);
  EXPECT_TRUE(is_here());
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

TEST_F(lost_piece, a_file_that_was_cut_off_does_not_keep_the_node_from_starting) {
  settle();
  fell();
  fs::resize_file(file(), fs::file_size(file()) / 2);
  start();
  EXPECT_TRUE(fs::exists(file())) << "no provider has passed a check yet";
  options.checks.scheduled = true;
  restart();
  live(2);
  EXPECT_TRUE(is_here()) << "providers have the whole piece, so a download replaces the file";
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

TEST_F(lost_piece, a_repair_fetches_it_and_it_is_here_again) {
  settle();
  fs::resize_file(file(), 1000);
  slash_one();
  settle();
  EXPECT_EQ(deal_states()[deal_state::active], 6);
  for (auto& id : good_providers())
    EXPECT_EQ(providers->all[id].pieces[piece_id].size(), get<piece>(piece_id).unpadded_size());
  EXPECT_TRUE(is_here());
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

/// What else was in the piece keeps it with its providers.
TEST_F(lost_piece, what_is_only_pinned_comes_back_from_a_provider) {
  auto pinned = upload("pinned", random_bytes(200'000));
  (void)upload("beside it", random_bytes(200'000));
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_TRUE(ask<pin>(domain_tree.keeper, add_pin{owner_id{"local"}, pinned.cid, true, {}}));
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, pinned.id}));
  run();
  auto lose_all = [&](bool offline) {
    for (auto& [id, p] : providers->all)
      p.offline = offline;
    fell();
    fs::remove_all(dir / "blocks");
    for (auto& file : fs::directory_iterator{providers->piece_folder})
      fs::remove(file);
    start();
    ASSERT_FALSE(blocks->has(pinned.cid));
    live(2);
  };
  lose_all(false);
  EXPECT_TRUE(blocks->has(pinned.cid));

  lose_all(true);
  EXPECT_FALSE(blocks->has(pinned.cid));
  for (auto& [id, p] : providers->all)
    p.offline = false;
  ASSERT_TRUE(ask<store_report_ptr>(domain_tree.keeper, check_store{true}));
  run();
  EXPECT_TRUE(blocks->has(pinned.cid)) << "a repair of the store asks again";
}

TEST_F(lost_piece, a_file_that_comes_back_is_taken_not_deleted) {
  settle();
  auto elsewhere = dir / "not-mounted";
  fell();
  fs::rename(file(), elsewhere);
  start();
  ASSERT_FALSE(get<content>(kept.id).local);
  fell();
  fs::rename(elsewhere, file());
  start();
  EXPECT_TRUE(is_here());
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

TEST_F(lost_piece, what_is_left_of_it_stays_while_nobody_else_has_it) {
  fell();
  fs::resize_file(file(), data.size() / 2);
  start();
  live(2);
  EXPECT_FALSE(events(event_kind::store_damaged).empty());
  EXPECT_FALSE(get<piece>(piece_id).local);
  EXPECT_TRUE(fs::exists(file()));
  EXPECT_TRUE(get<piece>(piece_id).problem.any());
}

TEST_F(lost_piece, a_content_that_is_intact_in_its_truncated_file_is_packed_again) {
  fell();
  fs::resize_file(file(), fs::file_size(file()) - 1);
  start();
  live(2);
  EXPECT_TRUE(read_all(kept.id, read_from::local).value_or({}) == data);
  EXPECT_FALSE(get<content>(kept.id).lost);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(kept.id).state, content_state::active);
}

TEST_F(lost_piece, one_that_was_damaged_serves_all_of_its_blocks_when_it_is_built_again) {
  for (auto& [id, p] : providers->all)
    p.offline = true;
  fell();
  flip(file(), 100'000);
  start();
  ASSERT_FALSE(read_all(kept.id, read_from::local)) << "the damage is found";
  auto again = upload("again", data);
  ASSERT_TRUE(close_global());
  live(2);
  ASSERT_EQ(get<content>(again.id).state, content_state::packed) << "the proposals for the damaged file were withdrawn";
  ASSERT_EQ(all<piece>().size(), 1u);
  EXPECT_TRUE(blocks->has(kept.cid));
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
  auto found = blocks->check_all();
  ASSERT_TRUE(found);
  EXPECT_TRUE(found->damaged.empty() && found->unindexed == 0);
}

} // namespace
} // namespace weir::test
