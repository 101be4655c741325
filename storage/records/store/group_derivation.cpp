// Writes a transaction into its group, with the index rows and counts that follow from it.
#include "storage/records/engine/share_counter.hpp"
#include "storage/records/engine/usage_recount.hpp"
#include "storage/records/groups/count_rows.hpp"
#include "storage/records/store/group_impl.hpp"

namespace weir::records {

result<std::optional<raw_record>> transaction_group::impl::find_raw(table_id table, std::string_view key) const {
  WEIR_TRY(const auto* record, lookup(table, key));
  const auto& now = record->second;
  return now.at ? std::optional{raw_record{std::string{now.value}, *now.at}} : std::nullopt;
}

status transaction_group::impl::scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const {
  const auto scan_stored = [&](const raw_visitor& next) { return newest->scan_raw(table, range, next); };
  const auto scan_previous = [&](const raw_visitor& next) {
    return before ? before->impl_->changes->scan_over(scan_stored, table, range, next) : scan_stored(next);
  };
  return changes->scan_over(scan_previous, table, range, visit);
}

result<committed_ptr> transaction_group::impl::write(committed entry) {
  // Each transaction counts this many rows of an older folder, and two for each of its mutations.
  constexpr std::size_t min_counted_rows = 200;
  auto made = std::make_shared<const committed>(std::move(entry));
  WEIR_CHECK(find_all(made->mutations));
  WEIR_TRY(const auto changed, record_changes::read(*this, made->mutations));
  WEIR_TRY(const auto index_rows, derive_index_rows(*this, changed));
  std::vector<known*> indexed;
  indexed.reserve(index_rows.size());
  for (const auto& row : index_rows) {
    WEIR_TRY(indexed.emplace_back(), find(row.table, row.key, row.value.has_value()));
  }
  upto = made->rev.value;
  if (!changed.all().empty())
    write_counts(derive_share_rows(*this, changed), made->rev);
  account(made->mutations, made->rev); // after the shares, which read the earlier totals of groups
  changes->write(made, touched);
  for (std::size_t i = 0; i < indexed.size(); ++i)
    changes->write_index(*indexed[i], index_rows[i].value.has_value(), made->rev);
  count_older_rows(min_counted_rows + 2 * made->mutations.size());
  return made;
}

void transaction_group::impl::account(const std::vector<mutation>& mutations, revision rev) {
  auto derived = derive_usage(*this, mutations);
  write_counts(derived ? result<std::vector<mutation>>{std::exchange(derived->rows, {})} : derived.error(), rev);
}

bool transaction_group::impl::count_older_rows(std::size_t limit) {
  if (is_counted)
    return false;
  const auto rows = count_next_shares(*this, limit);
  is_counted = rows && rows->empty();
  write_counts(rows, revision{std::max<std::uint64_t>(upto, 1)});
  return !is_counted;
}

// Damaged counts do not refuse the transaction, which the other members of a cluster apply.
void transaction_group::impl::write_counts(const result<std::vector<mutation>>& rows, revision rev) {
  const auto write_row = [&](std::string_view key, const std::optional<std::string>& value) {
    layout::record_key_into(place, table_id::usage, key);
    target->keys.insert(place);
    auto* row = changes->find(place);
    changes->write_derived(row != nullptr ? *row : changes->learn(place, {}), value, rev);
  };
  if (!rows) {
    engine::put_number(changes->batch, usage_stale_mark, 1);
    write_row(count_rows::progress::key, encode(count_rows::progress{{}, false, true}));
    return;
  }
  for (const auto& row : *rows)
    write_row(row.key, row.value);
}

} // namespace weir::records
