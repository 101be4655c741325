#include "actors/backup/stretches/stretch_records.hpp"

#include "actors/collections/content_settings.hpp"
#include "actors/collections/entries.hpp"
#include "actors/model/buckets/rules.hpp"
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/encryption/data_reduction.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/holdings/usage.hpp"
#include "actors/store/pieces/reuse_checks.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>
#include <set>

namespace weir::queue {

namespace stretch_rules {

/// The content of the path's entry, or else of its newest old version. Empty if there is none.
result<content_id> newest_version(const records::reader& state, const file_settings& file) {
  WEIR_TRY(const auto current, state.find<collection_entry>({file.into.id, file.path}));
  if (current)
    return current->value.content;
  content_id found;
  const auto take = [&found](const stored<entry_version>& old) {
    found = old.value.entry.content;
    return old.value.delete_marker;
  };
  WEIR_CHECK(state.each<entry_version>(take, {records::encode_prefix(file.into.id, file.path), {}}));
  return found;
}

result<bool> has_one_owner(const records::reader& state, const cid& piece_id, const owner_id& owner) {
  return each_placed_set(state, piece_id,
                         [&owner](const content_set& set, std::uint32_t) { return set.sample.owner == owner; });
}

result<bool> may_use(const records::reader& state, const piece_shelf& shelf, const file_settings& file,
                     const piece& p) {
  return can_build_on(state, p, file.model.providers, file.seed, has_intact_file(shelf, p));
}

/// That of the largest content. Nothing if the piece has a content of another owner, or one that is leaving it.
result<std::optional<placement>> find_own_placement(const records::reader& state, const cid& piece_id,
                                                    const owner_id& owner) {
  std::optional<placement> found;
  std::uint64_t largest = 0;
  const auto visit = [&](const content_set& set, std::uint32_t part) -> result<bool> {
    if (set.sample.owner != owner || part == old_part)
      return false;
    if (set.sample.size > largest) {
      largest = set.sample.size;
      WEIR_TRY(const auto at, state.get<placement>({set.sample.id, part}));
      found = at.value;
    }
    return true;
  };
  WEIR_TRY(const bool is_own, each_placed_set(state, piece_id, visit));
  return is_own ? found : std::nullopt;
}

/// The file's own stretches, and the other ones of its owner whose pieces it keeps.
result<std::vector<content_id>> find_replaced(const records::reader& state, const file_settings& file,
                                              const std::set<cid>& pieces) {
  const auto is_kept = [&pieces](const placement& at) { return pieces.contains(at.piece); };
  std::vector<content_id> found;
  WEIR_TRY(const auto all, stretches::list(state));
  for (const auto& each : all) {
    WEIR_TRY(const auto places, places_of(state, each.record.id));
    const bool is_covered = !places.parts.empty() && std::ranges::all_of(places.parts, is_kept);
    if (file.is_own(each) || (each.record.owner == file.model.owner && is_covered))
      found.push_back(each.record.id);
  }
  return found;
}

/// Writing the record of each piece makes a concurrent release conflict.
result<transaction_builder> place_file(const records::reader& state, const file_settings& file,
                                       const finished_file& finished) {
  const auto& made = finished.made;
  WEIR_TRY(auto t, create_uncharged(state, made));
  std::uint32_t number = 0;
  for (auto at : finished.parts) {
    WEIR_TRY(auto in, state.get<piece>(at.piece));
    WEIR_TRY(const bool can, can_build_on(state, in.value, made.providers, file.seed));
    if (!can)
      return lost_piece_error();
    at.content = made.id;
    at.part = number++;
    at.parts = static_cast<std::uint32_t>(finished.parts.size());
    t.put(at, static_cast<const placement*>(nullptr));
    in.value.copies = made.copies;
    WEIR_CHECK(record_piece(state, in.value, t));
  }
  t.say(event_kind::content_packed, made.id.value, made.owner, {records::fact("piece", finished.parts.at(0).piece)});
  return t;
}

} // namespace stretch_rules

result<file_settings> read_file_settings(const domain& d, const records::reader& state, const collection& into,
                                         const std::string& path) {
  auto unavailable = fail(errc::precondition, "A file that does not fit the disk needs data reduction, "
                                              "encryption, warm storage and the catalog.");
  WEIR_TRY(const bool reduces, is_data_reduction_on(state, d.archive.get()));
  if (!reduces || !d.archive)
    return unavailable;
  file_settings file{into, path, stretches::file_label(into.name, path)};
  file.model.owner = into.owner;
  WEIR_CHECK(collections::inherit_settings(d, state, into.id, file.model));
  WEIR_TRY(const bool encrypts, resolves_to_encryption(state, d.archive.get(), file.model.encryption));
  WEIR_TRY(const auto settings, effective_archive_settings(state, d.archive.get()));
  if (!encrypts || !settings.has_catalog() || !(settings.needs_vault || has_providers(d))
      || !file.model.providers.is_warm() || file.model.copies == 0)
    return unavailable;
  file.model.encryption = encryption_choice::on;
  WEIR_TRY(const auto keys, current_keys(*d.archive));
  file.seed = keys.seed;
  return file;
}

std::set<cid> finished_file::pieces() const {
  std::set<cid> found;
  for (const auto& at : parts)
    found.insert(at.piece);
  return found;
}

error lost_piece_error() {
  return fail(errc::changed, "A piece with blocks of the file was lost or removed while the file was read.");
}

result<std::vector<placement>> find_usable_parts(const records::reader& state, const piece_shelf& shelf,
                                                 const file_settings& file) {
  std::vector<placement> found;
  const auto add = [&](const content_id& id, bool may_be_shared) -> status {
    WEIR_TRY(auto places, places_of(state, id));
    for (auto& at : places.parts) {
      WEIR_TRY(const auto p, state.get<piece>(at.piece));
      WEIR_TRY(const bool can_hold, stretch_rules::may_use(state, shelf, file, p.value));
      WEIR_TRY(const bool is_own,
               may_be_shared ? stretch_rules::has_one_owner(state, at.piece, file.model.owner) : result<bool>{true});
      if (can_hold && is_own)
        found.push_back(std::move(at));
    }
    return {};
  };
  WEIR_TRY(const auto all, stretches::list(state));
  for (const auto& each : all)
    if (each.record.owner == file.model.owner)
      WEIR_CHECK(add(each.record.id, false));
  WEIR_TRY(const auto previous, stretch_rules::newest_version(state, file));
  if (!previous.value.empty())
    WEIR_CHECK(add(previous, true));
  return found;
}

result<std::optional<placement>> find_other_part(const records::reader& state, const piece_shelf& shelf,
                                                 const file_settings& file, const std::vector<cid>& pieces) {
  std::optional<placement> found;
  unix_ms newest;
  for (const auto& id : pieces) {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (!p || (found && p->value.created <= newest))
      continue;
    WEIR_TRY(const bool may_use, stretch_rules::may_use(state, shelf, file, p->value));
    WEIR_TRY(const auto at,
             may_use ? stretch_rules::find_own_placement(state, id, file.model.owner) : std::optional<placement>{});
    if (at)
      std::tie(found, newest) = std::pair{at, p->value.created};
  }
  return found;
}

result<transaction_builder> record_stretch(const domain& d, const records::reader& state, const job_key& job,
                                           const file_settings& file, content made, const bucket_id& id) {
  using records::fact;
  const auto now = made.created_at;
  auto b = new_bucket({made.owner, std::string{node_bucket_prefix} + "stretch", 0, 1}, {}, id, now, made.created);
  b.encryption = encryption_choice::on;
  b.providers.storage = storage_choice::warm;
  fill(b, made, {}, now);
  make_ready(b, bucket_ready::closed, now);
  made.bucket = id;
  reach(made, content_state::in_bucket, now, made.created);
  WEIR_TRY(const auto into, collections::get_collection(state, file.into.id));
  WEIR_TRY(auto t, create(state, d.records(), made));
  if (t.empty()) // a try with an unknown outcome has committed it
    return t;
  WEIR_TRY(const auto running, state.get<queue_job>(job));
  t.update(running, running.value); // a removal of the job that has not seen this stretch is then built again
  t.create(b);
  t.say(event_kind::bucket_created, id.value, b.owner, {fact("name", b.name), fact("threshold", b.threshold)});
  t.say(event_kind::content_assigned, made.id.value, made.owner, {fact("bucket", id)});
  t.say(event_kind::bucket_ready, id.value, b.owner,
        {fact("why", std::string{to_string(b.ready)}), fact("size", b.size), fact("count", b.count)});
  t.say(event_kind::collection_changed, file.into.id.value, made.owner,
        {fact("name", into.value.name), fact("cid", into.value.cid), fact("path", file.path),
         fact("change", std::string{"stretch"})});
  return t;
}

result<transaction_builder> record_file(const domain& d, const records::reader& state, const file_settings& file,
                                        const finished_file& finished) {
  WEIR_TRY(const auto known, state.find<content>(finished.made.id));
  if (known) // a try with an unknown outcome has committed it
    return transaction_builder{};
  collections::change_time when{d};
  auto entry = finished.entry;
  entry.content = finished.made.id;
  entry.modified = when.time = finished.made.created;
  entry.owns_content = true;
  WEIR_TRY(const auto replaced, stretch_rules::find_replaced(state, file, finished.pieces()));
  records::transaction_batch batch{state};
  WEIR_CHECK(batch.add(stretch_rules::place_file(state, file, finished)));
  WEIR_CHECK(batch.add(collections::put_entry(batch, entry, {}, when)));
  WEIR_CHECK(batch.add(stretches::remove_all(batch, replaced, when)));
  auto t = std::move(batch).take();
  WEIR_CHECK(accounts::charge(state, d.records(), t));
  return t;
}

} // namespace weir::queue
