// The index of the packs is only a convenience: what it loses costs no block.
#include "storage/blocks/pack_index.hpp"
#include "tests/storage/blocks/pack_fixture.hpp"
#include "tests/support/file_faults.hpp"
#include "tests/support/full_disk.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

namespace fs = std::filesystem;

using test::block;
using test::id_of;

struct lost_index_rows : test::store_with_packs {
  lost_index_rows() {
    how = {.small_pack_bytes = 64 << 10};
    reopen();
  }
  /// Blocks of which an index says about as much as is in them.
  static bytes tiny(int i) { return to_bytes(as_bytes(std::to_string(i))); }
  status put_tiny(int from, int to) {
    auto w = store->writer();
    for (int i = from; i < to; ++i)
      WEIR_CHECK(w->put(*cid_of({}, tiny(i)), tiny(i)));
    return w->commit();
  }
  int lost(int count) {
    int missing = 0;
    for (int i = 0; i < count; ++i)
      missing += !store->has(*cid_of({}, tiny(i)));
    return missing;
  }
  std::uintmax_t log_size() const {
    std::uintmax_t size = 0;
    for (const auto& file : fs::directory_iterator{path / ".packs/index"})
      if (file.path().extension() == ".log")
        size += file.file_size();
    return size;
  }
};

/// Half an entry is at the end of the index's log then.
TEST_F(lost_index_rows, what_comes_after_a_full_disk_is_there_after_a_restart) {
  int count = 0;
  do
    ASSERT_TRUE(put_tiny(count, count + 500));
  while ((count += 500) < 500'000 && log_size() < 300'000);
  {
    test::full_disk full{log_size() + 3000};
    EXPECT_EQ(put_tiny(count, count + 500).error().code, errc::disk_full);
  }
  ASSERT_TRUE(put_tiny(count, count + 3000)) << "there is room again";
  reopen();
  EXPECT_EQ(lost(count + 3000), 0);
}

/// The pack that grows goes on: its length is noted, so nobody looks into it for what the index lacks.
TEST_F(lost_index_rows, what_comes_after_a_pack_that_did_not_fit_is_there_after_a_restart) {
  const auto large = car("large.car", 0, 300);
  int count = 0;
  do
    ASSERT_TRUE(put_tiny(count, count + 500));
  while ((count += 500) < 500'000 && log_size() < 500'000);
  ASSERT_TRUE(put_tiny(count, count + 1)) << "if the last one is full, in a new one";
  ++count;
  {
    test::full_disk full{log_size() + 3000};
    EXPECT_EQ(store->add_pack(large, false).error().code, errc::disk_full);
  }
  for (int i = 0; i < 20; ++i, ++count)
    ASSERT_TRUE(put_tiny(count, count + 1));
  reopen();
  EXPECT_EQ(lost(count), 0);
}

TEST_F(lost_index_rows, a_compaction_keeps_what_is_needed_though_the_index_has_lost_it) {
  ASSERT_TRUE(import(0, 10));
  store.reset();
  {
    auto index = *pack_index::open(path / ".packs/index");
    auto places = *index->find(id_of(2).multihash());
    ASSERT_EQ(places.size(), 1u);
    ASSERT_TRUE(index->remove(id_of(2).multihash(), places[0]));
  }
  reopen();
  ASSERT_FALSE(store->has(id_of(2)));
  ASSERT_TRUE(store->compact(keeping(0, 3)));
  for (int i = 0; i < 3; ++i)
    EXPECT_TRUE(serves(i)) << i;
}

TEST_F(lost_index_rows, a_damaged_index_hides_no_block_and_is_rebuilt_by_the_next_start) {
  constexpr int count = 1000;
  ASSERT_TRUE(put_tiny(0, count / 2));
  reopen();
  ASSERT_TRUE(put_tiny(count / 2, count));
  store.reset();
  test::replace_folder(folder / "saved", path);
  for (const char* kind : {".ldb", ".log", "MANIFEST", "CURRENT"})
    for (const auto fault : test::all_file_faults) {
      SCOPED_TRACE(std::string{kind} + ", fault " + std::to_string(static_cast<int>(fault)));
      store.reset();
      test::replace_folder(path, folder / "saved");
      test::inflict(fault, test::largest_file(path / ".packs/index", kind));
      reopen();
      for (int i = 0; i < count; ++i) {
        const auto got = store->get(*cid_of({}, tiny(i)));
        ASSERT_TRUE(got || got.error().code == errc::corrupt) << to_string(got.error());
      }
      reopen();
      EXPECT_EQ(lost(count), 0);
    }
}

} // namespace
} // namespace weir
