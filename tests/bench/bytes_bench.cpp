// Bytes: hashing leaves together, commP, and packs. Processor time, so that
// neighbours count for little; the slices alternate.
#include "storage/blocks/block_store.hpp"
#include "storage/car/car_writer.hpp"
#include "storage/import/piece_set.hpp"
#include "storage/support/file.hpp"
#include "tests/bench/bytes_work.hpp"
#include "tests/support/temp_dir.hpp"

#include <algorithm>
#include <cstring>

#include <fcntl.h>

namespace weir {
namespace {

using bench::cpu_of;
using bench::hash_together;
using test::noise;

WEIR_BENCH(bytes_hashing, "leaves one by one and sixteen together, and commP, against OpenSSL") {
  auto data = noise(16 << 20, 1);
  // A neighbour on the same core takes a quarter from code that fills the SHA unit and nothing from one stream, for
  // seconds at a time. So the best of many short turns counts, and the middle one is said beside it.
  double alone = 1e9, together = 1e9, tree = 1e9;
  std::vector<double> turns(300);
  for (auto& ratio : turns) {
    const auto stream = cpu_of([&] {
      for (std::size_t at = 0; at < data.size(); at += 1 << 20)
        (void)sha2_256(bytes_view{data}.subspan(at, 1 << 20));
    });
    const auto ours = cpu_of([&] { (void)commp_of(data); });
    together = std::min(together, cpu_of([&] { hash_together(data, 1 << 20); }));
    alone = std::min(alone, stream);
    tree = std::min(tree, ours);
    ratio = stream / ours;
  }
  const double gigabytes = static_cast<double>(data.size()) / 1e9;
  const auto& kernel = commp::best_kernel();
  report.add("kernel " + std::string{kernel.name} + ", leaves together", gigabytes / together, "GB/s");
  report.at_least_if(kernel.worthwhile_lanes <= commp::lanes, "leaves together / one by one", alone / together, "x", 1);
  // Both kernels that want AVX-512 have it in their name.
  const bool wide = kernel.name.find("512") != kernel.name.npos;
  report.at_least("commP / one stream of SHA-256", alone / tree, "x", wide ? 0.60 : 0.48);
  report.add("that in the middle of the turns", bench::median(turns), "x");
}

WEIR_BENCH(bytes_kernels, "commP by every kernel of this processor, against one stream of OpenSSL's SHA-256") {
  auto kernels = commp::available_kernels().subspan(1); // without the portable one, ten times slower
  constexpr std::size_t chunks = 16;
  auto data = noise(chunks * commp::chunk_size, 1);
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
  bench::write_small_files(folder / "in", 20'000);
  auto made = import_to_pieces(folder / "in", folder / "out");
  const auto pack = folder / "out" / (made->pieces.at(0).id.text() + ".car");
  auto store = block_store::open(folder / "blocks");
  if (!store || !(*store)->add_pack(pack, false))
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
    bare = std::min(bare, bare_reads(pack, reads));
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

} // namespace
} // namespace weir
