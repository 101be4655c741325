// The totals that follow transactions, or start from a checkpoint, equal those of a pass over the records.
#include "actors/health/summary/tally.hpp"
#include "node/operations/schema/json.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/counting_reader.hpp"
#include "tests/support/temp_dir.hpp"

#include <random>

#include <gtest/gtest.h>

namespace weir::tally_changes {

const std::array owners{owner_id{"alice"}, owner_id{"bob"}, owner_id{"ffs/team"}};

cid piece_number(std::uint64_t number) {
  return cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(std::to_string(number))));
}

/// Without the example of each cause, which depends on the order of the changes.
std::string totals_of(const health::tally& totals) {
  std::string text = std::to_string(totals.local_blocks());
  for (const auto& who :
       {weir::local_operator, weir::caller{owners[0]}, weir::caller{owners[1]}, weir::caller{owners[2]}}) {
    auto summary = totals.summary(who);
    std::map<std::string, std::uint64_t> causes;
    for (const auto& cause : std::exchange(summary.attention, {}))
      causes[cause.problem.message] = cause.count;
    text += schema::to_json(summary);
    for (const auto& [message, count] : causes)
      text += message + std::to_string(count);
  }
  return text;
}

transaction random_change(const records::reader& state, std::mt19937_64& random) {
  records::transaction_builder t;
  const auto number = random() % 400;
  content changed{content_id{std::to_string(number)}, owners.at(number % 3)};
  changed.size = changed.blocks = number;
  changed.state = static_cast<content_state>(random() % 9);
  changed.local = random() % 2 == 0;
  changed.problem = random() % 8 == 0 ? problem{} : problem{errc::no_providers, random() % 16 == 0 ? "rare" : "common"};
  const auto before = *state.find<content>(changed.id);
  const auto placed = *state.find<placement>({changed.id, 0});
  if (before && random() % 8 == 0) {
    if (placed)
      t.remove(*placed);
    return t.remove(*before).take();
  }
  if (random() % 8 == 0)
    t.put(placement{changed.id, 0, 1, piece_number(random() % 40)}, placed ? &placed->value : nullptr);
  return (before ? t.update(*before, changed) : t.create(changed)).take();
}

/// Makes some contents equal and groups them, or changes a whole set.
transaction random_group_change(const records::reader& state, std::mt19937_64& random) {
  records::transaction_builder t;
  const auto first = random() % 370;
  if (const auto set = *records::find_set(state, std::to_string(first)); set && set->is_group()) {
    auto changed = set->sample;
    changed.state = static_cast<content_state>(random() % 8);
    changed.local = random() % 2 == 0;
    changed.problem = random() % 2 == 0 ? problem{} : problem{errc::no_providers, "common"};
    records::update_set(t, *set, changed);
    return t.take();
  }
  const auto piece = piece_number(random() % 40);
  for (auto number = first; number < first + 30; ++number) {
    content changed{content_id{std::to_string(number)}, owners.at(number % 3)};
    changed.size = changed.blocks = number;
    const auto before = *state.find<content>(changed.id);
    const auto placed = *state.find<placement>({changed.id, 0});
    before ? t.update(*before, changed) : t.create(changed);
    if (first % 2 == 0)
      t.put(placement{changed.id, 0, 1, piece}, placed ? &placed->value : nullptr);
  }
  EXPECT_TRUE(records::group_contents(state, t, {.join_existing = true}));
  return t.take();
}

TEST(tally_changes, a_group_is_loaded_without_its_members) {
  const test::temp_dir dir;
  const auto store = *records::record_store::open(dir / "records");
  records::transaction_builder t;
  for (int i = 0; i < 500; ++i)
    t.create(content{content_id{std::to_string(i)}, owners[0]});
  ASSERT_TRUE(records::group_contents(*store->snapshot(), t));
  ASSERT_TRUE(store->commit(t.take(), unix_ms{1}));
  const test::counting_reader state{store->snapshot()};
  health::tally totals;
  ASSERT_TRUE(totals.load(state));
  EXPECT_EQ(totals.contents_by_state().at("stored"), 500U);
  EXPECT_LT(state.rows, 20U);
}

TEST(tally_changes, followed_and_restored_totals_equal_counted_ones) {
  constexpr std::uint64_t checkpoint_interval = 100;
  const test::temp_dir dir;
  const auto store = *records::record_store::open(dir / "records");
  records::transaction_builder deals;
  for (std::uint64_t i = 0; i < 40; ++i)
    deals.create(deal{deal_uuid{std::to_string(i)}, piece_number(i)});
  ASSERT_TRUE(store->commit(deals.take(), unix_ms{1}));
  health::tally followed{checkpoint_interval};
  ASSERT_TRUE(followed.load_with_flow(*store, unix_ms{1}));
  std::mt19937_64 random{29};
  for (std::int64_t step = 1; step <= 1500; ++step) {
    const auto state = store->snapshot();
    auto change = step > 500 && step % 7 == 0 ? random_group_change(*state, random) : random_change(*state, random);
    ASSERT_TRUE(records::settle_groups(*state, change));
    followed.apply(**store->commit(std::move(change), unix_ms{step}));
    if (step % 250 != 0)
      continue;
    health::tally counted, restored{checkpoint_interval};
    ASSERT_TRUE(counted.load(*store->snapshot()));
    ASSERT_TRUE(restored.load_with_flow(*store, unix_ms{step}));
    ASSERT_EQ(totals_of(followed), totals_of(counted)) << step;
    ASSERT_EQ(totals_of(restored), totals_of(counted)) << step;
    followed = std::move(restored);
  }
  EXPECT_TRUE(*store->local_find("summary", "checkpoint-3"));
}

} // namespace weir::tally_changes
