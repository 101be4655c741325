#include "storage/blocks/pack_index_database.hpp"

#include <algorithm>

namespace weir {

using namespace pack_rows;

namespace {

constexpr std::size_t index_buffer = 4 << 20, room_for_index = 3 * index_buffer;
/// One lookup that misses costs about as much as reading this many rows in order.
constexpr std::uint64_t blocks_per_miss = 32;
/// A longer log is written to a table at the close, so that the next start does not replay it.
constexpr std::uint64_t max_replayed_bytes = 256 << 10;

} // namespace

pack_index::database::database(const std::filesystem::path& folder)
    : files{folder, room_for_index, [this, folder] {
              recent.clear();
              return records::engine::open(folder, {.write_buffer = index_buffer, .block_cache = cache_size});
            }} {}

pack_index::pack_index(std::unique_ptr<database> db) : db_{std::move(db)} {}

pack_index::~pack_index() {
  db_->filling = {}; // it reads the rest
  if (const auto source = db_->files.current(); source && db_->written_bytes > max_replayed_bytes)
    source->flush();
}

result<std::unique_ptr<pack_index>> pack_index::open(const std::filesystem::path& folder) {
  auto made = std::make_unique<database>(folder);
  WEIR_CHECK(made->files.open());
  WEIR_TRY(auto totals, made->get(std::string{totals_key}));
  if (totals) {
    auto in = as_bytes(*totals);
    made->blocks = take_varint(in, 10).value_or(0);
    made->bytes_held = take_varint(in, 10).value_or(0);
  }
  made->filtered = !totals; // nothing was ever written
  made->misses_until_filter = static_cast<std::int64_t>(made->blocks / blocks_per_miss);
  return std::unique_ptr<pack_index>{new pack_index{std::move(made)}};
}

/// Fills the filter in the background once enough lookups have missed, so that a start does not read the index. The
/// filter of a very large index would say little.
void pack_index::note_miss() const {
  if (db_->filtered || db_->blocks > packed_filter::good_for || db_->misses_until_filter-- != 0)
    return;
  db_->filling = std::jthread{[this](const std::stop_token& stop) {
    db_->filtered = for_each([&](bytes_view multihash, const pack_places&) {
                      db_->packed.insert(multihash);
                      return stop.stop_requested() ? status{fail(errc::cancelled)} : status{};
                    }).ok();
  }};
}

result<pack_places> pack_index::find(bytes_view multihash) const {
  if (auto place = db_->recent.find(multihash))
    return pack_places{*place};
  const auto generation = db_->recent.generation();
  WEIR_TRY(auto places, db_->read(key_of(multihash)));
  if (places.empty())
    note_miss();
  if (places.size() == 1)
    db_->recent.insert(multihash, places[0], generation);
  return places;
}

status pack_index::add(bytes_view multihash, const pack_place& place, bool each) {
  std::lock_guard lock{db_->mutex};
  auto key = key_of(multihash);
  WEIR_TRY(auto places, db_->current(key));
  if (std::any_of(places.begin(), places.end(), [&](auto& p) { return each ? p == place : p.pack == place.pack; }))
    return {}; // twice in one pack: the first is as good
  auto after = places;
  after.push_back(place);
  db_->count(places, after);
  db_->packed.insert(multihash);
  db_->waiting[std::move(key)] = std::move(after);
  return db_->waiting.size() < batch_entries ? status{} : flush(false);
}

std::uint64_t pack_index::generation() const {
  return db_->recent.generation();
}

status pack_index::add_all(std::span<const entry> entries) {
  std::lock_guard lock{db_->mutex};
  if (!db_->waiting.empty()) // a pack is being added beside this
    WEIR_CHECK(flush(false));
  // In the order of the keys: each is then looked for where the one before was, and that is in the processor's cache.
  std::vector<const entry*> sorted;
  sorted.reserve(entries.size());
  for (const auto& e : entries)
    sorted.push_back(&e);
  std::ranges::sort(sorted, {}, [](const entry* e) { return as_text(e->multihash); });
  leveldb::WriteBatch batch;
  bool fresh = true;
  const auto now = generation();
  for (const auto* one : sorted) {
    const auto& e = *one;
    auto key = key_of(e.multihash);
    pack_places places;
    if (e.absent_at != now) {
      WEIR_TRY(places, db_->read(key));
    }
    if (std::any_of(places.begin(), places.end(), [&](auto& p) { return p.pack == e.place.pack; }))
      continue;
    fresh = fresh && places.empty();
    auto after = places;
    after.push_back(e.place);
    db_->count(places, after);
    db_->packed.insert(e.multihash);
    batch.Put(key, slice(encode(after)));
  }
  return db_->write(batch, false, fresh);
}

status pack_index::add_now(bytes_view multihash, const pack_place& place, bool each) {
  WEIR_CHECK(add(multihash, place, each));
  std::lock_guard lock{db_->mutex};
  return flush(false);
}

/// With the lock held.
status pack_index::flush(bool sync) {
  leveldb::WriteBatch batch;
  for (const auto& [key, places] : db_->waiting)
    batch.Put(key, slice(encode(places)));
  WEIR_CHECK(db_->write(batch, sync));
  db_->waiting.clear();
  return {};
}

status pack_index::commit(std::uint32_t pack, pack_state state) {
  std::lock_guard lock{db_->mutex};
  WEIR_CHECK(flush(false));
  leveldb::WriteBatch batch;
  batch.Put(key_of(pack), std::string(1, static_cast<char>(state)));
  return db_->write(batch, true);
}

result<pack_state> pack_index::state_of(std::uint32_t pack) const {
  WEIR_TRY(auto value, db_->get(key_of(pack)));
  return value && value->size() == 1 && value->front() <= 2 ? static_cast<pack_state>(value->front())
                                                            : pack_state::unknown;
}

status pack_index::remove(bytes_view multihash, const pack_place& place) {
  std::lock_guard lock{db_->mutex};
  auto key = key_of(multihash);
  WEIR_TRY(auto places, db_->read(key));
  auto after = places;
  std::erase(after, place);
  if (after.size() == places.size())
    return {};
  leveldb::WriteBatch batch;
  db_->reduce(batch, key, places, after);
  return db_->write(batch, false);
}

bool pack_index::has_checksum(const checksum_row& row) const {
  const auto stored = db_->get(checksum_key + row.multihash);
  return stored && *stored == as_text(row.checksum);
}

void pack_index::store_checksums(std::span<const checksum_row> rows) {
  const std::lock_guard lock{db_->mutex};
  if (db_->last_write_failed) // the next write reopens the database, which a read must not wait for
    return;
  leveldb::WriteBatch batch;
  for (const auto& row : rows)
    if (const auto places = find(as_bytes(row.multihash)); places && !places->empty())
      batch.Put(checksum_key + row.multihash, records::slice(as_text(row.checksum)));
  (void)db_->write(batch, false, true);
}

pack_totals pack_index::totals() const {
  return {db_->blocks, db_->bytes_held};
}

} // namespace weir
