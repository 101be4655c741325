#include "actors/recovery/catalog/part_rows.hpp"

#include "actors/recovery/catalog/catalog_tables.hpp"
#include "messages/support/log.hpp"
#include "storage/datasets/file_list.hpp"
#include "storage/support/file.hpp"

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

status write_row_with_file(const row_source& from, const mutation& row, part_writer& out) {
  if (from.stopping)
    return fail(errc::cancelled, "The node is stopping.");
  WEIR_CHECK(out.add(row));
  if (row.value && row.table == table_id::ipns_keys) {
    WEIR_TRY(const auto key, records::decode<ipns_key>(*row.value));
    return write_extra_file(extra_kind::ipns_key, key.name, from.data / "ipns" / (key.name + ".key"), out);
  }
  if (row.value && row.table == table_id::generations) {
    WEIR_TRY(const auto car, records::decode<generation>(*row.value));
    const auto list = datasets::list_path(car.dataset, car.done() ? car.manifest : car.plan);
    return write_extra_file(extra_kind::dataset_block, list.string(), from.data / "datasets" / list, out);
  }
  return {};
}

} // namespace

status write_base_rows(const row_source& from, part_writer& out) {
  status written;
  for (unsigned number = 1; written && number <= UINT8_MAX; ++number) {
    const auto table = static_cast<table_id>(number);
    if (!is_in_catalog(table))
      continue;
    WEIR_CHECK(from.state.scan_raw(table, {}, [&](std::string_view key, std::string_view value, revision) {
      written = write_row_with_file(from, {table, std::string{key}, std::string{value}}, out);
      return written.ok();
    }));
  }
  return written;
}

status write_changed_rows(const row_source& from, std::span<const std::pair<table_id, std::string>> keys,
                          part_writer& out) {
  for (const auto& [table, key] : keys) {
    if (!is_in_catalog(table))
      continue;
    WEIR_TRY(auto row, from.state.find_raw(table, key));
    WEIR_CHECK(write_row_with_file(from, {table, key, row ? std::optional{std::move(row->value)} : std::nullopt}, out));
  }
  return {};
}

} // namespace weir::recovery
