// A byte of a piece's file changes on the disk: no provider is sent to it, and none is blamed.
#include "actors/model/verdict/explain.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <fstream>

namespace weir::test {
namespace {

namespace fs = std::filesystem;

struct damaged_piece : domain_fixture {
  static constexpr std::uint64_t in_a_block = 100'000, between = 400'000;

  bytes data = random_bytes(300'000), good;
  content kept;
  cid piece_id;

  /// Packed; no deals yet.
  void SetUp() override {
    add_providers(7);
    everybody([](fake_provider& p) { p.checks = p.offline = true; });
    start();
    kept = upload("kept", data);
    ASSERT_TRUE(close_global());
    live(1);
    piece_id = all<piece>().at(0).cid;
    good = read_whole(file());
    ASSERT_GT(good.size(), between);
  }
  template <class Change>
  void everybody(Change change) {
    for (auto& [id, p] : providers->all)
      change(p);
  }
  fs::path file() const { return providers->piece_folder / (piece_id.text() + ".piece"); }
  void damage(std::uint64_t at) const {
    std::fstream io{file(), std::ios::in | std::ios::out | std::ios::binary};
    io.seekp(static_cast<std::streamoff>(at));
    io.put(static_cast<char>(~good[at]));
  }
  void come_back() {
    everybody([](fake_provider& p) { p.offline = false; });
    pass(250); // they are asked again
    live(3);
  }
};

TEST_F(damaged_piece, is_written_anew_before_a_provider_downloads_it) {
  fell();
  damage(between);
  start();
  come_back();
  settle();
  EXPECT_EQ(deal_states(), (std::map<deal_state, int>{{deal_state::active, 6}}));
  EXPECT_EQ(read_whole(file()), good);
  EXPECT_EQ(events(event_kind::store_damaged).size(), 1u);
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

TEST_F(damaged_piece, is_fetched_back_when_a_content_in_it_is_damaged) {
  come_back();
  settle();
  ASSERT_EQ(deal_states()[deal_state::active], 6);
  fell();
  damage(in_a_block);
  start();
  pass(250);
  slash_one();
  settle();
  EXPECT_EQ(deal_states()[deal_state::active], 6);
  EXPECT_EQ(deal_states()[deal_state::failed], 0);
  EXPECT_EQ(read_whole(file()), good);
}

TEST_F(damaged_piece, that_nobody_else_has_keeps_no_other_from_its_deals) {
  fell();
  damage(in_a_block);
  start();
  come_back();
  EXPECT_TRUE(all<deal>().empty());
  EXPECT_TRUE(get<piece>(piece_id).problem.any());
  auto other = upload("other", random_bytes(200'000));
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(other.id).state, content_state::active);
  EXPECT_FALSE(get<content>(other.id).problem.any());
}

TEST_F(damaged_piece, that_nobody_else_has_is_still_lost_after_three_months) {
  fell();
  damage(in_a_block);
  start();
  come_back();
  for (int day = 0; day < 96; day += 3)
    pass(3 * epochs_per_day);
  EXPECT_EQ(verdict_of(get<content>(kept.id)), data_verdict::lost);
  EXPECT_TRUE(events(event_kind::content_failed).empty());
}

TEST_F(damaged_piece, that_nobody_else_has_lets_its_whole_contents_go_on) {
  auto data_of_large = random_bytes(200'000), data_of_small = random_bytes(20'000);
  auto large = upload("large", data_of_large), small = upload("small", data_of_small);
  auto data_of_damaged = random_bytes(350'000);
  auto damaged = upload("damaged", data_of_damaged);
  ASSERT_TRUE(close_global());
  live(1);
  auto place = get<placement>({damaged.id, 0});
  piece_id = place.piece;
  good = read_whole(file());
  damage(place.offset + 1000);
  restart();
  come_back();
  EXPECT_EQ(get<content>(damaged.id).problem.code, errc::corrupt) << "its owner is told";
  EXPECT_NE(explain(*records->snapshot(), damaged.id, chain->head)->next.find("Add the content again"),
            std::string::npos);
  ASSERT_TRUE(close_global());
  settle();
  for (auto& c : {large, small})
    EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_EQ(*read_all(large.id, read_from::provider), data_of_large);
  EXPECT_EQ(*read_all(small.id, read_from::local), data_of_small);
  upload("again", data_of_damaged);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(damaged.id).state, content_state::active) << "it lives again from the same bytes";
  EXPECT_EQ(get<piece>(piece_id).state, piece_state::retired);
  EXPECT_FALSE(fs::exists(file()));
  restart();
  EXPECT_EQ(*read_all(damaged.id, read_from::local), data_of_damaged);
}

TEST_F(damaged_piece, that_every_provider_has_lost_lets_its_whole_contents_go_on) {
  come_back();
  auto data_of_whole = random_bytes(200'000);
  auto whole = upload("whole", data_of_whole), damaged = upload("damaged", random_bytes(350'000));
  ASSERT_TRUE(close_global());
  settle();
  auto place = get<placement>({damaged.id, 0});
  ASSERT_EQ(get<placement>({whole.id, 0}).piece, place.piece);
  piece_id = place.piece;
  good = read_whole(file());
  fell();
  damage(place.offset + 1000);
  start();
  for (auto& d : all<deal>())
    if (d.piece == piece_id)
      chain->slash(d.id);
  pass(1);
  pass(chain->finality + 1);
  live(2);
  ASSERT_EQ(get<content>(whole.id).state, content_state::degraded);
  restart();
  EXPECT_NE(explain(*records->snapshot(), whole.id, chain->head)->next.find("bucket"), std::string::npos);
  ASSERT_TRUE(close_global());
  pass(250);
  settle();
  EXPECT_EQ(get<content>(whole.id).state, content_state::active);
  EXPECT_EQ(*read_all(whole.id, read_from::provider), data_of_whole);
  EXPECT_EQ(get<content>(damaged.id).state, content_state::degraded);
}

TEST_F(damaged_piece, that_is_deleted_while_it_is_served_is_packed_anew) {
  ASSERT_TRUE(fs::remove(file()));
  come_back();
  ASSERT_TRUE(close_global());
  settle();
  restart();
  EXPECT_EQ(get<content>(kept.id).state, content_state::active);
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

TEST_F(damaged_piece, providers_that_find_the_damage_first_are_not_left_alone_for_it) {
  damage(between); // unseen: the node has written the file itself
  come_back();
  ASSERT_EQ(deal_states()[deal_state::proposed], 6);
  live(30); // they are asked how it goes
  EXPECT_GE(deal_states()[deal_state::failed], 6);
  EXPECT_EQ(read_whole(file()), good);
  for (auto& p : all<provider>())
    EXPECT_LE(p.avoid_until, chain->head) << p.problem.message;
  settle();
  EXPECT_EQ(deal_states()[deal_state::active], 6);
}

TEST_F(damaged_piece, that_cannot_be_mended_in_place_keeps_the_good_copy_beside_it_over_a_start) {
  come_back();
  settle();
  const auto block = std::search(good.begin(), good.end(), data.begin(), data.begin() + 100) - good.begin();
  damage(block - 1); // the CID of its frame
  damage(block);
  ASSERT_EQ(*read_all(kept.id, read_from::local), data);
  everybody([](fake_provider& p) { p.offline = true; });
  fell();
  start();
  live(1);
  EXPECT_TRUE(blocks->get(kept.cid));
}

} // namespace
} // namespace weir::test
