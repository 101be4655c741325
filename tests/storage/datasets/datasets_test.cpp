#include "storage/car/car_file.hpp"
#include "storage/datasets/car_generator.hpp"
#include "storage/datasets/index_reader.hpp"
#include "storage/datasets/index_writer.hpp"
#include "storage/datasets/part_reader.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/unixfs/tree_reader.hpp"
#include "tests/support/cold_file_system.hpp"
#include "tests/support/noise.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>
#include <map>
#include <random>

namespace weir::datasets::tests {

template <class T>
T must(result<T> r) {
  if (!r)
    throw std::runtime_error{to_string(r.error())};
  return *std::move(r);
}

status never() {
  return {};
}

/// Remembers its largest block.
struct measured_blocks : block_sink {
  status write(const cid& id, bytes_view block) override {
    largest = std::max(largest, block.size());
    return all.put(id, block);
  }
  memory_blocks all;
  std::size_t largest = 0;
};

struct dataset_storage : testing::Test {
  test::temp_dir source, lists;
  std::map<std::string, bytes> files;
  std::vector<catalog_car> cars;
  std::map<cid, std::filesystem::path> car_paths;
  measured_blocks blocks;
  index_cache cache;

  std::string root() const { return std::filesystem::canonical(source.path()).string(); }
  void put(const std::string& path, std::size_t size) {
    test::put_file(source / path, files[path] = test::noise(size, files.size() + size));
  }

  /// With `reopen`, each chunk comes from a new scanner, as after a restart.
  std::vector<cid> scan(std::uint64_t min, std::uint64_t max, bool reopen = false) {
    std::vector<cid> plans;
    std::optional<scanner> open;
    for (std::optional cursor{scan_cursor{}}; cursor;) {
      if (reopen || !open)
        open = must(scanner::open({root(), lists.path(), min, max}, *cursor, cars));
      const auto chunk = must(open->next(never));
      if (!chunk.plan.empty())
        plans.push_back(chunk.plan);
      cursor = chunk.next;
    }
    return plans;
  }

  std::uint64_t generate(const cid& plan, std::uint32_t scan_number = 1) {
    const auto path = lists / (std::to_string(car_paths.size()) + ".car");
    const auto made = must(generate_car(plan, path, {root(), lists.path()}));
    cars.push_back({scan_number, made.manifest, made.car.root});
    car_paths[made.car.root] = path;
    return made.car.size;
  }

  index_reader index(std::size_t block_target = index_block_target) {
    auto entries = must(catalog::open(lists.path(), cars));
    return {blocks.all, cache, must(write_index(entries, blocks, block_target, never)).root};
  }

  bytes car_bytes(const cid& car, car_range range) {
    bytes data(range.length);
    must(read_at(must(open_descriptor(car_paths.at(car), 0)).get(), data, range.offset, {}));
    return data;
  }

  bytes read(index_reader& reader, const std::string& path, std::uint64_t from = 0, std::uint64_t to = UINT64_MAX) {
    bytes out;
    for (const auto& at : must(reader.sources(must(reader.find(path))))) {
      auto part = must(part_reader::open(at));
      for (part.select(from, to); !part.done();) {
        const auto data = must(part.accept(car_bytes(at.car, part.wanted())));
        out.insert(out.end(), data.begin(), data.end());
      }
    }
    return out;
  }
};

TEST_F(dataset_storage, random_trees_fill_cars_between_the_limits_and_come_back) {
  std::mt19937 random{7};
  for (int i = 0; i < 300; ++i) {
    std::string path;
    for (auto depth = random() % 4; depth > 0; --depth)
      path += std::string{"d"} + "-. 0"[random() % 4] + "/";
    put(path + "f" + std::to_string(i), random() % 20 == 0 ? random() % 200'000 : random() % 3000);
  }
  const auto plans = scan(60'000, 90'000);
  EXPECT_EQ(scan(60'000, 90'000, true), plans);
  for (const auto& plan : plans) {
    const auto size = generate(plan);
    EXPECT_LE(size, 90'000U);
    EXPECT_TRUE(size >= 60'000 || &plan == &plans.back()) << size;
  }
  auto reader = index(8 << 10);
  for (const auto& [path, data] : files) {
    EXPECT_EQ(read(reader, path), data) << path;
    const auto first = must(reader.sources(must(reader.find(path)))).front();
    const auto car = must(car_file::open(car_paths.at(first.car)));
    EXPECT_EQ(must(unixfs::tree_reader{*car}.resolve(first.car, first.selector)).id, first.node) << path;
  }
}

TEST_F(dataset_storage, ranges_of_a_large_file_are_verified) {
  put("large", (9 << 20) + 5);
  for (const auto& plan : scan(4'500'000, 6 << 20))
    generate(plan);
  auto reader = index();
  const auto& data = files["large"];
  for (const auto& [from, to] : {std::pair{0, (9 << 20) + 5}, {(1 << 20) - 1, (1 << 20) + 1}, {5'000'000, 6'000'000}})
    EXPECT_EQ(read(reader, "large", from, to), bytes(data.begin() + from, data.begin() + to)) << from;

  const auto at = must(reader.sources(must(reader.find("large")))).front();
  EXPECT_EQ(at.length, 5U << 20) << "a split keeps whole leaves where it can";
  auto part = must(part_reader::open(at));
  part.select(0, 10);
  for (const std::size_t expected : {0, 10}) { // the nodes, then a leaf
    auto range = car_bytes(at.car, part.wanted());
    range.back() ^= 1;
    EXPECT_EQ(part.accept(range).error().code, errc::corrupt);
    range.back() ^= 1;
    EXPECT_EQ(must(part.accept(range)).size(), expected);
  }
}

TEST_F(dataset_storage, a_rescan_plans_only_the_missing_parts_of_a_file) {
  put("file", 200'000);
  const auto plans = scan(40'000, 60'000);
  for (std::size_t i = 0; i < plans.size(); ++i)
    if (i != 2)
      generate(plans[i]);
  EXPECT_EQ(index().find("file").error().code, errc::not_found);
  const auto missing = scan(40'000, 60'000);
  ASSERT_EQ(missing, std::vector{plans[2]});
  generate(missing[0], 2);
  auto reader = index();
  EXPECT_EQ(read(reader, "file"), files["file"]);
  EXPECT_TRUE(scan(40'000, 60'000).empty());
}

TEST_F(dataset_storage, a_file_that_changes_while_it_is_read_gives_no_car) {
  put("file", 2 << 20);
  const auto change = [this](std::uint64_t bytes_read) {
    if (bytes_read > 0)
      std::filesystem::resize_file(source / "file", 30 << 20);
    return status{};
  };
  std::filesystem::resize_file(source / "file", 20 << 20);
  const auto made =
      generate_car(scan(32 << 20, 32 << 20).at(0), lists / "x.car", {root(), lists.path(), false, change});
  EXPECT_EQ(made.error().code, errc::changed);
  EXPECT_FALSE(std::filesystem::exists(lists / "x.car"));
}

TEST_F(dataset_storage, small_files_outside_the_page_cache_give_the_same_car) {
  for (std::size_t i = 0; i < 200; ++i)
    put("d" + std::to_string(i / 90) + "/f" + std::to_string(i), i * i * 7 % 70'000);
  const auto plan = scan(32 << 20, 32 << 20).at(0);
  const auto size = static_cast<std::uint32_t>(generate(plan));
  const auto cached = car_bytes(cars.back().root, {0, size});
  test::cold_file_system disk;
  const file_system_scope use{disk};
  ASSERT_EQ(generate(plan), size);
  EXPECT_EQ(car_bytes(cars.back().root, {0, size}), cached);
}

TEST_F(dataset_storage, a_small_file_that_changes_while_its_batch_fills_gives_no_car) {
  put("a", 100);
  put("b", 100);
  int calls = 0;
  const auto change = [&](std::uint64_t) {
    if (++calls == 2) // "a" is open
      std::filesystem::resize_file(source / "a", 200);
    return status{};
  };
  const auto made =
      generate_car(scan(32 << 20, 32 << 20).at(0), lists / "x.car", {root(), lists.path(), false, change});
  EXPECT_EQ(made.error().code, errc::changed);
}

TEST_F(dataset_storage, a_folder_that_becomes_a_link_is_not_followed) {
  put("folder/file", 10);
  const auto plan = scan(40'000, 60'000).at(0);
  std::filesystem::rename(source / "folder", lists / "moved");
  std::filesystem::create_symlink(lists / "moved", source / "folder");
  EXPECT_EQ(generate_car(plan, lists / "x.car", {root(), lists.path()}).error().code, errc::not_found);
}

TEST_F(dataset_storage, a_damaged_list_is_refused) {
  put("file", 10);
  const auto plan = scan(40'000, 60'000).at(0);
  std::ofstream{list_path(lists.path(), plan), std::ios::app} << 'x';
  EXPECT_EQ(list_reader::open(lists.path(), plan).error().code, errc::corrupt);
}

TEST_F(dataset_storage, large_folders_and_long_source_lists_keep_blocks_small) {
  constexpr std::uint64_t count = 4000, parts = 500;
  const auto some = must(weir::cid_of({}, {}));
  const auto list = must(list_writer::create(lists.path()));
  for (std::uint64_t i = 0; i < parts; ++i)
    ASSERT_TRUE(list->add({.path = "a", .size = parts, .offset = i, .length = 1, .node = some}));
  for (std::uint64_t i = 0; i < count; ++i)
    ASSERT_TRUE(list->add({.path = "f/" + std::to_string(count + i), .size = 1, .length = 1, .node = some}));
  cars.push_back({1, must(list->finish()), some});
  auto reader = index(8 << 10);
  EXPECT_LE(blocks.largest, 12U << 10);
  EXPECT_EQ(must(reader.sources(must(reader.find("a")))).size(), parts);
  const auto folder = must(reader.find("f"));
  EXPECT_EQ(folder.size, count);
  EXPECT_EQ(reader.find("f/40005").error().code, errc::not_found);

  std::uint64_t seen = 0;
  std::string after;
  const auto take = [&](const index_entry& entry) {
    EXPECT_EQ(entry.path, "f/" + std::to_string(count + seen));
    after = entry.path;
    return ++seen % 333 != 0;
  };
  while (!must(reader.list(folder, std::string{after}, true, take))) {
  }
  EXPECT_EQ(seen, count);
}

TEST_F(dataset_storage, an_index_with_an_unsafe_name_is_refused) {
  const ipld::map folder{{"__type", {std::string{"dir"}}}, {"__size", ipld::from_unsigned(0)}};
  auto top = folder;
  top.emplace_back("..", ipld::value{folder});
  const auto block = must(ipld::encode_dag_cbor({top}));
  const auto id = must(weir::cid_of({.codec = codec::dag_cbor}, block));
  ASSERT_TRUE(blocks.put(id, block));
  index_reader reader{blocks.all, cache, id};
  EXPECT_EQ(reader.list(must(reader.find("")), "", true, [](const auto&) { return true; }).error().code,
            errc::malformed);
}

} // namespace weir::datasets::tests
