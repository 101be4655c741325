#include "storage/records/engine/engine.hpp"

#include "storage/records/format/layout.hpp"
#include "storage/records/leveldb/scan_bound.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <unistd.h>

namespace weir::records {

namespace {

/// See `mark_tables` in migrate.cpp.
bool is_on_table_marker(const cursor& at) {
  return at.valid() && at.full_key().size() == 2 && at.full_key().front() == layout::record;
}

} // namespace

error from_leveldb(const leveldb::Status& s, std::string what) {
  const auto text = status_text(s);
  if (s.IsCorruption())
    return layout::needs_repair("The record store is damaged: " + text + ".", std::move(what));
  // LevelDB keeps of the system's error only the text.
  for (int number : {ENOSPC, EDQUOT, EFBIG})
    if (text.find(std::strerror(number)) != text.npos)
      return fail(errc::disk_full, "The record store is out of disk space: " + text + ".", std::move(what));
  if (text.find("lock ") != text.npos)
    return fail(errc::data_in_use, "The record store is in use by another process.", std::move(what));
  return fail(errc::io, "The record store could not be accessed: " + text + ".", std::move(what));
}

result<std::shared_ptr<engine>> engine::open(const std::filesystem::path& folder, const engine_options& options) {
  auto made = std::make_shared<engine>(options.recent);
  made->filter_.reset(leveldb::NewBloomFilterPolicy(10));
  made->cache_.reset(leveldb::NewLRUCache(options.block_cache));
  leveldb::Options how;
  how.comparator = key_comparator();
  how.write_buffer_size = options.write_buffer;
  how.block_cache = made->cache_.get();
  how.filter_policy = made->filter_.get();
  // Each open table keeps its index and its filter in memory, which are about 2 % of its size. With the default write
  // buffer these limits keep the tables of a million files open.
  how.max_file_size = std::max(how.max_file_size, options.write_buffer / 8);
  how.max_open_files = options.log ? 200 : static_cast<int>(std::clamp(::sysconf(_SC_OPEN_MAX) / 8, 200L, 500L));
  how.compression = leveldb::kNoCompression;
  made->folder_ = std::make_unique<database_folder>(folder, options.log ? log_use::lazy : log_use::none);
  auto opened = made->folder_->open(how, made->db_);
  if (auto why = from_leveldb(opened, folder.string()); why.code == errc::disk_full) {
    made->writable_ = std::move(why);
    if (made->folder_->open_read_only(how, made->db_).ok())
      opened = {};
  }
  if (!opened.ok())
    return from_leveldb(opened, folder.string());
  return made;
}

// The range has no key, so nothing but what is in memory is written.
void engine::flush() {
  auto nowhere = slice(layout::ends[0]);
  db_->CompactRange(&nowhere, &nowhere);
}

void engine::set_pending(std::shared_ptr<group_changes> changes) {
  std::lock_guard guard{pending_lock_};
  pending_.swap(changes);
}

std::shared_ptr<group_changes> engine::pending() const {
  std::lock_guard guard{pending_lock_};
  return pending_;
}

// With the lock, so that the snapshot has nothing of a later group.
std::pair<const leveldb::Snapshot*, std::shared_ptr<const group_changes>> engine::snapshot() {
  std::lock_guard guard{pending_lock_};
  return {db_->GetSnapshot(), pending_};
}

leveldb::ReadOptions checked(const leveldb::Snapshot* at) {
  leveldb::ReadOptions how;
  how.verify_checksums = true;
  how.snapshot = at;
  return how;
}

result<std::optional<std::string>> engine::get_unsealed(std::string_view key, const leveldb::Snapshot* at) {
  std::string sealed;
  const auto s = db_->Get(checked(at), slice(key), &sealed);
  if (s.IsNotFound())
    return std::optional<std::string>{};
  if (!s.ok())
    return from_leveldb(s, {});
  auto value = layout::unseal(key, sealed);
  if (!value)
    return layout::damaged({});
  return std::optional{std::string{*value}};
}

result<std::uint64_t> engine::number(std::string_view name, const leveldb::Snapshot* at) {
  WEIR_TRY(auto text, get(layout::meta_key(name), at, [&] { return std::string{name}; }));
  if (!text)
    return std::uint64_t{0};
  wire_reader in{std::string_view{*text}};
  auto value = in.number();
  if (!in.complete())
    return layout::damaged(std::string{name});
  return value;
}

void engine::put_number(leveldb::WriteBatch& batch, std::string_view name, std::uint64_t value) {
  auto key = layout::meta_key(name);
  wire_writer out;
  out.number(value);
  batch.Put(key, layout::seal(key, out.take()));
}

cursor::cursor(std::shared_ptr<engine> source, const leveldb::ReadOptions& how, std::string base,
               const scan_range& range)
    : source_{std::move(source)}, prefix_{base + range.prefix}, base_size_{base.size()}, at_{source_->db().NewIterator(
                                                                                             how)} {
  auto after = base + range.after;
  const bool behind = !range.after.empty() && after >= prefix_;
  {
    const scan_bound bound{prefix_};
    at_->Seek(behind ? after : prefix_);
  }
  if ((behind && valid() && full_key() == after) || is_on_table_marker(*this))
    next();
}

void cursor::next() {
  const scan_bound bound{prefix_};
  do
    at_->Next();
  while (is_on_table_marker(*this));
}

bool cursor::valid() const {
  return is_on_row(*at_) && view(at_->key()).starts_with(prefix_);
}

} // namespace weir::records
