// Readers give the same answers for grouped contents as for loose ones, without reading a record for each.
#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/budgets/upkeep.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/verdict/risk_survey.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "tests/support/counting_reader.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::set_reads {

constexpr std::uint64_t file_count = 600;

cid cid_for(const std::string& text) {
  return cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(text)));
}

/// A piece whose only deal is about to end. Every third file is degraded.
struct packed_collection : testing::TestWithParam<bool> {
  test::temp_dir folder;
  std::shared_ptr<records::record_store> store = *records::record_store::open(folder / "records");
  collection photos{collection_id{"photos"}, owner_id{"ann"}, "photos"};
  piece packed{.cid = cid_for("piece"), .state = piece_state::placed, .copies = 1, .segments = 1};

  void SetUp() override {
    deal copy{deal_uuid{"deal"}, packed.cid};
    copy.state = deal_state::active;
    copy.end = epoch{1'000'000};
    records::transaction_builder t;
    t.create(photos).create(packed).create(copy);
    for (std::uint64_t i = 0; i < file_count; ++i) {
      const auto name = std::to_string(i);
      content file{content_id{name}, photos.owner, name, cid_for(name), 10, 10, 1, 1};
      file.state = i % 3 == 0 ? content_state::degraded : content_state::active;
      file.copies = 1;
      t.create(file).create(placement{file.id, 0, 1, packed.cid}).create(collection_entry{photos.id, name, file.id});
    }
    if (GetParam()) {
      ASSERT_EQ(records::group_contents(*store->snapshot(), t)->size(), 2U);
    }
    ASSERT_TRUE(store->commit(t.take(), unix_ms{1}));
  }
};

TEST_P(packed_collection, is_judged_by_its_sets) {
  const test::counting_reader state{store->snapshot()};
  EXPECT_EQ(assess(state, photos)->verdict, data_verdict::at_risk);
  const auto survey = *risks::survey_piece(state, packed.cid, epoch{999'999}, false);
  ASSERT_EQ(survey.found.owners.size(), 1U);
  EXPECT_EQ(survey.found.owners[0].contents, file_count);
  EXPECT_EQ(survey.found.owners[0].safe_bytes, 10 * file_count * 2 / 3);
  EXPECT_EQ(survey.found.owners[0].example.value, "0");
  const auto shares = *budgets::piece_shares::load(state, packed.cid, {}, false);
  EXPECT_EQ(shares.divide(token_amount{1000}, 1), (budgets::owner_amounts{{photos.owner, token_amount{1000}}}));
  EXPECT_TRUE(shares.is_needed_by_others({}, 1));
  EXPECT_FALSE(shares.is_needed_by_others({}, 2));
  EXPECT_FALSE(*wants_deals(state, packed, {}, epoch{1}));
  EXPECT_TRUE(contents_on_own_terms(state, packed)->empty());
  EXPECT_FALSE(*budgets::continues_old_piece(state, packed.cid));
  EXPECT_FALSE(*datasets::has_car_source(state, packed.cid));
  EXPECT_FALSE(*datasets::is_unindexed_piece(state, packed.cid));
  if (GetParam()) {
    EXPECT_LT(state.rows, file_count / 4);
  }
}

TEST_P(packed_collection, is_lost_with_one_content) {
  const auto before = *store->snapshot()->get<content>(content_id{"301"});
  auto lost = before.value;
  lost.local = false;
  lost.lost = true;
  auto t = records::transaction_builder{}.update(before, lost).take();
  ASSERT_TRUE(records::settle_groups(*store->snapshot(), t));
  ASSERT_TRUE(store->commit(std::move(t), unix_ms{2}));
  EXPECT_EQ(assess(*store->snapshot(), photos)->verdict, data_verdict::lost);
}

INSTANTIATE_TEST_SUITE_P(grouped, packed_collection, testing::Bool());

} // namespace weir::set_reads
