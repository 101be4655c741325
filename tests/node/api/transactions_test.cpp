// What a watcher with `records=1` is told of: what is left after what he may not see.
#include "node/operations/events/transactions.hpp"

#include "storage/records/transaction_builder.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

template <class R>
committed changed(const R& record) {
  auto made = records::transaction_builder{}.create(record).take();
  return {revision{1}, {}, std::move(made.mutations), {}};
}

api::event_filter with_records(const owner_id& who, bool admin = false) {
  api::event_filter f;
  f.who = {who, admin, {}, ffs::scope::all, {}, {}};
  f.with_records = true;
  return f;
}

TEST(watched_records, somebody_elses_change_is_no_news) {
  content hers;
  hers.id = content_id{"1"};
  hers.owner = owner_id{"alice"};
  EXPECT_TRUE(with_records(owner_id{"alice"}).view_of(changed(hers)));
  EXPECT_TRUE(with_records(weir::operator_owner, true).view_of(changed(hers)));
  EXPECT_FALSE(with_records(owner_id{"bob"}).view_of(changed(hers)));
}

TEST(watched_records, what_is_the_nodes_is_the_operators_also_when_it_goes) {
  placement p;
  p.content = content_id{"1"};
  auto gone = changed(p);
  for (auto& m : gone.mutations)
    m.value.reset();
  EXPECT_TRUE(with_records(weir::operator_owner, true).view_of(gone));
  EXPECT_FALSE(with_records(owner_id{"bob"}).view_of(gone));
}

TEST(watched_records, a_strangers_bucket_goes_without_a_word) {
  bucket hers;
  hers.id = bucket_id{"1"};
  hers.owner = owner_id{"alice"};
  auto gone = changed(hers);
  for (auto& m : gone.mutations)
    m.value.reset();
  EXPECT_TRUE(with_records(weir::operator_owner, true).view_of(gone));
  EXPECT_FALSE(with_records(owner_id{"bob"}).view_of(gone));
}

} // namespace
} // namespace weir
