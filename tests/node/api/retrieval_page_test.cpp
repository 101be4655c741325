// Retrieval records by pages: their order, their filters, and each of them once.
#include "node/operations/ffs/retrieval_page.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

struct retrieval_pages : testing::Test {
  test::temp_dir dir;
  std::unique_ptr<records::record_store> store = *records::record_store::open(dir / "records");

  static cid cid_of(const std::string& text) { return cid::v1(codec::raw, hash_code::identity, as_bytes(text)); }

  /// Of a: j1 at 10 (done), j2 at 30 (failed), j3 at 20 (pending); of b: j4 at 20 (done).
  void SetUp() override {
    records::transaction_builder t;
    for (auto [of, job, what, time] :
         {std::tuple{"a", "j1", "x", 10}, {"a", "j2", "y", 30}, {"a", "j3", "x", 20}, {"b", "j4", "x", 20}}) {
      ffs::retrieval r{instance_id{of}, ffs::job_id{job}, cid_of(what)};
      r.updated = unix_ms{time};
      r.pending = r.id.value == "j3";
      if (r.id.value == "j2")
        r.err = {errc::not_found, "It is gone.", {}, {}};
      t.put(r);
    }
    ASSERT_TRUE(store->commit(t.take(), unix_ms{1}));
  }
  std::string jobs(const std::string& of, const ffs::retrieval_filter& f, std::string* next = nullptr) {
    auto page = ffs::retrieval_page(*store->snapshot(), instance_id{of}, f);
    if (!page)
      return to_string(page.error());
    std::string out;
    for (const auto& r : page->items)
      out += (out.empty() ? "" : " ") + r.id.value;
    if (next)
      *next = page->next;
    return out;
  }
};

TEST_F(retrieval_pages, the_newest_change_comes_first_or_the_oldest) {
  EXPECT_EQ(jobs("a", {}), "j2 j3 j1");
  EXPECT_EQ(jobs("", {}), "j2 j4 j3 j1") << "of all instances";
  ffs::retrieval_filter f;
  f.ascending = true;
  EXPECT_EQ(jobs("a", f), "j1 j3 j2");
  f.ascending = false;
  f.since = unix_ms{20};
  EXPECT_EQ(jobs("", f), "j3 j4 j2") << "a feed goes on at a time: more may have changed then";
  f.since = unix_ms{31};
  EXPECT_EQ(jobs("", f), "");
}

TEST_F(retrieval_pages, filters) {
  ffs::retrieval_filter f;
  f.cids = {cid_of("x")};
  EXPECT_EQ(jobs("a", f), "j3 j1");
  for (auto [state, wanted] : {std::pair{"done", "j1"}, {"failed", "j2"}, {"pending", "j3"}, {"all", "j2 j3 j1"}}) {
    f = {};
    ASSERT_TRUE(f.only(state));
    EXPECT_EQ(jobs("a", f), wanted) << state;
  }
  EXPECT_EQ(f.only("lost").error().code, errc::invalid_argument);
}

TEST_F(retrieval_pages, every_record_is_on_one_page) {
  for (bool ascending : {false, true}) {
    ffs::retrieval_filter f;
    f.ascending = ascending;
    f.page.limit = 1;
    std::string all;
    do
      all += jobs("", f, &f.page.after) + ";";
    while (!f.page.after.empty());
    EXPECT_EQ(all, ascending ? "j1;j3;j4;j2;" : "j2;j4;j3;j1;");
  }
  ffs::retrieval_filter f;
  f.page.after = "nonsense";
  EXPECT_NE(jobs("a", f).find("nonsense"), std::string::npos);
}

} // namespace
} // namespace weir
