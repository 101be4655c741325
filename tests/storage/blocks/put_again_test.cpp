// A block that is put again when the copy that is here has rotted.
#include "tests/storage/blocks/pack_fixture.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

namespace fs = std::filesystem;

using test::block;
using test::id_of;

struct put_again : test::store_with_packs {
  int told = 0;

  void put(int from, int to) {
    auto w = store->writer();
    for (int i = from; i < to; ++i)
      ASSERT_TRUE(w->put(id_of(i), block(i)));
    ASSERT_TRUE(w->commit());
  }

  /// As a new process finds it.
  void rot(const fs::path& file, int i) {
    store.reset();
    damage(file, i);
    reopen();
    store->on_damage([this](const cid& id, const std::string&) {
      ++told;
      EXPECT_TRUE(store->get(id)) << "the good one is there for whoever mends";
    });
  }

  fs::path file_with(int i) const {
    for (const auto& entry : fs::recursive_directory_iterator{path}) {
      if (!entry.is_regular_file())
        continue;
      std::ifstream in{entry.path(), std::ios::binary};
      std::string all{std::istreambuf_iterator<char>{in}, {}};
      if (all.find(std::string{as_text(block(i))}) != all.npos)
        return entry.path();
    }
    return {};
  }

  void expect_taken(block_writer& w) {
    for (int i = 0; i < 5; ++i)
      ASSERT_TRUE(w.put(id_of(i), block(i)));
    ASSERT_TRUE(w.commit());
    EXPECT_EQ(w.new_blocks(), 1u);
    EXPECT_EQ(told, 1);
    for (int i = 0; i < 5; ++i)
      EXPECT_TRUE(serves(i)) << i;
    reopen();
    for (int i = 0; i < 5; ++i)
      EXPECT_TRUE(serves(i)) << i;
  }
};

TEST_F(put_again, takes_the_place_of_a_rotten_file) {
  put(0, 5);
  rot(file_with(2), 2);
  expect_taken(*store->writer());
}

TEST_F(put_again, takes_the_place_of_one_in_a_small_pack) {
  how = {};
  reopen();
  put(0, 5);
  rot(file_with(2), 2);
  expect_taken(*store->writer());
}

TEST_F(put_again, takes_the_place_of_one_in_a_piece) {
  auto piece = folder / "a.piece";
  ASSERT_TRUE(test::write_piece(piece, {test::car_of(0, 5)}));
  ASSERT_TRUE(store->add_pack(piece));
  rot(piece, 2);
  expect_taken(*store->writer());
}

TEST_F(put_again, holds_for_large_imports) {
  put(0, 2);
  ASSERT_TRUE(import(2, 5));
  rot(file_with(2), 2);
  expect_taken(*store->pack_writer());
}

TEST_F(put_again, holds_for_large_imports_of_loose_ones) {
  put(0, 5);
  rot(file_with(2), 2);
  expect_taken(*store->pack_writer());
}

TEST_F(put_again, holds_for_references) {
  put(0, 5);
  test::write_file(folder / "source", block(2));
  rot(file_with(2), 2);
  auto w = store->references();
  ASSERT_TRUE(w->begin(folder / "source"));
  ASSERT_TRUE(w->add(id_of(2), 0, static_cast<std::uint32_t>(block(2).size())));
  ASSERT_TRUE(w->commit());
  EXPECT_TRUE(serves(2));
}

TEST_F(put_again, replaces_a_copy_that_was_damaged_after_it_was_compared) {
  how = {};
  reopen();
  put(0, 5);
  const auto file = file_with(2);
  reopen();
  auto w = store->writer();
  ASSERT_TRUE(w->put(id_of(2), block(2)));
  damage(file, 2);
  ASSERT_TRUE(w->put(id_of(2), block(2)));
  ASSERT_TRUE(w->commit());
  EXPECT_EQ(w->new_blocks(), 1u);
  EXPECT_TRUE(serves(2));
}

} // namespace
} // namespace weir
