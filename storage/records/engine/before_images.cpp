#include "storage/records/engine/before_images.hpp"

#include "storage/records/derived_indexes.hpp"
#include "storage/records/engine/ordered_values.hpp"
#include "storage/records/engine/readers.hpp"

namespace weir::records {

namespace {

result<std::optional<resolved_row>> resolve_before_image(engine& source, table_id table, std::string_view key,
                                                         revision rev, const leveldb::Snapshot* at = nullptr) {
  const auto where = [&] { return "history of " + describe(table, key); };
  WEIR_TRY(const auto data, source.get(layout::history_key(table, key, rev), at, where));
  if (!data || data->empty())
    return std::optional<resolved_row>{};
  const auto row = layout::decode_record(*data);
  if (!row)
    return layout::damaged(where());
  WEIR_TRY(auto resolved, resolve_row(source, at, table, key, *row));
  return std::optional{std::move(resolved)};
}

/// Reads the before-images of one transaction, and deletes the ordered value of each. It skips damaged ones.
class before_image_consumer final : public reader {
public:
  before_image_consumer(engine& source, revision rev, leveldb::WriteBatch& batch)
      : source_{source}, rev_{rev}, batch_{batch} {}

  revision at() const override { return revision{rev_.value - 1}; }

  result<std::optional<raw_record>> find_raw(table_id table, std::string_view key) const override {
    auto found = resolve_before_image(source_, table, key, rev_);
    if (!found && found.error().code != errc::corrupt)
      return found.error();
    if (!found || !*found)
      return std::optional<raw_record>{};
    auto& [record, slot] = **found;
    if (slot != 0)
      batch_.Delete(value_reference{record.rev, slot}.place());
    return std::optional{std::move(record)};
  }

  status scan_raw(table_id, const scan_range&, const raw_visitor&) const override {
    return fail(errc::internal, "The before-images of a transaction cannot be scanned.");
  }

private:
  engine& source_;
  revision rev_;
  leveldb::WriteBatch& batch_;
};

} // namespace

result<std::optional<raw_record>> read_before_image(engine& source, table_id table, std::string_view key, revision rev,
                                                    const leveldb::Snapshot* at) {
  WEIR_TRY(auto found, resolve_before_image(source, table, key, rev, at));
  return found ? std::optional{std::move(found->record)} : std::nullopt;
}

status delete_before_images(const std::shared_ptr<engine>& source, std::span<const mutation> mutations, revision rev,
                            leveldb::WriteBatch& batch) {
  for (const auto& m : mutations)
    batch.Delete(layout::history_key(m.table, m.key, rev));
  // Every table with ordered values is indexed, so this reads all of their before-images.
  WEIR_TRY(const auto changes, record_changes::read(before_image_consumer{*source, rev, batch}, mutations));
  if (changes.all().empty())
    return {};
  const auto rows = derive_index_rows(past_reader{source, revision{rev.value - 1}}, changes);
  if (!rows)
    return rows.error().code == errc::corrupt ? status{} : status{rows.error()};
  for (const auto& row : *rows)
    if (!row.value)
      batch.Delete(layout::history_key(row.table, row.key, rev));
  return {};
}

} // namespace weir::records
