// Bytes: hashing leaves together, and the one pass from a file to CAR and
// commP against its own stages measured alone. Processor time, so that
// neighbours count for little; the slices alternate.
#include "storage/blocks/block_store.hpp"
#include "storage/car/car_writer.hpp"
#include "storage/commp/kernel.hpp"
#include "storage/hash/sha256_many.hpp"
#include "storage/import/tree_import.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/file.hpp"
#include "storage/support/stream_file.hpp"
#include "tests/bench/bench.hpp"
#include "tests/support/temp_dir.hpp"

#include <algorithm>
#include <cstring>
#include <ctime>
#include <fstream>
#include <thread>

#include <fcntl.h>
#include <unistd.h>

namespace weir {
namespace {

/// Of all threads of the process, seconds.
double cpu_now() {
  timespec t{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
  return static_cast<double>(t.tv_sec) + static_cast<double>(t.tv_nsec) * 1e-9;
}

double cpu_of(const std::function<void()>& work) {
  auto before = cpu_now();
  work();
  return cpu_now() - before;
}

bytes noise(std::size_t size) {
  bytes out(size);
  std::uint64_t x = 1;
  for (auto& byte : out)
    byte = static_cast<std::uint8_t>((x = x * 6364136223846793005 + 1442695040888963407) >> 56);
  return out;
}

void write(const std::filesystem::path& path, bytes_view data) {
  std::ofstream{path, std::ios::binary}.write(reinterpret_cast<const char*>(data.data()),
                                              static_cast<std::streamsize>(data.size()));
}

/// As an import does it.
void hash_together(bytes_view data, std::size_t leaf) {
  bytes_view messages[commp::lanes];
  sha256_digest digests[commp::lanes];
  for (std::size_t at = 0; at + leaf * commp::lanes <= data.size(); at += leaf * commp::lanes) {
    for (std::size_t i = 0; i < commp::lanes; ++i)
      messages[i] = data.subspan(at + i * leaf, leaf);
    sha2_256_many(messages, digests);
  }
}

WEIR_BENCH(bytes_hashing, "leaves one by one and sixteen together, and commP, against OpenSSL") {
  auto data = noise(16 << 20);
  double alone = 0, together = 0, tree = 0;
  for (int round = 0; round < 5; ++round) {
    alone += cpu_of([&] {
      for (std::size_t at = 0; at < data.size(); at += 1 << 20)
        (void)sha2_256(bytes_view{data}.subspan(at, 1 << 20));
    });
    together += cpu_of([&] { hash_together(data, 1 << 20); });
    tree += cpu_of([&] { (void)commp_of(data); });
  }
  const double gigabytes = 5.0 * static_cast<double>(data.size()) / 1e9;
  const auto& kernel = commp::best_kernel();
  report.add("kernel " + std::string{kernel.name} + ", leaves together", gigabytes / together, "GB/s");
  report.at_least("leaves together / one by one", alone / together, "x",
                  kernel.worthwhile_lanes > commp::lanes ? 0 : 1);
  // Both kernels that want AVX-512 have it in their name.
  const bool wide = kernel.name.find("512") != kernel.name.npos;
  report.at_least("commP / one stream of SHA-256", alone / tree, "x", wide ? 0.60 : 0.48);
}

WEIR_BENCH(bytes_kernels, "commP by every kernel of this processor, against one stream of OpenSSL's SHA-256") {
  auto kernels = commp::available_kernels().subspan(1); // without the portable one, ten times slower
  constexpr std::size_t chunks = 16;
  auto data = noise(chunks * commp::chunk_size);
  std::vector<double> seconds(kernels.size());
  double alone = 0;
  for (int round = 0; round < 10; ++round) {
    alone += cpu_of([&] { (void)sha2_256(data); });
    for (std::size_t i = 0; i < kernels.size(); ++i)
      seconds[i] += cpu_of([&] {
        std::uint8_t root[commp::node_size];
        for (std::size_t at = 0; at < data.size(); at += commp::chunk_size)
          kernels[i]->hash_chunk(data.data() + at, root);
      });
  }
  for (std::size_t i = 0; i < kernels.size(); ++i)
    report.add(std::string{kernels[i]->name}, alone / seconds[i], "x");
}

/// What the disk takes, by the way that the import goes.
status write_alone(const std::filesystem::path& path, bytes_view data) {
  WEIR_TRY(auto file, stream_file::create(path, [](std::uint64_t, bytes_view) {}));
  WEIR_CHECK(file->append(data));
  return file->finish();
}

WEIR_BENCH(bytes_import, "a file into CAR and commP in one pass, against its stages alone") {
  constexpr std::size_t size = 1 << 30;
  test::temp_dir folder;
  auto data = noise(size);
  write(folder / "in", data);
  // The best of the rounds: others only add to them. `stages` and `pass` are processor time; the rest is by the clock
  // and compared among itself only, because who shares the cores makes all of it longer.
  double pass = 1e9, stages = 1e9, alone = 1e9, wall = 1e9, two = 1e9, halves = 1e9, bare = 1e9, beside = 1e9;
  bool written = true;
  const auto hash = [](bytes_view part) {
    hash_together(part, 1 << 20);
    (void)commp_of(part);
  };
  const auto hash_halves = [&] {
    std::jthread other{[&] { hash(bytes_view{data}.first(size / 2)); }};
    hash(bytes_view{data}.subspan(size / 2));
  };
  for (int round = 0; round < 8; ++round) {
    auto start = bench::now();
    stages = std::min(stages, cpu_of([&] { hash(data); }));
    alone = std::min(alone, bench::now() - start);
    start = bench::now();
    hash_halves();
    halves = std::min(halves, bench::now() - start);
    start = bench::now();
    pass = std::min(pass, cpu_of([&] { (void)import_to_car(folder / "in", folder / "out.car", {.workers = 1}); }));
    wall = std::min(wall, bench::now() - start);
    std::filesystem::remove(folder / "out.car"); // a GiB of it to free is not the import's work
    start = bench::now();
    (void)import_to_car(folder / "in", folder / "out.car", {.workers = 2});
    two = std::min(two, bench::now() - start);
    std::filesystem::remove(folder / "out.car");
    start = bench::now();
    written = written && write_alone(folder / "out.car", data);
    bare = std::min(bare, bench::now() - start);
    std::filesystem::remove(folder / "out.car");
    start = bench::now();
    {
      std::jthread others{hash_halves};
      written = written && write_alone(folder / "out.car", data);
    }
    beside = std::min(beside, bench::now() - start);
    std::filesystem::remove(folder / "out.car");
  }
  report.add("one pass", size / 1e6 / wall, "MB/s");
  report.add("one pass, of processor time", size / 1e6 / pass, "MB/s");
  report.at_least("stages alone (hash and commP) / one pass", stages / pass, "x", 0.85);
  report.add("with two workers", size / 1e6 / two, "MB/s");
  report.add("stages alone in two threads / in one", alone / halves, "x");
  report.add("writing as much, and nothing else", written ? size / 1e6 / bare : 0, "MB/s");
  report.add("that, and the stages in two threads beside it", written ? size / 1e6 / beside : 0, "MB/s");
  constexpr double goal = 1.7 * 0.85;
  const bool disk_allows = bare < alone / goal;
  report.at_least("two workers / stages alone in one thread", alone / two, "x", disk_allows ? goal : 0);
  report.at_least("two workers / writing alone", bare / two, "x", disk_allows ? 0 : 0.85);
}

/// As many reads of 4 KiB all over a file in the page cache, and nothing else: seconds.
double bare_reads(const std::filesystem::path& path, std::size_t reads) {
  auto fd = open_descriptor(path, O_RDONLY);
  std::error_code code;
  const auto pages = std::filesystem::file_size(path, code) / 4096;
  bytes block(4096);
  return cpu_of([&] {
    for (std::size_t i = 0, at = 0; fd && !code && i < reads; ++i, at = (at + 7919) % pages)
      (void)read_at(fd->get(), block, at * block.size(), path);
  });
}

WEIR_BENCH(bytes_packs, "random blocks out of a pack") {
  test::temp_dir folder;
  constexpr int files = 20'000;
  std::filesystem::create_directory(folder / "in");
  auto data = noise(files + 4096);
  for (int i = 0; i < files; ++i)
    write(folder / ("in/" + std::to_string(i)), bytes_view{data}.subspan(static_cast<std::size_t>(i), 4096));
  double best = 1e9;
  for (int round = 0; round < 3; ++round)
    best = std::min(best, cpu_of([&] { (void)import_to_car(folder / "in", folder / "a.car", {.workers = 1}); }));
  report.at_least("files of 4 KiB into a CAR, of one core", files / best / 1e3, "k/s", 60);
  auto store = block_store::open(folder / "blocks");
  if (!store || !(*store)->add_pack(folder / "a.car", false))
    return;
  std::vector<cid> all;
  (void)(*store)->for_each([&](bytes_view multihash, std::uint64_t) {
    all.push_back(cid::v1(codec::raw, multihash));
    return status{};
  });
  bytes block;
  for (const auto& id : all) // the first read checks
    (void)(*store)->get(id, block);
  constexpr std::size_t reads = 100'000;
  // They are listed in the order of their digests, so the next one is anywhere in the pack.
  double ours = 1e9, bare = 1e9;
  for (int round = 0; round < 5; ++round) {
    ours = std::min(ours, cpu_of([&] {
                      for (std::size_t i = 0; i < reads; ++i)
                        (void)(*store)->get(all[i % all.size()], block);
                    }));
    bare = std::min(bare, bare_reads(folder / "a.car", reads));
  }
  report.at_least("random reads of 4 KiB", reads / ours / 1e3, "k/s", 300);
  report.add("system calls that read as much, and nothing else", reads / bare / 1e3, "k/s");
}

/// A pack with so many small blocks.
void write_pack(const std::filesystem::path& path, std::uint32_t blocks) {
  std::ofstream out{path, std::ios::binary};
  car_writer car{[&](bytes_view data) {
    out.write(reinterpret_cast<const char*>(data.data()), static_cast<std::streamsize>(data.size()));
    return status{};
  }};
  (void)car.start({cid::v1(codec::raw, hash_code::sha2_256, sha2_256({}))});
  bytes block(64);
  for (std::uint32_t i = 0; i < blocks; ++i) {
    std::memcpy(block.data(), &i, sizeof i);
    (void)car.put(cid::v1(codec::raw, hash_code::sha2_256, sha2_256(block)), block);
  }
}

WEIR_BENCH(bytes_open, "opening a store with a million packed blocks") {
  test::temp_dir folder;
  write_pack(folder / "a.car", 1'000'000);
  if (auto store = block_store::open(folder / "blocks"); !store || !(*store)->add_pack(folder / "a.car", false))
    return;
  auto start = bench::now();
  auto store = block_store::open(folder / "blocks");
  report.at_most("opening", bench::now() - start, "s", 1);
  report.add("blocks", static_cast<double>((*store)->stat()->packed_blocks) / 1e3, "k");
}

/// MiB that the process had at most since `forget_peak`.
double peak_mib() {
  std::ifstream status{"/proc/self/status"};
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("VmHWM:"))
      return std::stod(line.substr(6)) / 1024;
  return bench::resident_mib();
}

void forget_peak() {
  std::ofstream{"/proc/self/clear_refs"} << 5;
}

/// A file with holes, each MiB of it another: no block is there twice, and the
/// CAR has all of it.
void write_sparse(const std::filesystem::path& path, std::uint64_t mebibytes) {
  auto fd = open_descriptor(path, O_WRONLY | O_CREAT | O_TRUNC);
  for (std::uint64_t i = 0; fd && i < mebibytes; ++i) {
    const auto name = bytes_view{reinterpret_cast<const std::uint8_t*>(&i), sizeof i};
    (void)write_all_at(fd->get(), name, i << 20, path);
  }
  (void)::truncate(path.c_str(), static_cast<off_t>(mebibytes << 20));
}

WEIR_BENCH(bytes_memory, "8 GiB through the one-pass import, and through commP alone") {
  constexpr std::uint64_t mebibytes = 8 << 10;
  test::temp_dir folder;
  write_sparse(folder / "in", mebibytes);
  for (unsigned workers : {1U, 2U}) {
    forget_peak();
    auto start = bench::now();
    auto made = import_to_car(folder / "in", folder / "out.car", {.workers = workers});
    const auto name = std::to_string(workers) + (workers == 1 ? " worker" : " workers");
    report.add("CAR and commP, " + name, mebibytes * 1.048576 / (bench::now() - start), "MB/s");
    report.at_least("GiB in the CAR", made ? static_cast<double>(made->size) / (1 << 30) : 0, "GiB", 8);
    report.at_most("resident at most, " + name, peak_mib(), "MiB", 256);
    std::filesystem::remove(folder / "out.car");
  }
  forget_peak();
  auto start = bench::now();
  if (!commp_of_file(folder / "in"))
    return;
  report.add("commP alone", mebibytes * 1.048576 / (bench::now() - start), "MB/s");
  report.at_most("resident at most, commP alone", peak_mib(), "MiB", 256);
}

} // namespace
} // namespace weir
