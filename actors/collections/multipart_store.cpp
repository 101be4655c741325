#include "actors/collections/multipart_store.hpp"

#include "actors/collections/entries.hpp"
#include "actors/model/accounts/limits.hpp"
#include "actors/model/collections/expiry_rules.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "messages/support/log.hpp"
#include "storage/ipld/links.hpp"
#include "storage/records/codec.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::collections {

namespace {

constexpr const char* multipart_uploads_table = "multipart-uploads"; // (collection, path, id) → multipart_upload
constexpr const char* multipart_parts_table = "multipart-parts";     // (upload id, number) → multipart_part

std::string upload_key(const collection_id& collection, const std::string& path, const std::string& id) {
  return records::encode_key(std::tie(collection, path, id));
}

std::string part_key(const std::string& upload, std::uint32_t number) {
  return records::encode_key(std::tie(upload, number));
}

records::local_mutation upload_row(const multipart_upload& upload, std::optional<std::string> value) {
  return {multipart_uploads_table, upload_key(upload.collection, upload.path, upload.id), std::move(value)};
}

template <class Row, class Visit>
status each_row(const records::record_store& local, const char* table, const records::scan_range& range,
                const Visit& visit) {
  status decoded;
  WEIR_CHECK(local.local_scan(table, range, [&](std::string_view, std::string_view value) {
    auto row = records::decode<Row>(value);
    if (!row)
      decoded = row.error();
    return row.ok() && visit(*std::move(row));
  }));
  return decoded;
}

} // namespace

result<multipart_upload> get_upload(const records::record_store& local, const collection_id& collection,
                                    const std::string& path, const std::string& id) {
  WEIR_TRY(const auto row, local.local_find(multipart_uploads_table, upload_key(collection, path, id)));
  if (!row)
    return fail(errc::not_found, "There is no such multipart upload. It may have been completed or aborted.", id);
  return records::decode<multipart_upload>(*row);
}

status each_upload(const records::record_store& local, const collection_id& collection, const std::string& prefix,
                   const std::string& after_path, const std::string& after_id,
                   const std::function<bool(multipart_upload)>& visit) {
  const auto after =
      after_path < prefix ? std::string{} : upload_key(collection, after_path, after_id.empty() ? "\xff" : after_id);
  return each_row<multipart_upload>(local, multipart_uploads_table,
                                    {records::encode_prefix(collection) + prefix, after}, visit);
}

result<std::vector<multipart_part>> parts_of(const records::record_store& local, const std::string& upload,
                                             std::uint32_t after, std::size_t limit) {
  std::vector<multipart_part> parts;
  WEIR_CHECK(each_row<multipart_part>(local, multipart_parts_table,
                                      {records::encode_prefix(upload), part_key(upload, after)},
                                      [&](multipart_part part) {
                                        parts.push_back(std::move(part));
                                        return parts.size() < limit;
                                      }));
  return parts;
}

unix_ms expiry_of_upload(const records::reader& state, const multipart_upload& upload) {
  const unix_ms idle{upload.touched.value + std::chrono::milliseconds{max_upload_idle}.count()};
  const auto policy = policy_of(state, upload.collection);
  const auto by_rule =
      policy && !is_node_paused(state) ? upload_expiry(*policy, upload.path, upload.created) : std::nullopt;
  return by_rule ? std::min(idle, by_rule->time) : idle;
}

multipart_store::parts_room& multipart_store::disk_room_of(const std::string& upload) {
  auto& found = disk_rooms_[upload];
  if (!found.room)
    found.room = std::make_shared<disk_room>(ledger_->disk(), disk_use::parts);
  return found;
}

/// A part that cannot be read counts as one leaf of its whole size.
multipart_store::leaf_sizes multipart_store::leaves_of(const multipart_part& part) const {
  const auto hash_of = [](const cid& id) { return std::hash<std::string_view>{}(as_text(id.data())); };
  leaf_sizes found;
  const auto walked = walk_dag(part.cid, [&](const cid& id, std::vector<cid>& links) -> status {
    if (id.codec() == codec::raw) {
      WEIR_TRY(found[hash_of(id)], ledger_->blocks().size_of(id));
      return {};
    }
    WEIR_TRY(const auto node, ledger_->blocks().get(id));
    return links_of(id, node, links);
  });
  return walked ? found : leaf_sizes{{hash_of(part.cid), part.size}};
}

/// The leaves of a replaced part keep counting, so the size of the upload is the limit.
status multipart_store::grow_room(const multipart_upload& upload, const leaf_sizes& added) {
  auto& parts = disk_room_of(upload.id);
  auto distinct = parts.distinct;
  for (const auto& [leaf, size] : added)
    distinct += parts.leaves.contains(leaf) ? 0 : size;
  WEIR_CHECK(parts.room->grow_to(std::min(distinct, upload.size)));
  parts.distinct = distinct;
  for (const auto& [leaf, size] : added)
    parts.leaves.insert(leaf);
  return {};
}

void multipart_store::reserve(const multipart_upload& upload, const owner_id& owner) {
  auto& parts = disk_room_of(upload.id);
  const auto stored_parts = parts_of(*records_, upload.id);
  for (const auto& part : stored_parts.value_or({}))
    for (const auto& [leaf, size] : leaves_of(part))
      parts.distinct += parts.leaves.insert(leaf).second ? size : 0;
  parts.room->restore(stored_parts ? std::min(parts.distinct, upload.size) : upload.size);
  reservations_.try_emplace(upload.id, records_, owner, content_id{}).first->second.restore_parts(upload.size);
}

std::shared_ptr<multipart_store> multipart_store::open(const std::shared_ptr<records::record_store>& records,
                                                       const std::shared_ptr<block_ledger>& ledger) {
  auto store = std::make_shared<multipart_store>(records, ledger);
  auto restore = [&store, state = records->snapshot()](const multipart_upload& upload) {
    if (const auto parent = get_collection(*state, upload.collection))
      store->reserve(upload, parent->value.owner);
    return true;
  };
  if (const auto restored = each_row<multipart_upload>(*records, multipart_uploads_table, {}, restore); !restored)
    spdlog::error("cannot count the parts of multipart uploads: {}", to_string(restored.error()));
  return store;
}

status multipart_store::begin(const multipart_upload& upload) {
  WEIR_TRY(const auto parent, get_collection(*records_->snapshot(), upload.collection));
  const auto& owner = parent.value.owner;
  const std::lock_guard one_at_a_time{begin_mutex_};
  WEIR_CHECK(accounts::check_count(owner, accounts::count_multipart_uploads(*records_, owner) + 1,
                                   accounts::max_multipart_uploads, "unfinished multipart uploads"));
  const auto row = upload_row(upload, records::encode(upload));
  WEIR_CHECK(records_->local_write({&row, 1}, records::durability::synced));
  const std::lock_guard guard{mutex_};
  reserve(upload, owner);
  return {};
}

result<multipart_upload> multipart_store::get_unlocked(const multipart_upload& upload) const {
  if (locked_.contains(upload.id))
    return fail(errc::conflict, "The multipart upload is being completed or aborted.", upload.id);
  return get_upload(*records_, upload.collection, upload.path, upload.id);
}

status multipart_store::release(const content_id& holder) {
  WEIR_CHECK(ledger_->release(holder));
  return ledger_->finish_upload(holder);
}

// A holder that the ledger lists as an unfinished upload is released at the next start. A part is on that list before
// its row is written and again before its row is deleted, so that no crash leaves blocks without an owner.
status multipart_store::add_part(const multipart_upload& upload, const multipart_part& part,
                                 accounts::reservation& room) {
  content_id replaced;
  const auto state = records_->snapshot();
  WEIR_TRY(const auto overwritten, state->find<collection_entry>({upload.collection, upload.path}));
  WEIR_TRY(const auto policy, policy_of(*state, upload.collection));
  const auto freed = overwritten && policy.versioning != versioning_state::on ? overwritten->value.size : 0;
  const auto leaves = leaves_of(part);
  {
    const std::lock_guard guard{mutex_};
    WEIR_TRY(auto current, get_unlocked(upload));
    WEIR_TRY(const auto old, parts_of(*records_, upload.id, part.number - 1, 1));
    if (!old.empty() && old[0].number == part.number) {
      replaced = old[0].holder;
      current.size -= old[0].size;
    }
    current.size += part.size;
    auto& reserved = reservations_.try_emplace(upload.id, records_, room.owner(), content_id{}).first->second;
    WEIR_CHECK(grow_room(current, leaves));
    WEIR_CHECK(reserved.resize_parts(current.size, freed, room));
    if (!replaced.value.empty())
      WEIR_CHECK(ledger_->start_upload(replaced));
    current.touched = part.modified;
    const std::array rows{
        upload_row(current, records::encode(current)),
        records::local_mutation{multipart_parts_table, part_key(upload.id, part.number), records::encode(part)}};
    WEIR_CHECK(records_->local_write(rows, records::durability::lazy));
    WEIR_CHECK(ledger_->finish_upload(part.holder));
  }
  WEIR_CHECK(ledger_->sync());
  crash_point("multipart.part_added");
  return replaced.value.empty() ? status{} : release(replaced);
}

status multipart_store::lock(const multipart_upload& upload, const content_id& becomes) {
  const std::lock_guard guard{mutex_};
  WEIR_CHECK(get_unlocked(upload));
  locked_.insert(upload.id);
  if (const auto reserved = reservations_.find(upload.id); reserved != reservations_.end())
    reserved->second.set_content(becomes);
  return {};
}

void multipart_store::unlock(const multipart_upload& upload) {
  const std::lock_guard guard{mutex_};
  locked_.erase(upload.id);
}

status multipart_store::discard(const multipart_upload& upload) {
  const auto parts = parts_of(*records_, upload.id);
  auto delete_rows = [&]() -> status {
    if (!parts)
      return parts.error();
    std::vector rows{upload_row(upload, std::nullopt)};
    for (const auto& part : *parts) {
      WEIR_CHECK(ledger_->start_upload(part.holder));
      rows.push_back({multipart_parts_table, part_key(upload.id, part.number), std::nullopt});
    }
    return records_->local_write(rows, records::durability::synced);
  };
  const auto deleted = delete_rows();
  unlock(upload);
  if (!deleted)
    return deleted.error();
  {
    const std::lock_guard guard{mutex_};
    reservations_.erase(upload.id);
    disk_rooms_.erase(upload.id);
  }
  crash_point("multipart.rows_deleted");
  for (const auto& part : *parts)
    WEIR_CHECK(release(part.holder));
  return {};
}

bool multipart_store::is_orphaned(const multipart_upload& upload) const {
  const auto parent = records_->snapshot()->find<collection>(upload.collection);
  return parent && !*parent;
}

status multipart_store::discard_orphans(const collection_id& collection) {
  status discarded;
  auto visit = [&](const multipart_upload& upload) {
    if (is_orphaned(upload) && lock(upload)) {
      crash_point("multipart.orphaned");
      discarded = discard(upload);
    }
    return discarded.ok();
  };
  const auto prefix = collection.value.empty() ? std::string{} : records::encode_prefix(collection);
  WEIR_CHECK(each_row<multipart_upload>(*records_, multipart_uploads_table, {prefix, {}}, visit));
  return discarded;
}

result<std::optional<unix_ms>> multipart_store::expire(unix_ms now) {
  constexpr std::size_t max_expired = 1000; // in one call
  std::vector<multipart_upload> expired;
  std::optional<unix_ms> next;
  const auto state = records_->snapshot();
  WEIR_CHECK(each_row<multipart_upload>(*records_, multipart_uploads_table, {}, [&](multipart_upload upload) {
    const auto due = expiry_of_upload(*state, upload);
    if (due <= now && expired.size() < max_expired)
      expired.push_back(std::move(upload));
    else
      next = std::min(due, next.value_or(due));
    return true;
  }));
  for (const auto& upload : expired) {
    if (lock(upload))
      WEIR_CHECK(discard(upload));
    else
      next = now; // it is being completed, which may fail
  }
  return next;
}

} // namespace weir::collections
