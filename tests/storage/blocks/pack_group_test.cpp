// Groups so small that one is written while the one before is indexed, and what fails meanwhile.
#include "storage/blocks/pack_group.hpp"

#include "storage/blocks/block_store.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/support/faulty_file_system.hpp"
#include "tests/support/temp_dir.hpp"

#include <csignal>
#include <thread>

#include <gtest/gtest.h>
#include <sys/resource.h>

namespace weir {
namespace {

struct failing_syncs : file_system {
  std::atomic<int> count{0};
  int fdatasync(int fd) override {
    errno = EIO;
    return ++count % 23 >= 19 ? -1 : file_system::fdatasync(fd);
  }
};

/// LevelDB makes its own calls: its log runs into this, and packs end before.
struct short_files {
  rlimit before{};
  void (*handler)(int) = std::signal(SIGXFSZ, SIG_IGN);
  short_files() {
    ::getrlimit(RLIMIT_FSIZE, &before);
    const rlimit now{32 << 10, before.rlim_max};
    ::setrlimit(RLIMIT_FSIZE, &now);
  }
  ~short_files() {
    ::setrlimit(RLIMIT_FSIZE, &before);
    std::signal(SIGXFSZ, handler);
  }
};

/// Loses power at a write that begins while the group before it is being indexed, or at the sync after that write.
/// Only the thread that has taken a pack's file makes calls that count.
struct cut_beside_the_index : test::faulty_file_system {
  cut_beside_the_index(const std::filesystem::path& root, const pack_group& group, std::size_t turn)
      : faulty_file_system{root}, group{group}, left{turn / 2 + 1}, later{turn % 2} {}

  ssize_t pwrite(int fd, const void* data, std::size_t size, std::uint64_t offset) override {
    if (++writes > group.ended() + 1 && --left == 0)
      lose_power_at(steps() + 1 + later);
    return faulty_file_system::pwrite(fd, data, size, offset);
  }

  const pack_group& group;
  std::size_t left, later, writes = 0;
};

struct crowded_groups : testing::Test {
  static constexpr int writers = 8, uploads = 20, blocks = 20;
  static constexpr std::size_t all = writers * uploads * blocks;

  test::temp_dir folder;
  std::filesystem::path path = folder / "blocks";
  std::unique_ptr<pack_set> packs;
  std::optional<pack_group> group;
  std::vector<cid> committed;
  int round = 0; ///< of `write_all`: each has other blocks

  crowded_groups() {
    EXPECT_TRUE(block_store::open(path));
    packs = *pack_set::open(path);
    group.emplace(*packs, pack_group::limits{.group_bytes = 4096, .pack_bytes = 24 << 10});
  }

  bool served(const cid& id) { return !packs->places(id.multihash())->empty(); }

  /// Nothing if it failed.
  std::vector<cid> upload(int number) {
    auto owner = std::make_shared<pack_owner>();
    std::vector<cid> ids;
    while (ids.size() < blocks) {
      const auto text = std::to_string(number) + "/" + std::to_string(ids.size());
      const auto id = *cid_of({}, as_bytes(text));
      auto put = group->put(owner, id, as_bytes(text), {group->ended()});
      if (!put)
        return {};
      if (*put)
        ids.push_back(id);
    }
    return group->flush(owner) ? ids : std::vector<cid>{};
  }

  void write_all(const std::function<void(const std::vector<cid>&)>& after_each = [](auto&) {}) {
    std::mutex mutex;
    std::vector<std::jthread> threads;
    for (int w = 0; w < writers; ++w)
      threads.emplace_back([&, w] {
        for (int i = 0; i < uploads; ++i) {
          auto ids = upload((round * writers + w) * uploads + i);
          after_each(ids);
          std::lock_guard held{mutex};
          committed.insert(committed.end(), ids.begin(), ids.end());
        }
      });
  }

  void expect_committed_after_restart() {
    group.reset();
    packs.reset();
    auto store = *block_store::open(path);
    EXPECT_FALSE(committed.empty());
    for (const auto& id : committed)
      ASSERT_TRUE(store->get(id)) << id.text();
  }
};

TEST_F(crowded_groups, a_pack_serves_each_block_when_its_writer_is_told) {
  write_all([&](auto& ids) { EXPECT_TRUE(std::ranges::all_of(ids, [&](auto& id) { return served(id); })); });
  EXPECT_EQ(committed.size(), all);
  EXPECT_EQ(packs->totals().blocks, all);
  expect_committed_after_restart();
}

TEST_F(crowded_groups, a_pack_that_was_ended_grows_no_more) {
  write_all([&, turn = std::make_shared<std::atomic<int>>()](auto& ids) {
    if (++*turn % 10 != 0)
      return;
    auto pack = packs->places(ids.back().multihash())->front().in;
    EXPECT_TRUE(group->end_pack(pack));
    EXPECT_EQ(std::filesystem::file_size(pack->file), pack->bytes);
  });
  EXPECT_EQ(committed.size(), all);
  expect_committed_after_restart();
}

TEST_F(crowded_groups, syncs_that_fail_cost_nothing_that_was_committed) {
  {
    failing_syncs calls;
    file_system_scope use{calls};
    write_all();
  }
  EXPECT_LT(committed.size(), all);
  expect_committed_after_restart();
}

TEST_F(crowded_groups, an_index_that_fails_costs_nothing_that_was_committed) {
  {
    short_files limit;
    write_all();
  }
  EXPECT_LT(committed.size(), all);
  expect_committed_after_restart();
}

struct crowded_power_loss : crowded_groups, testing::WithParamInterface<std::size_t> {};

TEST_P(crowded_power_loss, while_one_group_is_written_and_another_indexed) {
  cut_beside_the_index disk{folder.path(), *group, GetParam()};
  {
    file_system_scope use{disk};
    for (; !disk.power_lost() && round < 100; ++round) // the scheduler decides when two groups meet
      write_all();
    group.reset();
    packs.reset();
  }
  ASSERT_TRUE(disk.power_lost());
  for (unsigned seed : {1u, 2u, 3u, 4u}) {
    test::temp_dir after;
    disk.survivors(after.path(), seed, "index");
    if (seed % 2 == 0) // as a killed process leaves it
      std::filesystem::copy(path / ".packs/index", after / "blocks/.packs/index");
    auto store = block_store::open(after / "blocks", {.remembered = 256});
    ASSERT_TRUE(store) << to_string(store.error());
    for (const auto& id : committed)
      ASSERT_TRUE((*store)->check(id)) << id.text();
    EXPECT_TRUE((*store)->for_each([&](bytes_view key, auto) { return (*store)->check(cid::v1(codec::raw, key)); }));
  }
}

INSTANTIATE_TEST_SUITE_P(turns, crowded_power_loss, testing::Range<std::size_t>(0, 12));

} // namespace
} // namespace weir
