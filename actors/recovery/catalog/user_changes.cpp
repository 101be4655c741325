#include "actors/recovery/catalog/user_changes.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/recovery/catalog/catalog_tables.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"

namespace weir::recovery {

namespace {

constexpr const char* user_change_key = "user-change";

struct user_change_cursor {
  static constexpr std::uint32_t version = 1;
  std::string lineage;
  revision read_until;
  user_change newest;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("lineage", s.lineage);
    v("readUntil", s.read_until);
    v("newest", s.newest);
  }
};

/// Another member may have written the last parts, so they can be ahead of the local table.
result<user_change_cursor> load_user_change_cursor(const records::record_store& store, const catalog_survey& survey) {
  const auto& state = survey.state->value;
  WEIR_TRY(const auto row, store.local_find(catalog_local_table, user_change_key));
  auto cursor = records::decode<user_change_cursor>(row.value_or("")).value_or({});
  if (cursor.lineage != state.lineage) {
    const bool is_original = state.generation == 1 && state.recovered_at == revision{};
    cursor = {state.lineage, is_original ? revision{} : survey.state->rev, state.changed};
  }
  for (const auto& p : survey.parts)
    if (p.part.lineage == state.lineage && p.part.changed.at != no_epoch && p.part.through > cursor.read_until)
      cursor = {state.lineage, p.part.through, p.part.changed};
  return cursor;
}

/// Null if there is none after `after`, up to `until`.
result<committed_ptr> last_user_transaction(const records::record_store& store, revision after, revision until,
                                            const std::atomic<bool>& stopping) {
  constexpr std::uint64_t window = 64;
  committed_ptr found;
  while (!found && until > after) {
    const revision start{until.value - std::min(window, until.value - after.value)};
    WEIR_CHECK(each_transaction(store, start, until, stopping, [&](const committed_ptr& t) -> result<bool> {
      WEIR_TRY(const bool is_by_user, has_user_change(store, *t));
      found = is_by_user ? t : found;
      return true;
    }));
    until = start;
  }
  return found;
}

} // namespace

result<user_change> newest_user_change(records::record_store& store, const catalog_survey& survey,
                                       const journal_moment& now, const std::atomic<bool>& stopping) {
  WEIR_TRY(auto cursor, load_user_change_cursor(store, survey));
  if (now.head <= cursor.read_until)
    return cursor.newest;
  const auto found = last_user_transaction(store, std::max(cursor.read_until, store.oldest()), now.head, stopping);
  if (!found && !is_journal_gap(found.error()))
    return found.error();
  if (const auto t = found.value_or({})) {
    const auto age = std::max<std::int64_t>(now.time.value - t->time.value, 0) / (1000 * epoch_seconds);
    cursor.newest = {std::max({now.at - age, cursor.newest.at, epoch{0}}), t->time, cursor.lineage, t->rev};
  }
  cursor.read_until = now.head;
  const records::local_mutation saved{catalog_local_table, user_change_key, records::encode(cursor)};
  if (now.at != no_epoch) // otherwise, and after a failed write, the next call dates the change
    (void)store.local_write({&saved, 1}, records::durability::lazy);
  return cursor.newest;
}

} // namespace weir::recovery
