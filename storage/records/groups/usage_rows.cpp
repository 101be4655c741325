// The keys of the accounts, and the functions of usage.hpp that read them.
#include "storage/records/groups/usage_rows.hpp"

#include "storage/hash/digest.hpp"
#include "storage/records/groups/count_rows.hpp"

namespace weir::records {

namespace usage_rows {

std::string hashed(char kind, const owner_id& owner, std::string_view name) {
  constexpr std::size_t key_bytes = 20;
  const auto digest = sha2_256(as_bytes(encode_prefix(owner).append(name)));
  return kind + std::string{as_text(bytes_view{digest}.first(key_bytes))};
}

std::string account_key(const owner_id& owner) {
  return hashed('a', owner);
}

std::string root_key(const owner_id& owner, const cid& root) {
  return hashed('r', owner, root.empty() ? "" : encode_key(root.codec()).append(as_text(root.multihash())));
}

} // namespace usage_rows

std::uint64_t owner_usage::max_cid_size() const {
  return size_classes.size() < 2 ? 0 : UINT64_MAX >> (65 - std::min<std::size_t>(size_classes.size(), 65));
}

bool counts_for_usage(table_id table) {
  using enum table_id;
  return table == contents || table == ffs_cids || table == replicated_objects || table == pin_claims
         || table == buckets || table == collections || table == collection_entries || table == fetches
         || table == entry_versions || table == collection_policies || table == collection_documents
         || table == service_pins || table == sync_runs;
}

result<owner_usage> read_usage(const reader& state, const owner_id& owner) {
  return count_rows::read_row<owner_usage>(state, usage_rows::account_key(owner));
}

result<std::uint64_t> stored_size(const reader& state, const owner_id& owner, const cid& root) {
  WEIR_TRY(const auto row, count_rows::read_row<usage_rows::root_row>(state, usage_rows::root_key(owner, root)));
  return row.size();
}

owner_id account_of_pin(const owner_id& pin_owner) {
  constexpr std::string_view tenant = "tenant/"; // see `pins_as`
  if (pin_owner.value.starts_with(tenant))
    return ffs::owner_of(instance_id{pin_owner.value.substr(tenant.size())});
  return ffs::instance_of(pin_owner).value.empty() ? pin_owner : owner_id{};
}

pin_claim pin_claim::of(const owner_id& owner, const cid& root, std::uint64_t bytes) {
  return {usage_rows::hashed('p', owner, as_text(root.data())), usage_rows::account_key(owner),
          usage_rows::root_key(owner, root), bytes};
}

} // namespace weir::records
