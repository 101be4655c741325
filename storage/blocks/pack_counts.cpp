#include "storage/blocks/pack_counts.hpp"

#include "messages/types/varint.hpp"

namespace weir {

namespace {

constexpr std::size_t max_counts_file = 64 << 20;
/// A smaller store is counted in no time.
constexpr std::uint64_t min_blocks_for_counts = 10'000;

/// Three varints for each pack: its id, its size and its dead bytes.
std::filesystem::path counts_file(const std::filesystem::path& store) {
  return store / ".packs" / "counts";
}

} // namespace

void save_pack_counts(const pack_set& packs, const std::filesystem::path& store) {
  bytes out;
  for (const auto& p : packs.packs())
    if (p->counted && !p->damaged)
      for (const auto number : {std::uint64_t{p->manifest.id}, p->bytes.load(), p->let_go.load()})
        put_varint(out, number);
  if (!out.empty() && packs.totals().blocks >= min_blocks_for_counts)
    (void)write_file_durably(counts_file(store), out);
}

void load_pack_counts(const pack_set& packs, const std::filesystem::path& store) {
  const auto file = read_small_file(counts_file(store), max_counts_file);
  if (!file || !remove_file(counts_file(store)))
    return;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> dead_bytes;
  for (auto in = as_bytes(*file); !in.empty();) {
    const auto id = take_varint(in, 10), size = take_varint(in, 10), dead = take_varint(in, 10);
    if (!id || !size || !dead)
      return;
    dead_bytes[{*id, *size}] = *dead;
  }
  for (const auto& p : packs.packs())
    if (const auto found = dead_bytes.find({p->manifest.id, p->bytes.load()}); found != dead_bytes.end()) {
      p->let_go = found->second;
      p->counted = true;
    }
}

} // namespace weir
