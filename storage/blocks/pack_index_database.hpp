#pragma once
// The LevelDB of the index of the packs, and how its rows look (internal to storage/blocks).
#include "messages/types/varint.hpp"
#include "storage/blocks/pack_index.hpp"
#include "storage/blocks/packed_filter.hpp"
#include "storage/blocks/place_cache.hpp"
#include "storage/records/engine/database.hpp"

#include <shared_mutex>
#include <thread>
#include <unordered_map>

namespace weir {

namespace pack_rows {

// Keys: 'b' multihash -> places; 'c' multihash -> checksum; 'p' pack -> its state; "t" -> totals.
inline constexpr char block_key = 'b';
inline constexpr char checksum_key = 'c';
inline constexpr char pack_key = 'p';
inline constexpr std::string_view totals_key = "t";
inline constexpr std::size_t cache_size = 12 << 20; ///< the rows of about 250,000 blocks
/// Larger batches stall LevelDB.
inline constexpr std::size_t batch_entries = 1000;

inline error from(const leveldb::Status& s) {
  if (s.IsCorruption())
    return fail(errc::corrupt,
                "The pack index is damaged: " + records::status_text(s) + ". Restart the node, which rebuilds it.",
                "pack index");
  return records::from_leveldb(s, "pack index");
}

inline std::string key_of(bytes_view multihash) {
  return block_key + std::string{as_text(multihash)};
}

std::string key_of(std::uint32_t pack);

bytes encode(const pack_places& places);

/// errc::corrupt.
result<pack_places> decode(std::string_view value);

inline leveldb::Slice slice(const bytes& data) {
  return {reinterpret_cast<const char*>(data.data()), data.size()};
}

} // namespace pack_rows

struct pack_index::database {
  explicit database(const std::filesystem::path& folder);

  mutable records::database files; ///< opened anew after a failed write: else what comes next would be lost with it
  mutable std::shared_timed_mutex lookups; ///< shared by lookups, because `files` cannot be reopened during one

  std::mutex mutex;                                     ///< of what waits to be written
  std::unordered_map<std::string, pack_places> waiting; ///< by key
  std::atomic<std::uint64_t> blocks{0}, bytes_held{0};
  mutable place_cache recent;
  packed_filter packed;
  std::atomic<bool> filtered{false}; ///< all blocks are in `packed`
  std::atomic<std::int64_t> misses_until_filter{0};
  bool last_write_failed = false;
  std::uint64_t written_bytes = 0;  ///< since it was opened
  std::uint64_t removed_blocks = 0; ///< since it was compacted
  std::jthread filling;             ///< puts those there that were in the index when it was opened

  result<pack_places> read(const std::string& key) const {
    if (filtered && !packed.may_have(as_bytes(key).subspan(1)))
      return pack_places{};
    WEIR_TRY(auto value, get(key));
    return value ? pack_rows::decode(*value) : result<pack_places>{pack_places{}};
  }

  /// Who reads opens it, too, if that failed before: nobody writes who cannot read.
  result<std::shared_ptr<records::engine>> opened() const {
    auto source = files.current();
    return source ? result<std::shared_ptr<records::engine>>{std::move(source)} : files.writable();
  }

  result<std::optional<std::string>> get(const std::string& key) const {
    const std::shared_lock lookup{lookups};
    WEIR_TRY(auto source, opened());
    std::string value;
    auto s = source->db().Get({}, key, &value);
    if (!s.ok() && !s.IsNotFound())
      return pack_rows::from(s);
    return s.ok() ? std::optional{std::move(value)} : std::nullopt;
  }

  /// What is there, with what waits.
  result<pack_places> current(const std::string& key) const {
    if (auto it = waiting.find(key); it != waiting.end())
      return it->second;
    return read(key);
  }

  void count(const pack_places& before, const pack_places& after) {
    if (before.empty() && !after.empty()) {
      ++blocks;
      bytes_held += after[0].size;
    } else if (!before.empty() && after.empty()) {
      --blocks;
      ++removed_blocks;
      bytes_held -= before[0].size;
    }
  }

  /// Leaves the block with `after`, which is fewer places. The checksum goes with the last one.
  void reduce(leveldb::WriteBatch& batch, const std::string& key, const pack_places& before, const pack_places& after) {
    count(before, after);
    if (!after.empty())
      return batch.Put(key, pack_rows::slice(pack_rows::encode(after)));
    batch.Delete(key);
    if (before[0].size >= min_checksummed_block)
      batch.Delete(pack_rows::checksum_key + key.substr(1));
  }

  void put_totals(leveldb::WriteBatch& batch) const {
    bytes value;
    put_varint(value, blocks);
    put_varint(value, bytes_held);
    batch.Put({pack_rows::totals_key.data(), pack_rows::totals_key.size()}, pack_rows::slice(value));
  }

  /// `fresh`: nothing that had a place before has another one now.
  status write(leveldb::WriteBatch& batch, bool sync, bool fresh = false) {
    put_totals(batch);
    written_bytes += batch.ApproximateSize();
    auto target = files.writable();
    if (!target)
      if (const std::unique_lock no_lookups{lookups, std::chrono::milliseconds{10}}; no_lookups)
        target = files.writable();
    auto done = target ? files.write(**target, batch, sync) : status{target.error()};
    last_write_failed = !done;
    if (!fresh)
      recent.clear();
    return done;
  }
};

} // namespace weir
