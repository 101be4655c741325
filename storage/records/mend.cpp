#include "storage/records/mend.hpp"

#include "storage/records/engine.hpp"
#include "storage/records/journal.hpp"
#include "storage/records/layout.hpp"
#include "storage/records/usage_recount.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::records {

namespace {

constexpr std::string_view of_journal = "journal/", of_local = "local ";

bool begins(const damage& d, std::string_view with) {
  return d.where.starts_with(with);
}

/// LevelDB's files; journal and local tables have folders of their own. The
/// first one that goes says that there is a database: without it the next start
/// writes everything from the journal, also after a crash in between.
status remove_tables(const std::filesystem::path& folder) {
  WEIR_CHECK(remove_file(folder / "CURRENT"));
  WEIR_CHECK(sync_folder(folder));
  std::vector<std::filesystem::path> files;
  std::error_code wrong;
  for (std::filesystem::directory_iterator at{folder, wrong}, end; !wrong && at != end; at.increment(wrong))
    if (at->is_regular_file(wrong))
      files.push_back(at->path());
  if (wrong)
    return os_error(wrong.value(), "The records folder could not be read", folder);
  for (const auto& file : files)
    WEIR_CHECK(remove_file(file));
  return {};
}

status write_anew(const std::filesystem::path& folder, std::unique_ptr<record_store>& store) {
  store.reset();
  WEIR_CHECK(remove_tables(folder));
  WEIR_TRY(store, record_store::open(folder));
  return {};
}

result<bool> journal_has_all(const std::filesystem::path& folder) {
  WEIR_TRY(auto log, journal::open(folder / "journal", revision{0}, store_options{}.journal_file));
  if (log->empty() || log->first() != revision{1})
    return false;
  bool good = true;
  auto look = [&](const journal_entry& e) { return good = layout::decode_committed(e.what).has_value(); };
  auto read = log->each(revision{0}, look);
  if (!read && read.error().code != errc::corrupt)
    return read.error();
  return read && good;
}

/// For a store that does not open.
result<std::unique_ptr<record_store>> open_anew(const std::filesystem::path& folder) {
  WEIR_TRY(bool all, journal_has_all(folder));
  if (!all)
    return fail(errc::corrupt,
                "The records are damaged and cannot be rebuilt from the journal. Restore this folder from a backup.",
                folder.string());
  WEIR_CHECK(remove_tables(folder));
  return record_store::open(folder);
}

status fold_away(record_store& store, const std::vector<damage>& found) {
  std::uint64_t last = 0;
  for (const auto& d : found)
    if (begins(d, of_journal))
      last = std::max<std::uint64_t>(last, std::stoull("0" + d.where.substr(of_journal.size())));
  for (;;) {
    WEIR_TRY(bool done, store.retain(revision{last + 1}));
    if (done)
      return {};
  }
}

} // namespace

status mend(const std::filesystem::path& folder, std::unique_ptr<record_store>& store) {
  WEIR_TRY(auto found, store->check());
  if (std::erase_if(found, [](const damage& d) { return begins(d, "usage/"); }) > 0) {
    store.reset();
    WEIR_CHECK(mark_usage_stale(folder));
    WEIR_TRY(store, record_store::open(folder));
  }
  const bool journal = std::ranges::any_of(found, [](const damage& d) { return begins(d, of_journal); });
  const bool records =
      std::ranges::any_of(found, [](const damage& d) { return !begins(d, of_journal) && !begins(d, of_local); });
  if (journal == records)
    return {}; // neither, or each needs the other one
  if (journal)
    return fold_away(*store, found);
  return store->oldest() == revision{1} ? write_anew(folder, store) : status{};
}

result<bool> begin_lost_journal(const std::filesystem::path& folder) {
  std::error_code wrong;
  if (!std::filesystem::exists(folder / "CURRENT", wrong))
    return false;
  WEIR_TRY(auto log, journal::open(folder / "journal", revision{0}, store_options{}.journal_file));
  if (!log->empty())
    return false;
  auto records = engine::open(folder, {.write_buffer = 1u << 20, .block_cache = 1u << 20, .log = false});
  if (!records)
    return false; // nor is there anything that could begin one
  WEIR_TRY(auto format, (*records)->number("format"));
  WEIR_TRY(auto applied, (*records)->number("head"));
  if (format <= 1 || applied == 0)
    return false;
  WEIR_TRY(log, journal::open(folder / "journal", revision{applied}, store_options{}.journal_file));
  WEIR_CHECK(log->append({}, revision{applied}));
  return true;
}

result<std::unique_ptr<record_store>> open_mended(const std::filesystem::path& folder) {
  auto store = record_store::open(folder);
  if (!store && store.error().code == errc::corrupt)
    store = open_anew(folder);
  if (store)
    WEIR_CHECK(mend(folder, *store));
  return store;
}

} // namespace weir::records
