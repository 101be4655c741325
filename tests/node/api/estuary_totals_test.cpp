// The totals behind Estuary's routes without a token: what a request has to read.
#include "node/api/estuary/totals.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::api::estuary {
namespace {

struct estuary_totals : testing::Test {
  using cache = cached_totals<deal_totals>;

  void add_deals(std::uint64_t count) {
    records::transaction_builder t;
    for (std::uint64_t i = 0; i < count; ++i) {
      deal d;
      d.uuid.value = std::to_string(next_uuid++);
      d.provider = miner;
      t.create(d);
    }
    ASSERT_TRUE(store->commit(t.take(), unix_ms{1}));
  }

  std::uint64_t deals_at(std::int64_t time) {
    return totals.get(*store->snapshot(), unix_ms{time})->by_provider.at(miner).all;
  }

  test::temp_dir dir;
  std::unique_ptr<records::record_store> store = *records::record_store::open(dir / "records");
  address miner = address::from_id(1000);
  std::uint64_t next_uuid = 0;
  cache totals;
};

TEST_F(estuary_totals, few_deals_are_counted_for_each_request) {
  add_deals(2);
  EXPECT_EQ(deals_at(1000), 2U);
  add_deals(1);
  EXPECT_EQ(deals_at(1000), 3U);
}

TEST_F(estuary_totals, many_deals_are_counted_once_a_minute) {
  add_deals(cache::min_cached_records);
  EXPECT_EQ(deals_at(1000), cache::min_cached_records);
  add_deals(1);
  EXPECT_EQ(deals_at(999 + cache::max_age_ms), cache::min_cached_records);
  EXPECT_EQ(deals_at(1000 + cache::max_age_ms), cache::min_cached_records + 1);
}

} // namespace
} // namespace weir::api::estuary
