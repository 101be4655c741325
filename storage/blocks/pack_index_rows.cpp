// Rows of the index of the packs, and what walks through all of them.
#include "storage/blocks/pack_index_database.hpp"

#include <algorithm>

namespace weir {

namespace pack_rows {

std::string key_of(std::uint32_t pack) {
  std::string key{pack_key};
  for (int shift = 24; shift >= 0; shift -= 8)
    key.push_back(static_cast<char>(pack >> shift));
  return key;
}

bytes encode(const pack_places& places) {
  bytes out;
  for (const auto& p : places) {
    put_varint(out, p.pack);
    put_varint(out, p.offset);
    put_varint(out, p.size);
  }
  return out;
}

result<pack_places> decode(std::string_view value) {
  pack_places places;
  for (auto in = as_bytes(value); !in.empty();) {
    auto pack = take_varint(in, 5), offset = take_varint(in, 10), size = take_varint(in, 5);
    if (!pack || !offset || !size || *pack > UINT32_MAX || *size > UINT32_MAX)
      return fail(errc::corrupt, "The pack index is damaged and must be rebuilt.");
    places.push_back({static_cast<std::uint32_t>(*pack), *offset, static_cast<std::uint32_t>(*size)});
  }
  return places;
}

} // namespace pack_rows

using namespace pack_rows;

status pack_index::remove(std::uint32_t pack, std::vector<std::string> multihashes) {
  std::sort(multihashes.begin(), multihashes.end()); // neighbours are read together
  multihashes.erase(std::unique(multihashes.begin(), multihashes.end()), multihashes.end());
  std::lock_guard lock{db_->mutex};
  if (!db_->waiting.empty()) // what waits may be of this pack
    WEIR_CHECK(flush(false));
  leveldb::WriteBatch batch;
  for (const auto& multihash : multihashes) {
    auto key = key_of(as_bytes(multihash));
    WEIR_TRY(auto places, db_->read(key));
    auto after = places;
    if (std::erase_if(after, [&](auto& p) { return p.pack == pack; }) == 0)
      continue;
    db_->reduce(batch, key, places, after);
  }
  return db_->write(batch, false);
}

/// Who writes beside it waits for a batch at most.
status pack_index::remove_pack(std::uint32_t pack) {
  WEIR_CHECK(remove(pack, {})); // nothing waits any more
  std::vector<std::string> some;
  auto look = [&](bytes_view multihash, const pack_places& places) -> status {
    if (std::any_of(places.begin(), places.end(), [&](auto& p) { return p.pack == pack; }))
      some.emplace_back(as_text(multihash));
    return some.size() < batch_entries ? status{} : remove(pack, std::exchange(some, {}));
  };
  WEIR_CHECK(for_each(look));
  WEIR_CHECK(remove(pack, std::move(some)));
  return forget_pack(pack);
}

/// LevelDB keeps deleted rows until later writes push them down, which an offloaded archive never sees. So the index is
/// compacted when it has halved. That cannot be interrupted, so a large one is left to LevelDB.
status pack_index::forget_pack(std::uint32_t pack) {
  constexpr std::uint64_t min_removed = 1024, max_remaining = 500'000;
  std::unique_lock lock{db_->mutex};
  leveldb::WriteBatch batch;
  batch.Delete(key_of(pack));
  WEIR_CHECK(db_->write(batch, true));
  if (db_->removed_blocks < std::max(min_removed, db_->blocks.load()) || db_->blocks > max_remaining)
    return {};
  db_->removed_blocks = 0;
  WEIR_TRY(const auto source, db_->opened());
  // LevelDB rewrites the lowest table only if a newer one overlaps it. This key and the totals enclose all others.
  source->flush();
  batch.Delete("a");
  WEIR_CHECK(db_->write(batch, false, true));
  lock.unlock();
  source->db().CompactRange(nullptr, nullptr);
  return {};
}

result<std::vector<std::uint32_t>> pack_index::packs() const {
  std::vector<std::uint32_t> found;
  WEIR_TRY(auto source, db_->opened()); // goes after the iterator
  std::unique_ptr<leveldb::Iterator> at{source->db().NewIterator({})};
  for (at->Seek({&pack_key, 1}); records::is_on_row(*at) && at->key()[0] == pack_key && at->key().size() == 5;
       at->Next()) {
    std::uint32_t id = 0;
    for (std::size_t i = 1; i < 5; ++i)
      id = id << 8 | static_cast<std::uint8_t>(at->key()[i]);
    found.push_back(id);
  }
  if (!at->status().ok())
    return from(at->status());
  return found;
}

status pack_index::for_each(const std::function<status(bytes_view, const pack_places&)>& visit) const {
  WEIR_TRY(auto source, db_->opened()); // goes after the iterator
  std::unique_ptr<leveldb::Iterator> at{source->db().NewIterator({})};
  for (at->Seek({&block_key, 1}); records::is_on_row(*at) && at->key()[0] == block_key; at->Next()) {
    WEIR_TRY(auto places, decode({at->value().data(), at->value().size()}));
    WEIR_CHECK(visit(as_bytes({at->key().data() + 1, at->key().size() - 1}), places));
  }
  if (!at->status().ok())
    return from(at->status());
  return {};
}

} // namespace weir
