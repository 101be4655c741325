#include "actors/recovery/rebuild/gap_repair.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/sync_run_table.hpp"

namespace weir::recovery {

namespace {

template <class R>
result<bool> lacks_record(const records::reader& state, const typename records::table_of<R>::key_type& key) {
  WEIR_TRY(const auto found, state.find<R>(key));
  return !found.has_value();
}

/// A member whose group is missing gets the settings of its piece. A name list may correct them later.
result<content> whole_member(const records::reader& state, std::string_view key, std::string_view row) {
  WEIR_TRY(auto member, records::decode_content_row(key, row));
  WEIR_TRY(const auto group, state.find<records::content_group>(member.group));
  if (group)
    return records::merge_member(std::move(member), group->value);
  reach(member, content_state::stored, member.created_at, member.created);
  WEIR_TRY(const auto place, state.find<placement>({member.id, 0}));
  if (!place)
    return member;
  WEIR_TRY(const auto in, state.find<piece>(place->value.piece));
  if (!in)
    return member;
  reach(member, content_state::packed, in->value.created_at, in->value.created);
  member.bucket = in->value.bucket;
  member.copies = in->value.copies;
  member.providers = in->value.providers;
  member.encryption = in->value.encrypted ? encryption_choice::on : encryption_choice::inherit;
  return member;
}

result<bool> is_dangling_entry(const records::reader& state, const collection_entry& entry) {
  WEIR_TRY(const auto found, state.find<content>(entry.content));
  if (!found || found->value.state == content_state::removed)
    return true;
  return lacks_record<collection>(state, entry.collection);
}

result<bool> is_dangling_version(const records::reader& state, const entry_version& old) {
  return old.delete_marker ? lacks_record<collection>(state, old.entry.collection)
                           : is_dangling_entry(state, old.entry);
}

/// Counts the old versions. The newest of a path that has neither an entry nor a delete marker becomes its entry.
status repair_versions(batch_writer& writer, version_totals& totals) {
  const auto state = writer.state();
  std::string path;
  const auto count = [&](const entry_version& version) -> status {
    ++totals.versions;
    totals.size += version.entry.size;
    totals.last_sequence = std::max(totals.last_sequence, version.sequence);
    if (std::exchange(path, version.entry.path) == version.entry.path || version.delete_marker)
      return {};
    WEIR_TRY(const bool lacks_entry, lacks_record<collection_entry>(*state, {totals.collection, path}));
    if (lacks_entry)
      collections::version_writer{totals, writer.batch()}.restore(version, nullptr);
    return writer.commit_if_full();
  };
  totals.versions = totals.size = 0;
  status counted;
  const auto visit = [&](const records::stored<entry_version>& old) {
    counted = count(old.value);
    return counted.ok();
  };
  WEIR_CHECK(state->each<entry_version>(visit, {records::encode_prefix(totals.collection), {}}));
  if (!counted)
    return counted.error();
  return writer.commit();
}

} // namespace

status dissolve_groups(batch_writer& writer) {
  const auto state = writer.state();
  status written;
  WEIR_CHECK(state->scan_raw(table_id::contents, {}, [&](std::string_view key, std::string_view row, revision) {
    if (records::group_of_row(row).empty())
      return true;
    const auto whole = whole_member(*state, key, row);
    written = whole ? writer.add_row({table_id::contents, std::string{key}, records::encode(*whole)}) : whole.error();
    return written.ok();
  }));
  if (!written)
    return written.error();
  return writer.erase_each<records::content_group>([](const auto&, const auto&) { return true; });
}

status erase_dangling_records(batch_writer& writer) {
  WEIR_CHECK(writer.erase_each<placement>([](const records::reader& state, const placement& at) -> result<bool> {
    WEIR_TRY(const bool lacks_content, lacks_record<content>(state, at.content));
    return lacks_content ? result<bool>{true} : lacks_record<piece>(state, at.piece);
  }));
  WEIR_CHECK(writer.erase_each<deal>([](const records::reader& state, const deal& d) -> result<bool> {
    WEIR_TRY(const bool lacks_piece, lacks_record<piece>(state, d.piece));
    return lacks_piece || d.content.value.empty() ? result<bool>{lacks_piece} : lacks_record<content>(state, d.content);
  }));
  WEIR_CHECK(writer.erase_each<collection_entry>(is_dangling_entry));
  WEIR_CHECK(writer.erase_each<entry_version>(is_dangling_version));
  WEIR_CHECK(writer.erase_each<sync_run>([](const records::reader& state, const sync_run& run) {
    return lacks_record<collection>(state, run.collection);
  }));
  WEIR_CHECK(writer.erase_each<run_marks>([](const records::reader& state, const run_marks& marks) {
    return lacks_record<collection>(state, marks.collection);
  }));
  return writer.erase_each<collection_name>([](const records::reader& state, const collection_name& name) {
    return lacks_record<collection>(state, name.id);
  });
}

status repair_collection(batch_writer& writer, collection repaired) {
  WEIR_TRY(auto totals, collections::totals_of(*writer.state(), repaired.id));
  WEIR_CHECK(repair_versions(writer, totals));
  const auto state = writer.state();
  repaired.entries = repaired.size = 0;
  const auto count = [&](const records::stored<collection_entry>& entry) {
    ++repaired.entries;
    repaired.size += entry.value.size;
    const auto sequence = collections::sequence_in(collections::version_id_of(entry.value));
    totals.last_sequence = std::max(totals.last_sequence, sequence.value_or(0));
  };
  WEIR_CHECK(state->each<collection_entry>(count, {records::encode_prefix(repaired.id), {}}));
  writer.batch().put(repaired);
  if (totals.last_sequence != 0) {
    WEIR_TRY(auto policy, collections::policy_of(*state, repaired.id));
    if (policy.versioning == versioning_state::off) // its record was in a missing part
      policy.versioning = versioning_state::on;
    writer.batch().put(totals).put(policy);
  }
  WEIR_TRY(const auto first, state->find<collection_name>({repaired.owner, repaired.name, ""}));
  WEIR_TRY(const auto later, state->find<collection_name>({repaired.owner, repaired.name, repaired.id.value}));
  if (!later && (!first || first->value.id != repaired.id))
    writer.batch().put(collection_name{repaired.owner, repaired.name, first ? repaired.id.value : "", repaired.id});
  return writer.commit();
}

} // namespace weir::recovery
