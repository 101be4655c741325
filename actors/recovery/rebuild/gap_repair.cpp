#include "actors/recovery/rebuild/gap_repair.hpp"

#include "actors/catalog/content_versions.hpp"
#include "storage/records/content_order.hpp"

namespace weir::recovery {

namespace {

template <class R>
result<bool> lacks_record(const records::reader& state, const typename records::table_of<R>::key_type& key) {
  WEIR_TRY(const auto found, state.find<R>(key));
  return !found.has_value();
}

status clear_index_table(batch_writer& writer, table_id table) {
  constexpr std::size_t keys_at_once = 4000;
  for (std::string after;;) {
    std::vector<std::string> keys;
    WEIR_CHECK(writer.state()->scan_raw(table, {{}, after}, [&keys](std::string_view key, std::string_view, revision) {
      keys.emplace_back(key);
      return keys.size() < keys_at_once;
    }));
    if (keys.empty())
      return {};
    for (const auto& key : keys)
      WEIR_CHECK(writer.add_row({table, key, std::nullopt}));
    WEIR_CHECK(writer.commit());
    after = keys.back();
  }
}

template <class R>
status index_again(batch_writer& writer) {
  return writer.for_each<R>([&writer](const records::reader&, const R& record) -> status {
    for (auto& [table, key] : records::index_of(record))
      WEIR_CHECK(writer.add_row({table, std::move(key), std::string{}}));
    return {};
  });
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

status rebuild_indexes(batch_writer& writer) {
  using enum table_id;
  for (const auto table : {piece_contents, piece_deals, bucket_contents, cid_contents, content_order, content_entries,
                           ffs_cid_jobs, ffs_open_jobs, ffs_due, records::content_versions::id})
    WEIR_CHECK(clear_index_table(writer, table));
  WEIR_CHECK(index_again<content>(writer));
  WEIR_CHECK(index_again<placement>(writer));
  WEIR_CHECK(index_again<deal>(writer));
  WEIR_CHECK(index_again<collection_entry>(writer));
  WEIR_CHECK(index_again<entry_version>(writer));
  WEIR_CHECK(index_again<ffs::job>(writer));
  return index_again<ffs::cid_entry>(writer);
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
