#include "actors/store/holdings/pieces/block_index.hpp"

#include "actors/store/holdings/block_index_rows.hpp"
#include "messages/types/varint.hpp"
#include "storage/blocks/flatfs.hpp"
#include "storage/blocks/pack_reader.hpp"
#include "storage/car/car_file.hpp"

#include <algorithm>
#include <shared_mutex>

#include <fcntl.h>

namespace weir {

namespace {

using block_index_rows::place_key;
using block_index_rows::table;

/// piece → how the keys of its rows begin, one after the other; nothing: the table has to be looked through for them.
constexpr const char* indexed_table = "indexed-pieces";
constexpr std::size_t index_rows_per_write = 1000;
constexpr std::size_t beginning = 10;        ///< bytes: what the hash is, and 64 bits of it
constexpr std::size_t most_listed = 100'000; ///< blocks; to look for more of them one by one takes as long as the table

/// Held shared by `add` and exclusively by `list`, so that a half-written index is never given to another member.
std::shared_mutex index_additions;

std::string block_key_of(const cid& block) {
  return std::string{as_text(block.multihash())};
}

std::string key_of(const cid& block, const cid& piece) {
  return records::encode_key(place_key{block_key_of(block), piece});
}

std::string beginnings(const cid& piece, const std::vector<block_index::entry>& entries) {
  if (entries.size() > most_listed)
    return {};
  std::vector<std::string> sorted; // neighbours are read together
  for (auto& e : entries)
    sorted.push_back(key_of(e.block, piece).substr(0, beginning));
  std::sort(sorted.begin(), sorted.end());
  std::string all;
  for (auto& one : sorted)
    all += one;
  return all;
}

} // namespace

status block_index::add(const cid& piece, const std::vector<entry>& entries) {
  const std::shared_lock lock{index_additions};
  std::vector<records::local_mutation> rows{{indexed_table, records::encode_key(piece), beginnings(piece, entries)}};
  for (std::size_t i = 0; i < entries.size(); ++i) {
    std::string value;
    put_varint(value, entries[i].offset);
    put_varint(value, entries[i].length);
    rows.push_back({table, key_of(entries[i].block, piece), std::move(value)});
    bool last = i + 1 == entries.size();
    if (last || rows.size() >= index_rows_per_write) {
      WEIR_CHECK(records_->local_write(rows, last ? records::durability::synced : records::durability::lazy));
      rows.clear();
    }
  }
  return {};
}

status block_index::complete(const cid& piece, const std::filesystem::path& file) {
  WEIR_TRY(auto known, records_->local_find(indexed_table, records::encode_key(piece)));
  if (known)
    return {};
  std::vector<entry> entries;
  auto take = [&](const car_entry& e) -> status {
    if (e.id.hash_code() != hash_code::identity)
      entries.push_back({e.id, e.offset, e.size});
    return {};
  };
  WEIR_TRY(const auto opened, open_descriptor(file, O_RDONLY));
  const pack_reader pack{opened.get(), file};
  WEIR_TRY(const auto cars, pack.cars());
  for (const auto& car : cars)
    WEIR_CHECK(scan_car(pack.as_function(), file, car, take, {.block_size = max_stored_block}));
  return add(piece, entries);
}

status block_index::remove(const cid& piece) {
  auto mark = records::encode_key(piece);
  WEIR_TRY(auto known, records_->local_find(indexed_table, mark));
  if (!known)
    return {};
  std::vector<records::local_mutation> rows;
  status failed;
  auto look = [&](std::string_view key, std::string_view) {
    auto parts = records::decode_key<place_key>(key);
    if (parts && std::get<1>(*parts) == piece)
      rows.push_back({table, std::string{key}, std::nullopt});
    if (rows.size() < index_rows_per_write)
      return true;
    failed = records_->local_write(rows, records::durability::lazy);
    rows.clear();
    return failed.ok();
  };
  if (known->empty())
    WEIR_CHECK(records_->local_scan(table, {}, look));
  for (std::size_t at = 0; at < known->size() && failed; at += beginning)
    WEIR_CHECK(records_->local_scan(table, {known->substr(at, beginning), {}}, look));
  WEIR_CHECK(failed);
  rows.push_back({indexed_table, std::move(mark), std::nullopt});
  return records_->local_write(rows, records::durability::lazy);
}

bool block_index::contains(const cid& piece) const {
  const auto known = records_->local_find(indexed_table, records::encode_key(piece));
  return known && *known;
}

status block_index::copy_to(records::record_store& other, const std::function<bool()>& stop) const {
  std::vector<records::local_mutation> rows;
  const auto copy_table = [&](const char* name, std::size_t batch) -> status {
    status written;
    WEIR_CHECK(records_->local_scan(name, {}, [&](std::string_view key, std::string_view value) {
      if (rows.size() >= batch)
        written = stop() ? fail(errc::cancelled, "The backup was cancelled.")
                         : other.local_write(std::exchange(rows, {}), records::durability::lazy);
      rows.push_back({name, std::string{key}, std::string{value}});
      return written.ok();
    }));
    return written;
  };
  std::unique_lock lock{index_additions}; // a piece that is listed now has all its rows
  WEIR_CHECK(copy_table(indexed_table, 16));
  lock.unlock();
  WEIR_CHECK(copy_table(table, index_rows_per_write));
  return other.local_write(rows, records::durability::synced);
}

result<std::vector<block_index::entry>> block_index::list(const cid& piece, const cid& after, std::size_t limit) const {
  std::unique_lock lock{index_additions};
  WEIR_TRY(const auto known, records_->local_find(indexed_table, records::encode_key(piece)));
  lock.unlock();
  if (!known)
    return fail(errc::not_found, "The piece is not indexed.", piece.text());
  std::vector<entry> found;
  auto last = after.empty() ? std::string{} : key_of(after, piece);
  auto visit = [&](std::string_view key, std::string_view value) {
    const auto parts = records::decode_key<place_key>(key);
    auto rest = as_bytes(value);
    const auto offset = take_varint(rest), length = take_varint(rest);
    if (parts && std::get<1>(*parts) == piece && offset && length)
      found.push_back({cid::v1(codec::raw, as_bytes(std::get<0>(*parts))), *offset, *length});
    return found.size() < limit;
  };
  if (known->empty())
    WEIR_CHECK(records_->local_scan(table, {{}, last}, visit));
  for (std::size_t at = 0; at < known->size() && found.size() < limit; at += beginning)
    if (const auto prefix = known->substr(at, beginning); prefix >= last.substr(0, beginning)) {
      WEIR_CHECK(records_->local_scan(table, {prefix, last.starts_with(prefix) ? last : std::string{}}, visit));
      last = found.empty() ? last : key_of(found.back().block, piece);
    }
  return found;
}

result<std::vector<block_place>> block_index::find(const cid& block) const {
  std::vector<block_place> found;
  const auto add = [&found](const cid& piece, std::uint64_t offset, std::uint64_t length) {
    found.push_back({piece, offset, length});
  };
  WEIR_CHECK(block_index_rows::each_place(*records_, block.multihash(), add));
  return found;
}

result<std::optional<block_index::entry>> block_index::sample(const cid& piece, std::uint64_t random) const {
  constexpr std::size_t max_rows = 50'000;
  std::optional<entry> found;
  WEIR_TRY(auto listed, records_->local_find(indexed_table, records::encode_key(piece)));
  if (!listed)
    return found;
  records::scan_range range;
  if (listed->size() >= beginning) {
    range.prefix = listed->substr(random % (listed->size() / beginning) * beginning, beginning);
  } else {
    range.after = "\x12\x20"; // a random SHA-256 multihash
    for (; random != 0; random >>= 8)
      range.after += static_cast<char>(random);
  }
  std::size_t rows = 0;
  WEIR_CHECK(records_->local_scan(table, range, [&](std::string_view key, std::string_view value) {
    auto parts = records::decode_key<place_key>(key);
    if (!parts || std::get<1>(*parts) != piece)
      return ++rows < max_rows;
    auto block = cid::from_bytes(as_bytes("\x01\x55" + std::get<0>(*parts))); // version 1, raw
    auto rest = as_bytes(value);
    auto offset = take_varint(rest);
    auto length = take_varint(rest);
    if (block && offset && length)
      found = entry{*block, *offset, *length};
    return false;
  }));
  return found;
}

} // namespace weir
