#include "actors/recovery/browse/vault_pieces.hpp"

#include "storage/car/car_skimmer.hpp"
#include "storage/encrypted/attachments.hpp"
#include "storage/encrypted/piece_reader.hpp"
#include "storage/encrypted/plain_car.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/block_io.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

encrypted::extent fixed_window(std::uint64_t size, std::uint64_t offset) {
  constexpr std::uint64_t window_size = 512 << 10;
  const auto start = offset / window_size * window_size;
  return {start, std::min(window_size, size - std::min(size, start))};
}

std::string hash_key_of(const cid& block) {
  return std::string{as_text(block.multihash())};
}

} // namespace

vault_pieces::vault_pieces(const found_vault& vault, std::span<const seed_keys> keys) : vault_{vault} {
  for (const auto& each : keys)
    identities_.push_back(each.pieces);
}

/// Neighbouring files share a read. If a window cannot be read, the range itself may still be intact.
encrypted::range_reader vault_pieces::cached(window_cache& cache, const cid& piece_id, encrypted::range_reader inner,
                                             window_finder window_at) {
  return [&cache, piece_id, inner = std::move(inner),
          window_at = std::move(window_at)](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
    while (!out.empty()) {
      const auto window = window_at(offset);
      const auto data = cache.get({piece_id, window.offset}, [&inner, window]() -> result<bytes> {
        bytes read(window.size);
        WEIR_CHECK(inner(window.offset, read));
        return read;
      });
      if (!data || offset >= window.end())
        return inner(offset, out);
      const auto size = std::min<std::uint64_t>(out.size(), window.end() - offset);
      std::ranges::copy(bytes_view{**data}.subspan(offset - window.offset, size), out.begin());
      offset += size;
      out = out.subspan(size);
    }
    return {};
  };
}

/// A plain piece has no list of its blocks.
result<vault_pieces::opened_car> vault_pieces::open_plain(const placement& at, const encrypted::range_reader& outer,
                                                          std::uint64_t size) {
  opened_car car{cached(packs_, at.piece, outer, std::bind_front(fixed_window, size))};
  for (car_skimmer cursor{at.offset, at.length}; !cursor.done();) {
    bytes data(cursor.length());
    WEIR_CHECK(car.read(cursor.offset(), data));
    WEIR_TRY(const auto found, cursor.feed(data));
    for (const auto& each : found)
      car.blocks.emplace(hash_key_of(each.block), encrypted::extent{each.offset, each.length});
  }
  return car;
}

result<vault_pieces::opened_car> vault_pieces::open(const placement& at) {
  using namespace encrypted;
  const auto& file = vault_.pieces.at(at.piece);
  const range_reader outer = [this, &file](std::uint64_t offset, std::span<std::uint8_t> out) {
    return vaults::read_piece(*vault_.store, file, offset, out);
  };
  const auto opened = piece_reader::open(outer, file.size, identities_);
  if (!opened)
    return opened.error().code == errc::unsupported ? open_plain(at, outer, file.size) : opened.error();
  const auto pack_size = opened->envelope().plain_size;
  opened_car car{cached(packs_, at.piece, opened->plain_reader(outer), std::bind_front(fixed_window, pack_size))};
  WEIR_TRY(const auto table, find_seek_table(car.read, pack_size));
  if (table)
    car.read = cached(frames_, at.piece, plain_car_reader(car.read, table), [table](std::uint64_t offset) {
      return table->plain_extent(table->frame_at(std::min(offset, table->plain_size() - 1)));
    });
  WEIR_TRY(const auto directory, read_directory(car.read, table ? table->plain_size() : pack_size));
  const auto listed = std::ranges::find(directory.entries, attachment_kind::block_offsets, &attachment_entry::kind);
  if (listed == directory.entries.end())
    return fail(errc::corrupt, "The piece has no list of its blocks.");
  bytes offsets;
  WEIR_CHECK(read_attachment(car.read, *listed, [&offsets](bytes_view data) {
    offsets.insert(offsets.end(), data.begin(), data.end());
    return status{};
  }));
  WEIR_CHECK(decode_block_offsets(offsets, directory.data_size, [&car](const block_offset& each) {
    car.blocks.emplace(hash_key_of(each.id), extent{each.offset, each.size});
    return status{};
  }));
  return car;
}

status vault_pieces::read_block(const placement& at, const cid& block, bytes& out) {
  if (!vault_.pieces.contains(at.piece))
    return block_not_found(block);
  WEIR_TRY(const auto car, cars_.get({at.piece, at.offset}, [this, at] { return open(at); }));
  const auto found = car->blocks.find(hash_key_of(block));
  if (found == car->blocks.end() || found->second.size > max_block_size)
    return block_not_found(block);
  out.resize(found->second.size);
  WEIR_CHECK(car->read(found->second.offset, out));
  return verify_block(block, out);
}

} // namespace weir::recovery
