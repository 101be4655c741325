#include "actors/recovery/catalog/part_rows.hpp"

#include "actors/collections/folder_sync/planned_file.hpp"
#include "actors/model/collections/tables.hpp"
#include "actors/recovery/catalog/catalog_tables.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"
#include "messages/support/log.hpp"
#include "storage/datasets/file_list.hpp"
#include "storage/records/derived_indexes.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <set>

#include <fcntl.h>

namespace weir::recovery {

namespace {

/// A larger file becomes several items in a row with the same name.
constexpr std::size_t extra_slice_size = 16 << 20;

/// A file that this node has lost must not keep all other records out of the catalog.
status write_extra_file(extra_kind kind, const std::string& name, const std::filesystem::path& path, part_writer& out) {
  const auto file = open_descriptor(path, O_RDONLY);
  if (!file && file.error().code == errc::not_found) {
    spdlog::warn("catalog: {} is missing, so a recovery will not restore it", path.string());
    return {};
  }
  if (!file)
    return file.error();
  std::error_code failure;
  const std::uint64_t size = std::filesystem::file_size(path, failure);
  if (failure)
    return os_error(failure.value(), "A file of the catalog cannot be read", path);
  bytes slice;
  std::uint64_t offset = 0;
  do {
    slice.resize(std::min<std::uint64_t>(extra_slice_size, size - offset));
    WEIR_TRY(const auto got, read_at(file->get(), slice, offset, path));
    if (got != slice.size())
      return fail(errc::changed, "A file of the catalog changed while it was read.", path.string());
    WEIR_CHECK(out.add(kind, name, slice));
    offset += got;
  } while (offset < size);
  age::wipe(slice);
  return {};
}

struct row_file {
  extra_kind kind;
  std::string name;
  std::filesystem::path path;
};

result<std::optional<row_file>> file_of_row(const row_source& from, const mutation& row) {
  if (row.value && row.table == table_id::ipns_keys) {
    WEIR_TRY(const auto key, records::decode<ipns_key>(*row.value));
    return std::optional{row_file{extra_kind::ipns_key, key.name, from.data / "ipns" / (key.name + ".key")}};
  }
  if (row.value && row.table == table_id::generations) {
    WEIR_TRY(const auto car, records::decode<generation>(*row.value));
    const auto list = datasets::list_path(car.dataset, car.done() ? car.manifest : car.plan);
    return std::optional{row_file{extra_kind::dataset_block, list.string(), from.data / "datasets" / list}};
  }
  if (row.value && row.table == table_id::datasets) {
    WEIR_TRY(const auto set, records::decode<dataset>(*row.value));
    if (const auto list = datasets::list_path(set.id, set.path_list); !set.path_list.empty())
      return std::optional{row_file{extra_kind::dataset_block, list.string(), from.data / "datasets" / list}};
  }
  return std::optional<row_file>{};
}

/// Returns false, and writes nothing, if the part could outgrow `room`.
result<bool> write_row_with_file(const row_source& from, const mutation& row, part_writer& out,
                                 std::optional<std::uint64_t> room = {}) {
  if (from.stopping)
    return fail(errc::cancelled, "The node is stopping.");
  WEIR_TRY(const auto file, file_of_row(from, row));
  if (room) {
    std::error_code is_missing;
    const auto file_size = file ? std::filesystem::file_size(file->path, is_missing) : 0;
    WEIR_TRY(const bool fits,
             out.has_room_for(row.key.size() + row.value->size() + (is_missing ? 0 : file_size), *room));
    if (!fits)
      return false;
  }
  WEIR_CHECK(out.add(row));
  if (file)
    WEIR_CHECK(write_extra_file(file->kind, file->name, file->path, out));
  return true;
}

/// Skips the rows that are written again after `until`, which a later call writes. Collections are not skipped: the
/// usage account needs them before their entries.
status write_rows_at(const row_source& from, const std::set<std::string>& positions, revision until, part_writer& out) {
  for (const auto& position : positions) {
    mutation row{static_cast<table_id>(position.front()), position.substr(1), std::nullopt};
    WEIR_TRY(auto found, from.state.find_raw(row.table, row.key));
    if (found && found->rev > until && row.table != table_id::collections)
      continue;
    if (found)
      row.value = std::move(found->value);
    WEIR_CHECK(write_row_with_file(from, row, out));
  }
  return {};
}

result<std::string> without_change_stamp(const std::string& row) {
  WEIR_TRY(auto entry, records::decode<collection_entry>(row));
  std::erase_if(entry.headers, [](const entry_header& h) {
    return h.name == folder_sync::change_stamp_header && h.value != folder_sync::busy_stamp;
  });
  return records::encode(entry);
}

/// A recovered node has no use for a file's inode and change time, and after a restore those of all files are new.
result<bool> is_restamp(const records::reader& before, const mutation& m) {
  WEIR_TRY(const auto old, m.table == table_id::collection_entries && m.value ? before.find_raw(m.table, m.key)
                                                                              : std::optional<records::raw_record>{});
  if (!old || !m.value)
    return false;
  WEIR_TRY(const auto from, without_change_stamp(old->value));
  WEIR_TRY(const auto to, without_change_stamp(*m.value));
  return from == to;
}

} // namespace

result<std::string> write_base_rows(const row_source& from, const row_range& range, part_writer& out,
                                    std::optional<std::uint64_t> room) {
  const unsigned first_table = range.after.empty() ? 0 : as_bytes(range.after).front();
  std::string last;
  result<bool> written{true};
  const auto goes_on = [&] { return written && *written && (last.empty() || last != range.last); };
  for (auto number = first_table; goes_on() && number <= UINT8_MAX; ++number) {
    const auto table = static_cast<table_id>(number);
    if (!is_in_catalog(table))
      continue;
    const records::scan_range rest{{}, number == first_table ? range.after.substr(1) : std::string{}};
    WEIR_CHECK(from.state.scan_raw(table, rest, [&](std::string_view key, std::string_view value, revision) {
      written = write_row_with_file(from, {table, std::string{key}, std::string{value}}, out,
                                    last.empty() ? std::nullopt : room);
      if (written && *written)
        last = row_position(table, key);
      return goes_on();
    }));
  }
  if (!written)
    return written.error();
  return *written ? std::string{} : last;
}

status write_changed_rows(const row_source& from, const records::record_store& store, revision after,
                          const std::string& last, part_writer& out) {
  std::set<std::string> positions;
  const auto until = from.state.at();
  bool has_deferred = false; // a row may wait for its last write, whatever that changed
  WEIR_CHECK(each_transaction(store, after, until, from.stopping, [&](const committed_ptr& t) -> result<bool> {
    const bool may_restamp = !has_deferred
                             && std::ranges::contains(t->events, event_kind::collection_changed, &event::kind)
                             && !std::ranges::contains(t->events, event_kind::entry_stored, &event::kind);
    const auto before = may_restamp ? store.view_at(revision{t->rev.value - 1}) : fail(errc::not_found);
    for (const auto& m : t->mutations) {
      WEIR_TRY(const bool is_omitted, before ? is_restamp(**before, m) : false);
      if (auto position = row_position(m.table, m.key);
          !is_omitted && is_in_catalog(m.table) && (last.empty() || position <= last))
        positions.insert(std::move(position));
    }
    if (positions.size() >= from.max_keys) {
      WEIR_CHECK(write_rows_at(from, std::exchange(positions, {}), t->rev, out));
      has_deferred = true;
    }
    return true;
  }));
  return write_rows_at(from, positions, until, out);
}

} // namespace weir::recovery
