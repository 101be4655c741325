#include "actors/recovery/catalog/pending_changes.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/recovery/catalog/catalog_tables.hpp"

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
  std::optional<unix_ms> found;
  WEIR_CHECK(each_transaction(store, cursor, newest->at(), stopping, [&](const committed_ptr& t) -> result<bool> {
    WEIR_TRY(const bool counts, has_counted_change(store, *newest, *t));
    if (counts)
      found = t->time;
    else
      cursor = t->rev;
    return !counts;
  }));
  return found;
}

} // namespace

status each_transaction(const records::record_store& store, revision after, revision until,
                        const std::atomic<bool>& stopping,
                        const std::function<result<bool>(const committed_ptr&)>& visit) {
  while (after < until) {
    if (stopping)
      return fail(errc::cancelled, "The node is stopping.");
    records::log_limits limits;
    limits.count = std::min(limits.count, until.value - after.value);
    WEIR_TRY(const auto transactions, store.read_log(after, limits));
    if (transactions.empty())
      break;
    for (const auto& t : transactions) {
      WEIR_TRY(const bool goes_on, t->rev <= until ? visit(t) : result<bool>{false});
      if (!goes_on)
        return {};
      after = t->rev;
    }
  }
  return {};
}

result<unix_ms> time_of_revision(const records::record_store& store, revision at) {
  const auto found = store.read_log(revision{at.value - 1}, {1, 1});
  if (!found && !is_journal_gap(found.error()))
    return found.error();
  return found && !found->empty() ? found->front()->time : unix_ms{};
}

result<revision> last_withdrawal(const records::record_store& store, revision after, revision until,
                                 const std::atomic<bool>& stopping) {
  revision found;
  const auto visit = [&](const committed_ptr& t) -> result<bool> {
    WEIR_TRY(const bool withdraws, withdraws_access(store, *t));
    found = withdraws ? t->rev : found;
    return true;
  };
  const auto read = each_transaction(store, std::max(after, store.oldest()), until, stopping, visit);
  if (!read && !is_journal_gap(read.error()))
    return read.error();
  return found;
}

result<first_change> first_change_after(records::record_store& store, const catalog_part& part,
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
  if (!found && !is_journal_gap(found.error()))
    return found.error();
  return first_change{found ? *found : std::optional{unix_ms{}}, cursor.unchanged_until};
}

} // namespace weir::recovery
