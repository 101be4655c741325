#include "actors/collections/version_reads.hpp"

#include "actors/support/search_text.hpp"
#include "messages/types/text.hpp"
#include "storage/records/groups/set_counts.hpp"

namespace weir::collections {

namespace {

/// A listing reads at most this many paths for one page.
constexpr std::size_t max_examined_paths = 20'000;

error invalid_version_id(const std::string& text) {
  return fail(errc::invalid_argument, "A version id is 16 hexadecimal digits, or null.", text.substr(0, 100));
}

/// The folder of a listing that has the path; empty if the path is listed itself.
std::string listed_folder_of(const list_query& query, const std::string& path) {
  const auto end = query.delimiter.empty() ? std::string::npos : path.find(query.delimiter, query.prefix.size());
  return end == std::string::npos ? std::string{} : path.substr(0, end + query.delimiter.size());
}

bool matches_search(const list_query& query, const std::string& name) {
  return query.search.empty()
         || fold_for_search(name.substr(query.prefix.size())).find(fold_for_search(query.search)) != std::string::npos;
}

/// Greater than every path in the folder, because no UTF-8 text has this byte.
std::string end_of_folder(const std::string& folder) {
  return folder + '\xff';
}

/// Visits the versions that a listing has after the one with this id, which may have been removed since.
status each_version_after(const records::reader& state, const collection_id& id, const std::string& path,
                          const std::string& version_id, const std::function<bool(found_version)>& visit) {
  WEIR_TRY(const auto last, find_version(state, id, path, version_id));
  if (last)
    return each_old_version(state, id, path, last->is_current() ? 0 : last->sequence, false, visit);
  const auto below = sequence_in(version_id).value_or(0);
  return each_version(state, id, path,
                      [&](found_version v) { return (below != 0 && v.sequence >= below) || visit(std::move(v)); });
}

} // namespace

status each_old_version(const records::reader& state, const collection_id& id, const std::string& path,
                        std::uint64_t below, bool first_is_latest, const std::function<bool(found_version)>& visit) {
  const auto after = below == 0 ? std::string{} : records::encode_key(std::tuple{id, path, ~below});
  return state.each<entry_version>(
      [&](stored<entry_version> old) {
        return visit({std::move(old.value), std::exchange(first_is_latest, false)});
      },
      {records::encode_prefix(id, path), after});
}

status each_version(const records::reader& state, const collection_id& id, const std::string& path,
                    const std::function<bool(found_version)>& visit) {
  WEIR_TRY(auto current, state.find<collection_entry>({id, path}));
  if (current) {
    const auto sequence = sequence_in(version_id_of(current->value)).value_or(0);
    if (!visit({{std::move(current->value), sequence}, true}))
      return {};
  }
  return each_old_version(state, id, path, 0, !current, visit);
}

result<std::optional<found_version>> find_version(const records::reader& state, const collection_id& id,
                                                  const std::string& path, const std::string& version_id) {
  auto sequence = version_id.empty() ? std::optional<std::uint64_t>{0} : sequence_in(version_id);
  if (!sequence)
    return invalid_version_id(version_id);
  bool searches = false; // the version "null" can be anywhere, unless the index tells
  if (version_id == null_version) {
    WEIR_TRY(const auto indexed, records::null_version_sequences(state, id, path));
    searches = !indexed;
    if (indexed && !indexed->empty())
      sequence = indexed->front();
  }
  std::optional<found_version> found;
  auto take = [&](found_version v) {
    if (version_id.empty() || v.id() == version_id)
      found = std::move(v);
    return !found && searches;
  };
  WEIR_CHECK(each_version(state, id, path, take));
  if (found || *sequence == 0)
    return found;
  WEIR_TRY(auto old, state.find<entry_version>({id, path, ~*sequence}));
  if (old && version_id_of(old->value.entry) == version_id)
    found = found_version{std::move(old->value), false};
  return found;
}

result<std::optional<found_version>> find_as_of(const records::reader& state, const collection_id& id,
                                                const std::string& path, unix_ms time) {
  std::optional<found_version> found;
  auto take = [&](found_version v) {
    if (v.entry.modified > time)
      return true;
    if (!v.delete_marker)
      found = std::move(v);
    return false;
  };
  WEIR_CHECK(each_version(state, id, path, take));
  return found;
}

result<found_version> select_version(const records::reader& state, const collection_id& id, const std::string& path,
                                     const std::string& version_id, std::optional<unix_ms> as_of) {
  if (as_of && !version_id.empty())
    return fail(errc::invalid_argument, "Give either `version` or `asOf`.");
  WEIR_TRY(auto found, as_of ? find_as_of(state, id, path, *as_of) : find_version(state, id, path, version_id));
  if (found && !found->delete_marker)
    return *std::move(found);
  if (as_of)
    return fail(errc::not_found, "The collection keeps no version of this path from that time.", path);
  if (version_id.empty())
    return fail(errc::not_found, "The collection has no entry at this path.", path);
  return fail(errc::not_found, found ? "This version is a delete marker." : "The path has no such version.",
              version_id);
}

path_cursor::path_cursor(const records::reader& state, const collection_id& id, std::string prefix, bool old_only)
    : state_{state}, base_{records::encode_prefix(id)}, prefix_{std::move(prefix)} {
  if (old_only)
    entry_.emplace();
}

result<std::string> path_cursor::next(const std::string& after) {
  // A version's key continues its path with the bytes 0 and 1, and no path has the byte 0.
  const records::scan_range range{base_ + prefix_, after < prefix_ ? std::string{} : base_ + after + '\0' + '\2'};
  auto advance = [&](std::optional<std::string>& known, table_id table) -> status {
    if (known && (known->empty() || *known > after))
      return {};
    known.emplace();
    return state_.scan_raw(table, range, [&](std::string_view key, std::string_view, revision) {
      key.remove_prefix(base_.size());
      known = std::string{key.substr(0, key.find('\0'))};
      return false;
    });
  };
  WEIR_CHECK(advance(entry_, table_id::collection_entries));
  WEIR_CHECK(advance(version_, records::table_of<entry_version>::id));
  const auto entry = entry_.value_or(""), version = version_.value_or("");
  return entry.empty() || (!version.empty() && version < entry) ? version : entry;
}

result<version_listing> list_versions(const records::reader& state, const collection_id& id,
                                      const version_query& query) {
  version_listing page;
  if (query.limit == 0)
    return page;
  auto last = query.after, last_version = query.after_version;
  auto has_room = [&] {
    if (page.versions.size() + page.folders.size() < query.limit)
      return true;
    page.next = last;
    page.next_version = last_version;
    return false;
  };
  auto take = [&](found_version v) {
    if (!has_room())
      return false;
    last = v.entry.path;
    last_version = query.latest_only ? std::string{} : v.id();
    page.versions.push_back(std::move(v));
    return !query.latest_only;
  };
  if (!query.after_version.empty() && query.after.starts_with(query.prefix)
      && listed_folder_of(query, query.after).empty())
    WEIR_CHECK(each_version_after(state, id, query.after, query.after_version, take));
  path_cursor paths{state, id, query.prefix};
  auto after = query.after;
  for (std::size_t examined = 0; page.next.empty(); ++examined) {
    WEIR_TRY(const auto path, paths.next(after));
    if (path.empty() || (query.exact && path != query.prefix) || !has_room())
      break;
    if (examined == max_examined_paths) {
      page.next = last;
      break;
    }
    const auto folder = listed_folder_of(query, path);
    after = folder.empty() ? path : end_of_folder(folder);
    if (!folder.empty() && folder <= query.after) // an earlier page had it
      continue;
    last = folder.empty() ? path : folder;
    last_version.clear();
    if (!matches_search(query, last))
      continue;
    if (folder.empty())
      WEIR_CHECK(each_version(state, id, path, take));
    else
      page.folders.push_back(folder);
  }
  return page;
}

result<version_listing> list_as_of(const records::reader& state, const collection_id& id, const list_query& query,
                                   unix_ms time) {
  version_listing page;
  path_cursor paths{state, id, query.prefix};
  // A cursor that is a folder stands for all of it. One inside a folder means that no file was found there yet.
  auto is_folder = [&query](const std::string& name) { return !name.empty() && listed_folder_of(query, name) == name; };
  auto last = query.after;
  auto after = is_folder(last) ? end_of_folder(last) : last;
  for (std::size_t examined = 0; query.limit > 0; ++examined) {
    WEIR_TRY(const auto path, paths.next(after));
    if (path.empty())
      break;
    if (page.versions.size() + page.folders.size() == query.limit || examined == max_examined_paths) {
      page.next = last;
      break;
    }
    WEIR_TRY(auto found, find_as_of(state, id, path, time));
    const auto folder = found ? listed_folder_of(query, path) : std::string{};
    after = folder.empty() ? path : end_of_folder(folder);
    if (!folder.empty() || !is_folder(path))
      last = folder.empty() ? path : folder;
    if (!found || !matches_search(query, last))
      continue;
    if (folder.empty())
      page.versions.push_back(*std::move(found));
    else
      page.folders.push_back(folder);
  }
  return page;
}

result<version_listing> list_files(const records::reader& state, const collection_id& id, const list_query& query,
                                   std::optional<unix_ms> as_of) {
  if (as_of)
    return list_as_of(state, id, query, *as_of);
  WEIR_TRY(auto current, list(state, id, query));
  version_listing page{{}, std::move(current.folders), std::move(current.next)};
  page.versions.reserve(current.entries.size());
  for (auto& entry : current.entries)
    page.versions.push_back({{std::move(entry)}, true});
  return page;
}

} // namespace weir::collections
