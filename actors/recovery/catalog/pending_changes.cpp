#include "actors/recovery/catalog/pending_changes.hpp"

#include "actors/recovery/catalog/catalog_tables.hpp"
#include "actors/recovery/format/catalog_hooks.hpp"

namespace weir::recovery {

namespace {

constexpr const char* journal_cursor_key = "cursor";

/// No transaction after `through`, up to `unchanged_until`, has a counted change.
struct journal_cursor {
  static constexpr std::uint32_t version = 1;
  std::string lineage;
  revision through, unchanged_until;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("lineage", s.lineage);
    v("through", s.through);
    v("unchangedUntil", s.unchanged_until);
  }
};

result<std::optional<unix_ms>> advance_cursor(const records::record_store& store, revision& cursor,
                                              const std::atomic<bool>& stopping) {
  const auto newest = store.snapshot();
  const auto end = newest->at();
  while (cursor < end) {
    if (stopping)
      return fail(errc::cancelled, "The node is stopping.");
    WEIR_TRY(const auto transactions, store.read_log(cursor));
    if (transactions.empty())
      break;
    for (const auto& t : transactions) {
      if (t->rev > end)
        return std::optional<unix_ms>{};
      WEIR_TRY(const bool counts, has_counted_change(store, *newest, *t));
      if (counts)
        return std::optional{t->time};
      cursor = t->rev;
    }
  }
  return std::optional<unix_ms>{};
}

} // namespace

result<unix_ms> time_of_revision(const records::record_store& store, revision at) {
  const auto found = store.read_log(revision{at.value - 1}, {1, 1});
  if (!found && !is_journal_gap(found.error()))
    return found.error();
  return found && !found->empty() ? found->front()->time : unix_ms{};
}

result<std::optional<unix_ms>> first_change_after(records::record_store& store, const catalog_part& part,
                                                  const std::atomic<bool>& stopping) {
  WEIR_TRY(const auto row, store.local_find(catalog_local_table, journal_cursor_key));
  auto cursor = records::decode<journal_cursor>(row.value_or("")).value_or({});
  if (cursor.lineage != part.lineage || cursor.through != part.through)
    cursor = {part.lineage, part.through, part.through};
  const auto start = cursor.unchanged_until;
  auto found = advance_cursor(store, cursor.unchanged_until, stopping);
  if (cursor.unchanged_until != start) {
    const records::local_mutation saved{catalog_local_table, journal_cursor_key, records::encode(cursor)};
    (void)store.local_write({&saved, 1}, records::durability::lazy); // otherwise the next call reads the range again
  }
  if (!found && is_journal_gap(found.error()))
    return std::optional{unix_ms{}};
  return found;
}

} // namespace weir::recovery
