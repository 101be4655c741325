#include "actors/model/contents/content_entries.hpp"

#include "actors/model/contents/content_versions.hpp"

#include <algorithm>
#include <map>

namespace weir::collections {

using records::fact;

result<stored<collection>> get_collection(const records::reader& state, const collection_id& id) {
  WEIR_TRY(auto found, state.find<collection>(id));
  if (!found)
    return fail(errc::not_found, "There is no such collection.", id.value);
  return *std::move(found);
}

result<stored<collection_entry>> get_entry(const records::reader& state, const collection_id& id,
                                           const std::string& path) {
  WEIR_TRY(auto found, state.find<collection_entry>({id, path}));
  if (!found)
    return fail(errc::not_found, "The collection has no entry at this path.", path);
  return *std::move(found);
}

result<std::vector<collection_entry>> entries_of(const records::reader& state, const content_id& id) {
  std::vector<collection_entry> found;
  WEIR_TRY(const auto keys, state.keys<records::content_entries>(id));
  for (const auto& key : keys) {
    WEIR_TRY(auto entry, get_entry(state, std::get<1>(key), std::get<2>(key)));
    found.push_back(std::move(entry.value));
  }
  return found;
}

void uncount(collection& c, const collection_entry& entry) {
  c.entries -= std::min<std::uint64_t>(c.entries, 1);
  c.size -= std::min(c.size, entry.size);
}

status remove_entries_of(const records::reader& state, const content_id& id, const release_permit& permit,
                         const clock_reading& now, transaction_builder& t) {
  WEIR_TRY(const auto entries, entries_of(state, id));
  WEIR_TRY(const auto versions, versions_of(state, id));
  std::map<collection_id, std::pair<std::vector<const collection_entry*>, std::vector<const entry_version*>>> found;
  for (const auto& entry : entries)
    found[entry.collection].first.push_back(&entry);
  for (const auto& old : versions)
    found[old.entry.collection].second.push_back(&old);
  for (const auto& [parent_id, rows] : found) {
    WEIR_TRY(const auto parent, get_collection(state, parent_id));
    WEIR_TRY(auto totals, totals_of(state, parent_id));
    const bool has_history = totals.versions != 0;
    version_writer writer{totals, t};
    auto counted = parent.value;
    for (const auto* old : rows.second)
      writer.erase(*old, permit);
    for (const auto* entry : rows.first) {
      uncount(counted, *entry);
      t.erase(*entry);
      if (has_history) // the newest version of a path without an entry is always a delete marker
        writer.add_marker(entry->path, time_after(*entry, now), true);
      t.say(event_kind::entry_removed, parent_id.value, counted.owner,
            {fact("path", entry->path), fact("content", id)});
    }
    t.update(parent, counted);
  }
  return {};
}

} // namespace weir::collections
