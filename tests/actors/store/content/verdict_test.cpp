#include "actors/model/verdict/verdict.hpp"

#include "actors/model/datasets/replication_tables.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

template <class Record, class... Others>
assessment assess_stored(const Record& record, const Others&... others) {
  const test::temp_dir dir;
  const auto store = *records::record_store::open(dir / "records");
  records::transaction_builder t;
  t.create(record);
  (t.create(others), ...);
  EXPECT_TRUE(store->commit(t.take(), unix_ms{1}));
  return *assess(*store->snapshot(), record);
}

TEST(data_verdicts, a_content_has_the_problem_of_its_blocked_bucket) {
  bucket b;
  b.id.value = "b";
  b.problem = {errc::disk_full, "The disk is full."};
  content c;
  c.id.value = "c";
  c.state = content_state::in_bucket;
  c.bucket = b.id;
  const auto found = assess_stored(c, b);
  EXPECT_EQ(found.verdict, data_verdict::in_progress);
  EXPECT_EQ(found.problem.code, errc::disk_full);
}

TEST(data_verdicts, a_paused_replication_is_not_in_progress) {
  replication r;
  r.id = "r";
  EXPECT_EQ(assess_stored(r).verdict, data_verdict::in_progress);
  r.state = replication_state::paused;
  EXPECT_EQ(assess_stored(r).verdict, data_verdict::unprotected);
  EXPECT_TRUE(assess_stored(r).problem.any());
  r.active_deals = 1;
  EXPECT_EQ(assess_stored(r).verdict, data_verdict::at_risk);
}

} // namespace
} // namespace weir
