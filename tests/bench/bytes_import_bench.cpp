// The one pass from files to pieces, as `weir car create -o DIR` goes it: against
// its own stages measured alone, from a cold disk, and its memory.
#include "storage/import/piece_set.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/stream_file.hpp"
#include "tests/bench/bytes_work.hpp"
#include "tests/support/temp_dir.hpp"

#include <algorithm>
#include <thread>

#include <fcntl.h>
#include <unistd.h>

namespace weir {
namespace {

namespace fs = std::filesystem;
using bench::cpu_of;

/// "in" becomes one piece in "out". An import that fails would be a quick one: it ends the program.
built_car pack(const test::temp_dir& folder, unsigned workers, const tree_import_options& how = {}) {
  auto made = import_to_pieces(folder / "in", folder / "out", {.import = how, .workers = workers});
  if (made)
    return made->pieces.at(0).car;
  std::fprintf(stderr, "%s\n", to_string(made.error()).c_str());
  fs::remove_all(folder.path());
  std::exit(1);
}

/// What the disk takes, by the way that the import goes.
status write_alone(const fs::path& path, bytes_view data) {
  WEIR_TRY(auto file, stream_file::create(path, [](std::uint64_t, bytes_view) {}));
  WEIR_CHECK(file->append(data));
  return file->finish();
}

void stages(bytes_view data) {
  bench::hash_together(data, 1 << 20);
  (void)commp_of(data);
}

/// Processor time of the stages alone by that of the pass. They take turns every 64 MiB, so that both meet the same
/// neighbours: from one second to the next these make a difference of a quarter.
double share_of_stages(const test::temp_dir& folder, bytes_view data) {
  constexpr std::size_t turn = 64 << 20;
  double alone = 0;
  std::size_t done = 0;
  const auto catch_up = [&](const import_progress& p) {
    for (; done + turn <= p.bytes; done += turn)
      alone += cpu_of([&] { stages(data.subspan(done, turn)); }, CLOCK_THREAD_CPUTIME_ID);
    return status{};
  };
  const auto both = cpu_of([&] { pack(folder, 1, {.go_on = catch_up}); });
  fs::remove_all(folder / "out");
  return alone / (both - alone);
}

WEIR_BENCH(bytes_import, "a file into CAR and commP in one pass, against its stages alone") {
  constexpr std::size_t size = 1 << 30;
  test::temp_dir folder;
  auto data = test::noise(size, 1);
  bench::write(folder / "in", data);
  ::sync(); // else the disk writes it beside the first rounds
  // By the clock, the best of the rounds: others only add to them.
  double alone = 1e9, wall = 1e9, two = 1e9, halves = 1e9, bare = 1e9, beside = 1e9;
  std::vector<double> shares;
  bool written = true;
  const auto hash_halves = [&] {
    std::jthread other{[&] { stages(bytes_view{data}.first(size / 2)); }};
    stages(bytes_view{data}.subspan(size / 2));
  };
  for (int round = 0; round < 8; ++round) {
    auto start = bench::now();
    stages(data);
    alone = std::min(alone, bench::now() - start);
    start = bench::now();
    hash_halves();
    halves = std::min(halves, bench::now() - start);
    start = bench::now();
    pack(folder, 1);
    wall = std::min(wall, bench::now() - start);
    fs::remove_all(folder / "out"); // a GiB of it to free is not the import's work
    shares.push_back(share_of_stages(folder, data));
    start = bench::now();
    pack(folder, 2);
    two = std::min(two, bench::now() - start);
    fs::remove_all(folder / "out");
    start = bench::now();
    written = written && write_alone(folder / "out.car", data);
    bare = std::min(bare, bench::now() - start);
    fs::remove(folder / "out.car");
    start = bench::now();
    {
      std::jthread others{hash_halves};
      written = written && write_alone(folder / "out.car", data);
    }
    beside = std::min(beside, bench::now() - start);
    fs::remove(folder / "out.car");
  }
  report.add("one pass", size / 1e6 / wall, "MB/s");
  report.at_least("stages alone (hash and commP) / one pass", bench::median(shares), "x", 0.85);
  report.add("with two workers", size / 1e6 / two, "MB/s");
  report.add("stages alone in two threads / in one", alone / halves, "x");
  report.add("writing as much, and nothing else", written ? size / 1e6 / bare : 0, "MB/s");
  report.add("that, and the stages in two threads beside it", written ? size / 1e6 / beside : 0, "MB/s");
  constexpr double goal = 1.7 * 0.85;
  const bool disk_allows = bare < alone / goal;
  report.at_least_if(disk_allows, "two workers / stages alone in one thread", alone / two, "x", goal);
  report.at_least_if(!disk_allows, "two workers / writing alone", bare / two, "x", 0.85);
}

WEIR_BENCH(bytes_small_files, "files of 4 KiB that are in memory into a piece") {
  constexpr std::size_t files = 20'000;
  test::temp_dir folder;
  bench::write_small_files(folder / "in", files);
  double best = 1e9;
  for (int round = 0; round < 3; ++round) {
    best = std::min(best, cpu_of([&] { pack(folder, 1); }));
    fs::remove_all(folder / "out");
  }
  report.at_least("files of 4 KiB into a CAR, of one core", files / best / 1e3, "k/s", 60);
}

/// The bytes of the files leave the page cache; their inodes stay.
void drop_from_cache(const std::vector<fs::path>& files) {
  ::sync();
  for (const auto& path : files)
    ::posix_fadvise(open_descriptor(path, O_RDONLY)->get(), 0, 0, POSIX_FADV_DONTNEED);
}

/// The import of files that are not in memory, against plain reads of one after the other.
void compare_cold(bench::report& report, const test::temp_dir& folder, const std::vector<fs::path>& files,
                  double amount, const std::string& unit) {
  double ours = 1e9, ours_cpu = 1e9, plain = 1e9;
  bytes buffer(1 << 20);
  for (int round = 0; round < 3; ++round) {
    drop_from_cache(files);
    auto start = bench::now();
    for (const auto& path : files) {
      const auto fd = *open_descriptor(path, O_RDONLY);
      for (std::uint64_t at = 0; *read_at(fd.get(), buffer, at, path) == buffer.size();)
        at += buffer.size();
    }
    plain = std::min(plain, bench::now() - start);
    drop_from_cache(files);
    start = bench::now();
    ours_cpu = std::min(ours_cpu, cpu_of([&] { pack(folder, 0); }));
    ours = std::min(ours, bench::now() - start);
    fs::remove_all(folder / "out");
  }
  report.add("into a piece on the same disk", amount / ours, unit);
  report.add("that, of processor time", amount / ours_cpu, unit);
  report.add("plain reads, and nothing else", amount / plain, unit);
}

WEIR_BENCH(bytes_cold_large, "a file of 1 GiB that is not in memory") {
  constexpr std::size_t size = 1 << 30;
  test::temp_dir folder;
  bench::write(folder / "in", test::noise(size, 1));
  compare_cold(report, folder, {folder / "in"}, size / 1e6, "MB/s");
}

WEIR_BENCH(bytes_cold_small, "files of 4 KiB that are not in memory") {
  constexpr std::size_t count = 20'000;
  test::temp_dir folder;
  bench::write_small_files(folder / "in", count);
  std::vector<fs::path> files{fs::directory_iterator{folder / "in"}, {}};
  std::ranges::sort(files);
  compare_cold(report, folder, files, count / 1e3, "k/s");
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
void write_sparse(const fs::path& path, std::uint64_t mebibytes) {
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
    auto made = pack(folder, workers);
    const auto name = std::to_string(workers) + (workers == 1 ? " worker" : " workers");
    report.add("CAR and commP, " + name, mebibytes * 1.048576 / (bench::now() - start), "MB/s");
    report.at_least("GiB in the CAR", static_cast<double>(made.size) / (1 << 30), "GiB", 8);
    report.at_most("resident at most, " + name, peak_mib(), "MiB", 256);
    fs::remove_all(folder / "out");
  }
  forget_peak();
  auto start = bench::now();
  if (!commp_of_file(folder / "in"))
    return;
  report.add("commP alone", mebibytes * 1.048576 / (bench::now() - start), "MB/s");
  report.at_most("resident at most, commP alone", peak_mib(), "MiB", 256);
}

WEIR_BENCH(bytes_memory_blocks, "as many different blocks as 4 TiB have, and a run that goes on behind them") {
  constexpr std::size_t blocks = 4 << 20, size = 16;
  test::temp_dir folder;
  bench::write(folder / "in", test::noise(blocks * size, 1));
  piece_set_options options{.piece_size = 16 << 20};
  options.import.how.chunks = unixfs::chunking::fixed(size);
  auto stopped = options;
  stopped.import.go_on = [](auto& p) { return p.files == 0 ? status{} : status{fail(errc::cancelled)}; };
  forget_peak();
  const auto start = bench::now();
  (void)import_to_pieces(folder / "in", folder / "out", stopped);
  report.add("blocks", blocks / 1e3 / (bench::now() - start), "k/s");
  report.at_most("resident at most", peak_mib(), "MiB", 256);
  forget_peak();
  auto made = import_to_pieces(folder / "in", folder / "out", options);
  report.at_least("pieces that were there", made ? static_cast<double>(made->resumed) : 0, "", 20);
  report.at_most("resident at most, going on", peak_mib(), "MiB", 256);
}

} // namespace
} // namespace weir
