#include "actors/store/pieces/block_reuse.hpp"

#include "actors/backup/stretches/stretch_records.hpp"
#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/pieces/draining.hpp"
#include "actors/store/pieces/earlier_files.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace weir {
namespace {

constexpr std::uint64_t reused_leaf_size = 1 << 20;

cid reuse_cid(const std::string& name) {
  return cid::v1(codec::raw, cid_of({}, as_bytes(name))->multihash());
}

/// A file whose previous version has the same leaves.
struct leaf_reuse : testing::Test {
  std::vector<content_blocks> contents{
      {content_id{"new"}, reuse_cid("root"), {{reuse_cid("root"), 100}}, owner_id{"ann"}}};
  previous_versions previous{{content_id{"new"}, {}}};
  std::map<cid, cid> piece_of;

  void add_piece(std::uint64_t used_leaves, std::uint64_t all_leaves, bool is_of_version = true) {
    auto& before = previous.begin()->second;
    const auto piece_id = reuse_cid("piece " + std::to_string(before.size()));
    before.push_back({{content_id{"old"}, 0, 1, piece_id, 0, 0, all_leaves * reused_leaf_size}});
    for (std::uint64_t i = 0; i < used_leaves; ++i) {
      const auto leaf = reuse_cid(std::to_string(piece_of.size()));
      piece_of[leaf] = piece_id;
      contents[0].blocks.push_back({leaf, reused_leaf_size});
      if (is_of_version)
        before.back().leaves.push_back(leaf);
    }
  }

  void add_twin(const std::string& owner) {
    contents.push_back(contents[0]);
    contents[1].content = content_id{"twin"};
    contents[1].owner = owner_id{owner};
    previous[contents[1].content] = {};
  }

  reused_parts omit() { return omit_reused_leaves(contents, previous, {}); }
};

TEST_F(leaf_reuse, needs_an_eighth_of_a_piece) {
  add_piece(2, 16);
  add_piece(2, 17);
  const auto parts = omit().at(content_id{"new"});
  ASSERT_EQ(parts.size(), 1U);
  EXPECT_EQ(parts[0].piece, reuse_cid("piece 0"));
  EXPECT_EQ(parts[0].content.value, "new");
  ASSERT_EQ(contents[0].blocks.size(), 3U);
  EXPECT_EQ(contents[0].blocks[0].id, contents[0].root);
  EXPECT_EQ(piece_of.at(contents[0].blocks[1].id), reuse_cid("piece 1"));
}

TEST_F(leaf_reuse, ignores_the_other_contents_of_a_piece) {
  add_piece(4, 4, false);
  EXPECT_TRUE(omit().empty());
  EXPECT_EQ(contents[0].blocks.size(), 5U);
}

TEST_F(leaf_reuse, packs_the_smallest_of_too_many_shares_again) {
  add_piece(128, 128);
  for (std::uint64_t i = 0; i < 65; ++i)
    add_piece(i < 32 ? 2 : 1, 2);
  EXPECT_EQ(omit().at(content_id{"new"}).size(), 33U);
  EXPECT_EQ(contents[0].blocks.size(), 1U + 33U);
}

TEST(piece_draining, stores_at_most_one_full_piece_of_small_shares_again) {
  const std::vector<draining::share> shares(100, {10, 10, 10});
  EXPECT_EQ(std::ranges::count(draining::choose(shares, 200), true), 20);
  EXPECT_EQ(std::ranges::count(draining::choose(shares, 80), true), 0);
  EXPECT_EQ(std::ranges::count(draining::choose(std::span{shares}.first(64), 200), true), 0);
}

TEST_F(leaf_reuse, serves_the_twins_of_one_owner_alike) {
  add_piece(4, 4);
  add_twin("ann");
  auto reused = omit();
  EXPECT_EQ(contents[1].blocks.size(), 1U);
  std::vector<planned_piece> plans{{{{{content_id{"twin"}, 0, 2}}}}, {{{{content_id{"twin"}, 1, 2}}}}};
  number_reused_parts(plans, reused);
  ASSERT_EQ(reused.size(), 1U);
  EXPECT_EQ(reused.at(content_id{"twin"})[0].part, 2U);
  EXPECT_EQ(reused.at(content_id{"twin"})[0].parts, 3U);
  EXPECT_EQ(plans[1][0].contents[0].parts, 3U);
}

TEST_F(leaf_reuse, is_declined_for_the_twins_of_two_owners) {
  add_piece(4, 4);
  add_twin("bob");
  EXPECT_TRUE(omit().empty());
  EXPECT_EQ(contents[1].blocks.size(), 5U);
}

/// An offloaded piece with two warm copies, and a new version that would reuse it.
struct reused_piece_records : testing::Test {
  test::temp_dir folder;
  std::shared_ptr<records::record_store> store = *records::record_store::open(folder / "records");
  piece earlier{.cid = reuse_cid("piece"), .state = piece_state::placed, .bucket = bucket_id{"earlier"}, .copies = 2};
  std::vector<deal> copies{{deal_uuid{"a"}, earlier.cid}, {deal_uuid{"b"}, earlier.cid}};
  content version{content_id{"new"}, owner_id{"ann"}, "image", reuse_cid("new")};
  placement part{version.id, 1, 2, earlier.cid, 0, 0, 4000, reuse_cid("old")};

  reused_piece_records() {
    earlier.local = false;
    earlier.encrypted = true;
    earlier.providers.storage = version.providers.storage = storage_choice::warm;
    version.copies = 2;
    for (auto& d : copies) {
      d.provider = address::from_id(1000 + static_cast<std::uint64_t>(&d - copies.data()));
      d.kind = deal_kind::warm;
      d.state = deal_state::active;
      d.end = open_end;
    }
  }

  std::shared_ptr<const records::reader> saved() {
    records::transaction_builder t;
    t.put(earlier).put(copies[0]).put(copies[1]);
    EXPECT_TRUE(store->commit(t.take(), unix_ms{1}));
    return store->snapshot();
  }
  bool can_reuse(bool has_file = true) { return *can_build_on(*saved(), earlier, version.providers, {}, has_file); }
};

TEST_F(reused_piece_records, one_sound_copy_or_the_file_will_do) {
  EXPECT_TRUE(can_reuse());
  const auto other = copies[0], sound = copies[1];
  const std::vector<std::function<void(deal&)>> defects{[](deal& d) {
                                                          d.check_problem = {errc::corrupt, "Wrong bytes."};
                                                        },
                                                        [](deal& d) {
                                                          d.failed_ranges.push_back({0, 1});
                                                        },
                                                        [](deal& d) { d.faulty_since = epoch{1}; },
                                                        [](deal& d) { d.written_off = true; },
                                                        [](deal& d) { d.warm.unpaid = true; },
                                                        [](deal& d) { d.end = epoch{90'000}; },
                                                        [](deal& d) { d.state = deal_state::proposed; }};
  for (const auto& add_defect : defects) {
    SCOPED_TRACE(&add_defect - defects.data());
    earlier.local = false;
    copies[0] = other;
    add_defect(copies[1] = sound);
    EXPECT_TRUE(can_reuse());
    add_defect(copies[0]);
    EXPECT_FALSE(can_reuse());
    earlier.local = true;
    EXPECT_TRUE(can_reuse());
    EXPECT_FALSE(can_reuse(false));
  }
  earlier.state = piece_state::retired;
  EXPECT_FALSE(can_reuse());
}

TEST_F(reused_piece_records, the_seed_and_the_providers_must_match) {
  EXPECT_FALSE(*can_build_on(*saved(), earlier, version.providers, "another seed"));
  version.providers.storage = storage_choice::market;
  EXPECT_FALSE(can_reuse());
}

TEST_F(reused_piece_records, an_old_proof_is_no_defect) {
  copies[0].warm.proven_at = copies[1].warm.proven_at = epoch{1};
  EXPECT_TRUE(can_reuse());
}

TEST_F(reused_piece_records, a_release_during_the_packing_refuses_the_placement) {
  earlier.state = piece_state::retired;
  EXPECT_TRUE(check_reused_part(*saved(), version, part));
  copies[0].state = copies[1].state = deal_state::expired;
  const auto refused = check_reused_part(*saved(), version, part);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::changed);
}

TEST_F(reused_piece_records, other_owners_and_leaving_files_offer_no_blocks) {
  const auto place = [&](const std::string& name, const std::string& owner, std::uint32_t number) {
    content c{content_id{name}, owner_id{owner}, name, reuse_cid(name), 9 << 20, 9 << 20};
    c.state = content_state::active;
    c.files = 1;
    c.copies = 2;
    records::transaction_builder t;
    t.create(c).create(placement{c.id, number, 1, earlier.cid, 0, 0, 4000, c.cid});
    ASSERT_TRUE(store->commit(t.take(), unix_ms{1}));
  };
  const auto files_of = [&](const std::string& owner) {
    return earlier_files::large_files_in(*saved(), earlier, owner_id{owner})->size();
  };
  const auto serves_stretches_of = [&](const std::string& owner) {
    queue::file_settings file{.model = version};
    file.model.owner = owner_id{owner};
    return queue::find_other_part(*saved(), piece_shelf{nullptr, folder / "pieces"}, file, {earlier.cid})->has_value();
  };
  place("log", "ann", 0);
  EXPECT_EQ(files_of("ann"), 1U);
  EXPECT_EQ(files_of("bob"), 0U);
  EXPECT_TRUE(serves_stretches_of("ann"));
  EXPECT_FALSE(serves_stretches_of("bob"));
  place("image", "ann", old_part);
  EXPECT_EQ(files_of("ann"), 1U);
  EXPECT_FALSE(serves_stretches_of("ann"));
}

TEST_F(reused_piece_records, versions_weigh_as_much_as_the_file_that_they_reuse) {
  records::transaction_builder t;
  const auto add = [&](const std::string& name, const std::string& owner, std::uint64_t size, bool is_whole) {
    content c{content_id{name}, owner_id{owner}, name, reuse_cid(name), size, size};
    c.state = content_state::active;
    t.create(c).create(is_whole ? placement{c.id, 0, 1, earlier.cid, 0, 0, 4000, c.cid}
                                : placement{c.id, 1, 2, earlier.cid, 0, 0, 4000, part.root});
  };
  add("old", "ann", 1000, true);
  add("photos", "bob", 3000, true);
  for (const auto* name : {"second", "third", "fourth"})
    add(name, "ann", 1100, false);
  ASSERT_TRUE(store->commit(t.take(), unix_ms{1}));
  const auto shares = budgets::piece_shares::load(*saved(), earlier.cid, {}, false)->divide(token_amount{400}, 1);
  EXPECT_EQ(shares,
            (budgets::owner_amounts{{owner_id{"ann"}, token_amount{100}}, {owner_id{"bob"}, token_amount{300}}}));
}

} // namespace
} // namespace weir
