#include "actors/store/pieces/earlier_files.hpp"

#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/entry_chunker.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/store/pieces/content_names.hpp"

#include <algorithm>

namespace weir::earlier_files {

namespace {

/// The versions of one path, or the contents of one CID, that are considered.
constexpr std::size_t max_versions = 16;
/// The overwritten large files that are remembered for one collection.
constexpr std::size_t max_overwritten = 65'536;
constexpr std::size_t max_files_in_piece = 256, max_versions_of_part = 2;

bool may_share_with(const content& other, const owner_id& owner) {
  return other.owner == owner && !other.unverified && !other.terms.own;
}

/// Empty unless the other content is packed, and its root can be expected to be read.
result<std::vector<file_part>> parts_to_share(const records::reader& state, const content& other, const content& c) {
  std::vector<file_part> found;
  if (other.id == c.id || !may_share_with(other, c.owner))
    return found;
  WEIR_TRY(const auto places, places_of(state, other.id));
  if (places.parts.empty())
    return found;
  WEIR_TRY(const bool lacks_root, repair::is_out_of_reach(state, {{places.parts[0]}, {}}));
  if (!lacks_root)
    for (const auto& at : places.parts)
      found.push_back({other.cid, at});
  return found;
}

} // namespace

/// A content that has a place is moving, and may be leaving the very pieces that it would reuse. A stretch has no name,
/// and has only blocks that must be stored again.
result<bool> may_reuse(const records::reader& state, const content& c) {
  if (c.size < min_large_file || c.files != 1 || c.copies == 0 || c.terms.own || c.state == content_state::removed
      || !needs_encryption(c) || !c.providers.is_warm())
    return false;
  WEIR_TRY(const auto places, places_of(state, c.id));
  return places.parts.empty() && !places.old ? collections::is_in_collection(state, c.id) : result<bool>{false};
}

result<std::vector<file_part>> parts_of_duplicate(const records::reader& state, const content& c) {
  std::vector<file_part> found;
  std::size_t visited = 0;
  WEIR_CHECK(each_with_cid(state, c.cid, [&](const stored<content>& other) -> result<bool> {
    WEIR_TRY(found, parts_to_share(state, other.value, c));
    return found.empty() && ++visited < max_versions;
  }));
  return found;
}

result<std::uint64_t> car_length_of(const records::reader& state, const cid& piece_id) {
  std::uint64_t length = 0;
  WEIR_CHECK(each_placed_set(state, piece_id, [&](const content_set& set, std::uint32_t part) -> result<bool> {
    WEIR_TRY(const auto at, state.get<placement>({set.sample.id, part}));
    length = at.value.length;
    return false;
  }));
  return length;
}

result<std::vector<file_part>> large_files_in(const records::reader& state, const piece& p, const owner_id& owner) {
  struct candidate {
    file_part part;
    unix_ms created;
    bool is_reused = false;
  };
  std::vector<candidate> all;
  WEIR_CHECK(each_placed_set(state, p.cid, [&](const content_set& set, std::uint32_t part) -> result<bool> {
    if (part == old_part || set.size < min_large_file || !may_share_with(set.sample, owner))
      return true;
    WEIR_TRY(const auto members, records::members_of(state, set));
    for (const auto& [c, rev] : members)
      if (c.size >= min_large_file && c.files == 1) {
        WEIR_TRY(const auto at, state.get<placement>({c.id, part}));
        all.push_back({{c.cid, at.value}, c.created, is_reused_part(c, at.value, p)});
      }
    return true;
  }));
  std::ranges::stable_sort(all, std::greater{}, &candidate::created);
  std::vector<file_part> found;
  std::map<cid, std::size_t> versions; // by the root of the part
  for (auto& each : all)
    if (found.size() < max_files_in_piece && (!each.is_reused || ++versions[each.part.at.root] <= max_versions_of_part))
      found.push_back(std::move(each.part));
  return found;
}

result<std::vector<file_part>> path_history::parts_of_previous(const content& c) {
  std::vector<content_id> ids;
  WEIR_TRY(const auto names, find_names(state_, {&c.id, 1}));
  WEIR_CHECK(each_name_of(state_, c.id, names[0], [&](const encrypted::listed_name& name) -> result<bool> {
    WEIR_TRY(ids, at_path(name.entry.collection, name.entry.path));
    return false;
  }));
  std::vector<file_part> found;
  for (auto id = ids.begin(); found.empty() && id != ids.end(); ++id) {
    WEIR_TRY(const auto other, state_.find<content>(*id));
    if (other) {
      WEIR_TRY(found, parts_to_share(state_, other->value, c));
    }
  }
  return found;
}

/// The newest comes first.
result<std::vector<content_id>> path_history::at_path(const collection_id& parent, const std::string& path) {
  std::vector<content_id> found;
  WEIR_TRY(const auto current, state_.find<collection_entry>({parent, path}));
  if (current)
    found.push_back(current->value.content);
  const auto add = [&found](const stored<entry_version>& old) {
    if (!old.value.delete_marker)
      found.push_back(old.value.entry.content);
    return found.size() < max_versions;
  };
  WEIR_CHECK(state_.each<entry_version>(add, {records::encode_prefix(parent, path), {}}));
  WEIR_TRY(const auto* overwritten, overwritten_in(parent));
  for (auto [first, last] = overwritten->equal_range(path); first != last && found.size() < max_versions;)
    found.push_back((--last)->second);
  return found;
}

/// Without versions, an overwritten file is removed. Its held deletion keeps its copies until the new one is safe.
result<const path_history::overwritten_files*> path_history::overwritten_in(const collection_id& parent) {
  const auto [known, is_new] = overwritten_.try_emplace(parent);
  const auto add = [&files = known->second](const stored<held_deletion>& row) {
    const auto& entry = row.value.removed.entry;
    if (entry.size > max_chunk)
      files.emplace(entry.path, entry.content);
    return files.size() < max_overwritten;
  };
  if (is_new)
    WEIR_CHECK(state_.each<held_deletion>(add, {records::encode_prefix(parent), {}}));
  return &known->second;
}

} // namespace weir::earlier_files
