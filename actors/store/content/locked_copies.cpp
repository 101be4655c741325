#include "actors/store/content/locked_copies.hpp"

#include "actors/model/contents/content_versions.hpp"

#include <set>

namespace weir {

namespace {

/// A current entry has the sequence number 0.
result<std::vector<entry_version>> locked_versions_of(const records::reader& state, const content_id& id,
                                                      const clock_reading& now) {
  WEIR_TRY(auto versions, collections::versions_of(state, id));
  WEIR_TRY(auto entries, collections::entries_of(state, id));
  for (auto& entry : entries)
    versions.push_back({std::move(entry)});
  std::erase_if(versions, [&now](const entry_version& v) { return collections::check_unlocked(v.entry, now).ok(); });
  return versions;
}

status record_locked_copies(const records::reader& state, const content& c, const clock_reading& now,
                            transaction_builder& t) {
  WEIR_TRY(auto versions, locked_versions_of(state, c.id, now));
  std::set<collection_id> changed;
  for (auto& version : versions) {
    if (collections::copies_when_locked(version.entry))
      continue;
    collections::set_copies_when_locked(version.entry, c.copies);
    version.sequence == 0 ? t.put(version.entry, &version.entry) : t.put(version);
    changed.insert(version.entry.collection);
  }
  for (const auto& id : changed) { // the record of a collection orders the changes of its entries
    WEIR_TRY(const auto parent, collections::get_collection(state, id));
    t.update(parent, parent.value);
  }
  return {};
}

} // namespace

result<std::uint32_t> locked_copies(const records::reader& state, const content& c, const clock_reading& now) {
  WEIR_TRY(const auto versions, locked_versions_of(state, c.id, now));
  std::uint32_t copies = 0;
  for (const auto& version : versions)
    copies = std::max(copies, collections::copies_when_locked(version.entry).value_or(c.copies));
  return std::min(copies, c.copies);
}

result<transaction_builder> change_unless_locked(const records::reader& state, const change_content& wanted,
                                                 const content_options& limits, const clock_reading& now,
                                                 content& out) {
  WEIR_TRY(auto t, change(state, wanted, limits, out));
  WEIR_TRY(const auto before, state.get<content>(wanted.id));
  if (out.copies > before.value.copies)
    WEIR_CHECK(record_locked_copies(state, before.value, now, t));
  if (out.copies >= before.value.copies)
    return t;
  WEIR_TRY(const auto locked, locked_copies(state, before.value, now));
  if (const auto lock = out.copies < locked ? collections::check_no_locks(state, out.id, now) : status{}; !lock)
    return fail(lock.error().code,
                "The number of copies cannot be lowered below " + std::to_string(locked) + ". " + lock.error().message,
                lock.error().value);
  return t;
}

} // namespace weir
