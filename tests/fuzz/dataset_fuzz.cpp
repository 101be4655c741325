// The input is an entry of a file list, a page of an outline, and the root block of an index whose files are read from
// the input too.
#include "storage/datasets/car_outline.hpp"
#include "storage/datasets/index_reader.hpp"
#include "storage/datasets/part_reader.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

void read_parts(const std::vector<weir::datasets::index_source>& sources, weir::bytes data) {
  for (const auto& source : sources)
    if (auto part = weir::datasets::part_reader::open(source)) {
      part->select(0, UINT64_MAX);
      if (part->done())
        continue;
      weir::fuzz::require(part->wanted().length > 0 && part->wanted().length <= 4 << 20);
      data.resize(part->wanted().length);
      (void)part->accept(data);
    }
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace weir;
  if (const auto entry = datasets::decode_entry(fuzz::text_of(data, size)))
    fuzz::require(*datasets::decode_entry(datasets::encode_entry(*entry)) == *entry);

  const bytes_view block{data, size};
  std::uint64_t end = 0;
  for (const auto& segment : datasets::decode_outline_page(block, 0).value_or({}))
    fuzz::require(segment.at == std::exchange(end, segment.end()) && segment.at <= end);

  const auto root = *cid_of({.codec = codec::dag_cbor}, block);
  memory_blocks blocks;
  if (!blocks.put(root, block))
    return 0;
  datasets::index_cache cache;
  datasets::index_reader index{blocks, cache, root};
  if (const auto top = index.find(""))
    (void)index.list(*top, "", true, [&](const datasets::index_entry& entry) {
      fuzz::require(("/" + entry.path + "/").find("/../") == std::string::npos);
      read_parts(index.sources(entry).value_or({}), to_bytes(block));
      return true;
    });
  return 0;
}
