#pragma once
// What other features have to know of the catalog.
#include "actors/model/catalog/catalog_state.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::recovery {

/// Owns the markers and their buckets. A marker is a small content whose only purpose is to get a part of the catalog
/// its own piece. No user can have this name, so no user can make a marker.
inline const owner_id catalog_owner{"weir/catalog"};

/// Makes the next part a base, and ends the renewal of all earlier parts once that base is retrievable. Erasing an
/// owner needs this, because the earlier parts hold the owner's records.
inline status require_new_base(const records::reader& state, records::transaction_builder& t) {
  WEIR_TRY(const auto found, state.find<catalog_state>(catalog_state::key));
  if (found)
    t.update(*found, found->value); // only parts that include this revision are extended
  return {};
}

inline constexpr const char* catalog_local_table = "catalog";
inline constexpr const char* catalog_restored_key = "restored";

/// A store that was restored from a backup uses revisions again that stored parts already cover. While it has this
/// mark it writes no part, and the catalog's service starts a new generation.
inline status set_restored_mark(records::record_store& store, bool is_set) {
  const records::local_mutation row{catalog_local_table, catalog_restored_key,
                                    is_set ? std::optional<std::string>{"1"} : std::nullopt};
  return store.local_write({&row, 1}, records::durability::synced);
}

inline result<bool> has_restored_mark(const records::record_store& store) {
  WEIR_TRY(const auto row, store.local_find(catalog_local_table, catalog_restored_key));
  return row.has_value();
}

} // namespace weir::recovery
