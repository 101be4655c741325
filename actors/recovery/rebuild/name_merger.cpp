#include "actors/recovery/rebuild/name_merger.hpp"

#include "actors/collections/sync_runs.hpp"
#include "actors/model/contents/content_versions.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// Stands for the sequence number of a current entry without a version id, which follows all old versions.
constexpr std::uint64_t after_all_versions = UINT64_MAX;

/// 0 for the version "null".
std::uint64_t sequence_of_entry(const collection_entry& entry) {
  return collections::sequence_in(collections::version_id_of(entry)).value_or(0);
}

/// Dates the end of a version by both clocks, as they were when its successor was written.
void mark_replaced_by(entry_version& old, const collection_entry& newer) {
  clock_reading when{std::max(newer.modified, old.entry.modified)};
  when.has_chain = true;
  when.last_head = unix_ms{newer.modified.value + collections::lead_when_written(newer)};
  collections::record_replacement(old, when.time, when);
  if (!old.delete_marker && collections::protects_previous(newer))
    collections::protect_from_rules(old);
}

} // namespace

status name_merger::add_collection(const encrypted::listed_collection& listed) {
  const auto& id = listed.record.id;
  WEIR_TRY(const auto before, staged_.find<collection>(id));
  if (!coverage_.outranks(list_, listed.record)) {
    WEIR_CHECK(staged_.put(listed.record));
    WEIR_CHECK(claim_name(listed.record, before));
  } else if (!before) {
    return {};
  }
  merged_.collections.insert(id);
  WEIR_TRY(auto runs, collections::runs_of(staged_.state(), id));
  std::erase_if(runs, [](const sync_run& run) { return !run.has_totals; });
  if (!runs.empty())
    latest_runs_[id] = std::ranges::max(runs, {}, &sync_run::ended);
  WEIR_TRY(const auto known, collections::policy_of(staged_.state(), id));
  auto policy = listed.policy;
  policy.collection = id;
  policy.lifecycle = known.lifecycle;
  policy.tags = known.tags;
  if (coverage_.outranks(list_, policy) || records::encode(policy) == records::encode(known))
    return {};
  return staged_.put(policy);
}

/// Another collection of this name may have been renamed or removed since. It stays, as a duplicate.
status name_merger::claim_name(const collection& named, const std::optional<collection>& before) {
  if (before && before->name == named.name)
    return {};
  for (const auto& suffix : {std::string{}, named.id.value}) {
    WEIR_TRY(const auto row, staged_.find<collection_name>({named.owner, before.value_or(named).name, suffix}));
    if (row && row->id == named.id)
      staged_.erase(*row);
  }
  collection_name claimed{named.owner, named.name, {}, named.id};
  WEIR_TRY(auto other, staged_.find<collection_name>({named.owner, named.name, ""}));
  if (other) {
    collection holder;
    holder.id = other->id;
    auto& duplicate = coverage_.outranks(list_, holder) ? claimed : *other;
    duplicate.suffix = duplicate.id.value;
    WEIR_CHECK(staged_.put(*other));
  }
  return staged_.put(claimed);
}

status name_merger::remove_names_of(const content_id& id) {
  const auto remove = [this](const auto& record, const collection_id& parent) {
    if (coverage_.outranks(list_, record))
      return;
    staged_.erase(record);
    merged_.collections.insert(parent);
  };
  WEIR_TRY(const auto entries, collections::entries_of(staged_.state(), id));
  for (const auto& entry : entries)
    remove(entry, entry.collection);
  WEIR_TRY(const auto versions, collections::versions_of(staged_.state(), id));
  for (const auto& old : versions)
    remove(old, old.entry.collection);
  return {};
}

status name_merger::add_name(encrypted::listed_name name) {
  if (!merged_.collections.contains(name.entry.collection)) // a later part has removed the collection
    return {};
  // A run is read by its time, which a clock that was ahead may have given it. The sequence numbers keep the order.
  if (const auto run = latest_runs_.find(name.entry.collection);
      run != latest_runs_.end() && std::max(name.sequence, sequence_of_entry(name.entry)) > run->second.last_sequence)
    name.entry.modified = std::max(name.entry.modified, unix_ms{run->second.ended.value + 1});
  return name.sequence == 0 ? add_entry(name.entry) : add_version(name);
}

status name_merger::add_entry(const collection_entry& entry) {
  const auto own = sequence_of_entry(entry);
  entry_version listed{entry, own != 0 ? own : after_all_versions};
  if (coverage_.outranks(list_, listed))
    return {};
  WEIR_TRY(const auto current, staged_.find<collection_entry>({entry.collection, entry.path}));
  if (coverage_.outranks(list_, entry)) { // it may have become an old version within a missing part
    WEIR_TRY(auto newest, version_before(entry, after_all_versions));
    if (current)
      newest = entry_version{*current, sequence_of_entry(*current)};
    if (own == 0 || !newest || newest->sequence <= own) {
      note_displaced(entry);
      return {};
    }
    mark_replaced_by(listed, newest->entry);
    return add_version(listed);
  }
  if (current)
    WEIR_CHECK(supersede(*current, listed));
  WEIR_CHECK(drop_contradicted_versions(listed, true));
  WEIR_CHECK(end_previous_version(listed));
  return staged_.put(entry);
}

status name_merger::add_version(const entry_version& version) {
  if (coverage_.outranks(list_, version))
    return {};
  WEIR_TRY(const auto current, staged_.find<collection_entry>({version.entry.collection, version.entry.path}));
  if (current && !coverage_.outranks(list_, *current)) {
    const auto own = sequence_of_entry(*current);
    if (version.delete_marker || (own != 0 ? own <= version.sequence : current->modified < version.replaced))
      WEIR_CHECK(supersede(*current, version));
  }
  WEIR_CHECK(drop_contradicted_versions(version, version.delete_marker));
  WEIR_CHECK(end_previous_version(version));
  return staged_.put(version);
}

/// Turns the current entry into an old version, unless `newer` has its version id and so has overwritten it.
status name_merger::supersede(const collection_entry& current, const entry_version& newer) {
  staged_.erase(current);
  entry_version old{current, sequence_of_entry(current)};
  if (old.sequence == sequence_of_entry(newer.entry)) {
    note_displaced(current);
    return {};
  }
  if (old.sequence == 0) { // the lowest free number, because versions before `newer` may still be merged
    WEIR_TRY(const auto previous, version_before(current, newer.sequence));
    old.sequence = previous ? previous->sequence + 1 : 1;
  }
  mark_replaced_by(old, newer.entry);
  return staged_.put(old);
}

/// Versions arrive in any order, so the previous one may have been dated by a later successor, or not at all.
status name_merger::end_previous_version(const entry_version& newer) {
  WEIR_TRY(auto previous, version_before(newer.entry, newer.sequence));
  if (!previous || (previous->replaced != unix_ms{} && previous->replaced <= newer.entry.modified))
    return {};
  mark_replaced_by(*previous, newer.entry);
  return staged_.put(*previous);
}

/// A path has one version "null", and no version after its newest.
status name_merger::drop_contradicted_versions(const entry_version& listed, bool is_newest) {
  const bool is_null = sequence_of_entry(listed.entry) == 0;
  if (!is_null && !is_newest)
    return {};
  std::vector<entry_version> dropped;
  const auto visit = [&](const records::stored<entry_version>& row) {
    const bool is_later = is_newest && row.value.sequence >= listed.sequence;
    if ((is_later || (is_null && sequence_of_entry(row.value.entry) == 0)) && !coverage_.outranks(list_, row.value))
      dropped.push_back(row.value);
    return is_null || is_later;
  };
  const auto prefix = records::encode_prefix(listed.entry.collection, listed.entry.path);
  WEIR_CHECK(staged_.state().each<entry_version>(visit, {prefix, {}}));
  for (const auto& old : dropped) {
    staged_.erase(old);
    note_displaced(old.entry);
  }
  return {};
}

result<std::optional<entry_version>> name_merger::version_before(const collection_entry& at,
                                                                 std::uint64_t sequence) const {
  std::optional<entry_version> found;
  const auto take = [&found](records::stored<entry_version> row) {
    found = std::move(row.value);
    return false;
  };
  const records::table_of<entry_version>::key_type after{at.collection, at.path, ~sequence};
  WEIR_CHECK(staged_.state().each<entry_version>(
      take, {records::encode_prefix(at.collection, at.path), records::encode_key(after)}));
  return found;
}

void name_merger::note_displaced(const collection_entry& entry) {
  if (entry.owns_content)
    merged_.displaced.insert(entry.content);
}

} // namespace weir::recovery
