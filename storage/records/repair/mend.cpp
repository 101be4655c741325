#include "storage/records/repair/mend.hpp"

#include "storage/records/engine/engine.hpp"
#include "storage/records/engine/rebuild.hpp"
#include "storage/records/engine/usage_recount.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/journal/journal.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::records {

namespace {

constexpr std::string_view of_journal = "journal/";

bool is_usage_damage(const damage& found) {
  return found.where.starts_with("usage/");
}

bool is_shared_damage(const damage& found) {
  return !is_journal_damage(found) && !is_local_damage(found);
}

bool has_damage_note(const std::filesystem::path& folder) {
  return damage_note{folder}.get() || damage_note{folder / "local"}.get();
}

/// Repairs the shared records and the local tables. `found` gets the damage that remains.
result<std::unique_ptr<record_store>> open_with_repaired_tables(const std::filesystem::path& folder,
                                                                std::vector<std::string>& actions,
                                                                std::vector<damage>& found) {
  WEIR_CHECK(finish_rebuild(folder));
  WEIR_TRY(const auto damaged_files, correct_database_files(folder, log_use::none, actions));
  WEIR_CHECK(repair_local_tables(folder, actions));
  std::unique_ptr<record_store> store;
  const auto reopen = [&]() -> status {
    found.clear();
    WEIR_TRY(store, record_store::open(folder));
    WEIR_TRY(found, store->check());
    return store->remember_check(found);
  };
  auto opened = reopen();
  if (damaged_files.empty() && std::ranges::any_of(found, is_usage_damage)) { // this needs no journal
    store.reset();
    WEIR_CHECK(mark_usage_stale(folder));
    opened = reopen();
  }
  if (opened ? std::ranges::any_of(found, is_shared_damage) : opened.error().code == errc::corrupt) {
    store.reset();
    const auto rebuilt = rebuild_records(folder);
    if (rebuilt)
      actions.push_back(*rebuilt);
    else if (!opened || rebuilt.error().code != errc::corrupt)
      return rebuilt.error();
    opened = reopen();
  }
  if (std::ranges::any_of(found, is_local_damage)) { // rows that were written wrong
    store.reset();
    WEIR_CHECK(set_local_tables_aside(folder));
    opened = reopen();
  }
  WEIR_CHECK(opened);
  return store;
}

status fold_away(record_store& store, const std::vector<damage>& found) {
  std::uint64_t last = 0;
  for (const auto& d : found)
    if (is_journal_damage(d))
      last = std::max<std::uint64_t>(last, std::stoull("0" + d.where.substr(of_journal.size())));
  for (;;) {
    WEIR_TRY(bool done, store.retain(revision{last + 1}));
    if (done)
      return {};
  }
}

} // namespace

status mend(const std::filesystem::path& folder, std::unique_ptr<record_store>& store) {
  store.reset();
  WEIR_TRY(store, open_mended(folder));
  return {};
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
  if (format == 1 || (applied == 0 && !sync_mark{acknowledged_mark(folder)}.read()))
    return false;
  WEIR_CHECK(remove_file(acknowledged_mark(folder)));
  WEIR_TRY(log, journal::open(folder / "journal", revision{applied}, store_options{}.journal_file));
  WEIR_CHECK(log->append({}, revision{applied}));
  return true;
}

result<std::unique_ptr<record_store>> open_mended(const std::filesystem::path& folder) {
  std::vector<std::string> actions;
  return open_mended(folder, actions);
}

result<std::unique_ptr<record_store>> open_mended(const std::filesystem::path& folder,
                                                  std::vector<std::string>& actions) {
  std::vector<damage> found;
  WEIR_TRY(auto store, open_with_repaired_tables(folder, actions, found));
  if (!found.empty() && std::ranges::all_of(found, is_journal_damage)) {
    WEIR_CHECK(fold_away(*store, found));
    WEIR_CHECK(store->remember_check({}));
  }
  return store;
}

result<std::unique_ptr<record_store>> open_and_heal(const std::filesystem::path& folder,
                                                    std::vector<std::string>& actions, const store_options& options) {
  if (!has_damage_note(folder))
    if (auto store = record_store::open(folder, options); store || !has_damage_note(folder))
      return store;
  std::vector<damage> found;
  auto repaired = open_with_repaired_tables(folder, actions, found);
  if (repaired)
    return repaired;
  auto store = record_store::open(folder, options); // the disk may be too full for a repair
  return store ? std::move(store) : std::move(repaired);
}

} // namespace weir::records
