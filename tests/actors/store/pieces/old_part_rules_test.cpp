#include "actors/model/contents/old_part_rules.hpp"
#include "storage/hash/digest.hpp"

#include <gtest/gtest.h>

#include <set>

namespace weir {
namespace {

cid piece_called(std::string_view name) {
  return cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(name)));
}

/// Of three parts, the one in "old" has become those in "new 1" and "new 2".
content_places places_during_move() {
  content_places places{{}, placement{{}, old_part, 3, piece_called("old")}};
  for (const auto* name : {"new 1", "new 2", "kept 1", "kept 2"})
    places.parts.push_back({{}, static_cast<std::uint32_t>(places.parts.size()), 4, piece_called(name)});
  return places;
}

bool survives_loss_of(const content_places& places, std::initializer_list<const char*> names) {
  std::set<cid> lost;
  for (const auto* name : names)
    lost.insert(piece_called(name));
  return *has_every_part(places, [&lost](const cid& id) { return !lost.contains(id); });
}

TEST(old_part_rules, the_old_place_of_a_part_stands_in_only_for_the_new_parts) {
  const auto places = places_during_move();
  EXPECT_TRUE(survives_loss_of(places, {"new 1", "new 2"}));
  EXPECT_TRUE(survives_loss_of(places, {"old"}));
  EXPECT_FALSE(survives_loss_of(places, {"new 2", "old"}));
  EXPECT_FALSE(survives_loss_of(places, {"kept 1"}));
  EXPECT_FALSE(survives_loss_of(places, {"kept 2"}));
}

TEST(old_part_rules, the_old_place_of_a_whole_content_stands_in_for_all_parts) {
  auto places = places_during_move();
  places.old->parts = 1;
  EXPECT_TRUE(survives_loss_of(places, {"new 1", "kept 2"}));
  EXPECT_EQ(parts_before_move(places).size(), 1U);
  places.parts.clear();
  EXPECT_TRUE(survives_loss_of(places, {}));
  EXPECT_FALSE(survives_loss_of(places, {"old"}));
}

TEST(old_part_rules, undoing_a_move_numbers_the_parts_again) {
  const auto before = parts_before_move(places_during_move());
  ASSERT_EQ(before.size(), 3U);
  for (std::uint32_t number = 0; const auto* name : {"old", "kept 1", "kept 2"}) {
    EXPECT_EQ(before[number].piece, piece_called(name));
    EXPECT_EQ(before[number].part, number);
    EXPECT_EQ(before[number++].parts, 3U);
  }
}

} // namespace
} // namespace weir
