#include "actors/recovery/catalog/catalog_marker.hpp"

#include "actors/model/buckets/rules.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/catalog/described_data.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/content/upload.hpp"
#include "storage/unixfs/file_importer.hpp"

namespace weir::recovery {

namespace {

constexpr const char* marker_name = "weir-catalog";

} // namespace

result<content> store_marker_block(block_ledger& ledger, const content_id& id, std::uint32_t copies, epoch now,
                                   unix_ms time) {
  // The id makes the bytes unique, so that the marker never shares an earlier piece.
  const auto text = "This file marks a part of a Weir catalog: " + id.value + "\n";
  WEIR_CHECK(ledger.start_upload(id));
  held_sink sink{ledger, id};
  unixfs::file_importer importer{sink};
  WEIR_CHECK(importer.write(as_bytes(text)));
  WEIR_TRY(const auto file, importer.finish());
  WEIR_CHECK(sink.commit());
  open_upload settings{catalog_owner, marker_name, marker_name, copies};
  settings.encryption = encryption_choice::on;
  return make_content(id, settings, {file.id, text.size(), sink.size(), sink.blocks(), 1}, now, time);
}

result<transaction_builder> record_marker(const domain& d, const records::reader& state, content marker,
                                          const bucket_id& id, bool has_bucket_data) {
  using records::fact;
  const auto now = marker.created_at;
  auto b = new_bucket({catalog_owner, marker.bucket_name, 0, 1}, {}, id, now, marker.created);
  b.encryption = encryption_choice::on;
  WEIR_TRY(const auto settings, effective_archive_settings(state, d.archive.get()));
  WEIR_TRY(const bool is_warm_node, warm::resolves_to_warm(state, d.archive.get(), storage_choice::inherit));
  WEIR_TRY(const auto terms,
           terms_of_marker(state, settings.catalog_storage, is_warm_node, has_bucket_data, marker.copies, now));
  b.providers.only = marker.providers.only = terms.providers;
  b.allow_padding = marker.allow_padding = terms.allows_padding;
  if (terms.is_warm) {
    b.providers.storage = marker.providers.storage = storage_choice::warm;
    marker.copies = std::min(marker.copies, default_warm_copies);
  }
  fill(b, marker, {}, now);
  make_ready(b, bucket_ready::closed, now);
  marker.bucket = id;
  reach(marker, content_state::in_bucket, now, marker.created);
  WEIR_TRY(auto t, create_uncharged(state, marker));
  if (t.empty())
    return t;
  WEIR_CHECK(cluster::replicate_content(d, state, marker, t));
  t.create(b);
  t.say(event_kind::bucket_created, id.value, b.owner, {fact("name", b.name), fact("threshold", b.threshold)});
  t.say(event_kind::content_assigned, marker.id.value, marker.owner, {fact("bucket", id)});
  t.say(event_kind::bucket_ready, id.value, b.owner,
        {fact("why", std::string{to_string(b.ready)}), fact("size", b.size), fact("count", b.count)});
  return t;
}

result<transaction_builder> remove_marker(const release_permit& /* permit */, const records::reader& state,
                                          const content_id& id, epoch now, unix_ms time) {
  content removed;
  return weir::remove(state, {catalog_owner, id, true}, now, time, removed);
}

} // namespace weir::recovery
