#include "actors/store/holdings/usage.hpp"

#include "actors/store/holdings/reservation.hpp"
#include "actors/store/holdings/shared_pin_set.hpp"
#include "actors/store/holdings/unpinned_usage.hpp"
#include "messages/types/accounts.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>
#include <limits>

namespace weir::accounts {

namespace {

constexpr std::uint32_t share_count = 16;

/// The owner's bytes on this node that are in no record.
result<std::uint64_t> unrecorded_bytes(const records::reader& state, const records::record_store& local,
                                       const owner_id& owner, std::span<const mutation> committing = {}) {
  WEIR_TRY(const auto unpinned, unpinned_bytes(local, owner));
  return unpinned + reserved_bytes(state, local, owner, committing);
}

status check_with_credit(const records::reader& state, const records::record_store& local, const owner_id& owner,
                         std::uint64_t size, bool may_replace) {
  WEIR_TRY(const auto quota, quota_of(state, owner));
  if (quota == 0 || size == 0)
    return {};
  WEIR_TRY(const auto account, records::read_usage(state, owner));
  WEIR_TRY(const auto unrecorded, unrecorded_bytes(state, local, owner));
  const auto used = account.bytes + unrecorded;
  const auto credit = may_replace ? std::min(account.max_cid_size(), account.bytes) : 0;
  if (size - std::min(size, credit) > quota - std::min(quota, used))
    return over_quota(owner, used + std::min(size, UINT64_MAX - used), quota, unrecorded > 0);
  return {};
}

status divide_quota(const records::reader& state, const owner_id& owner, std::uint64_t free, transaction_builder& t) {
  for (std::uint32_t number = 0; number < share_count; ++number) {
    WEIR_TRY(const auto before, state.find<quota_share>({owner, number}));
    const quota_share share{owner, number, free / share_count};
    before ? t.update(*before, share) : t.create(share);
  }
  return {};
}

/// Makes `t`, which adds `added` bytes and leaves `free`, conflict with any other that would not fit beside it.
status order_against_others(const records::reader& state, const owner_id& owner, std::uint64_t added,
                            std::uint64_t free, std::size_t spread, transaction_builder& t) {
  if (const auto id = ffs::instance_of(owner); !id.value.empty()) {
    WEIR_TRY(const auto instance, state.get<ffs::instance>(id));
    t.update(instance, instance.value);
    return {};
  }
  const auto number = static_cast<std::uint32_t>(spread % share_count);
  WEIR_TRY(const auto share, state.find<quota_share>({owner, number}));
  if (!share || share->value.remaining < added)
    return divide_quota(state, owner, free, t);
  t.update(*share, quota_share{owner, number, share->value.remaining - added});
  return {};
}

/// `credit` bytes of the account are about to be removed.
status charge_change(const records::reader& state, const records::record_store& local,
                     const records::usage_change& change, std::size_t spread, transaction_builder& t,
                     std::uint64_t credit = 0) {
  const auto& [owner, before, after] = change;
  WEIR_TRY(const auto quota, quota_of(state, owner));
  WEIR_TRY(const auto account, state.find<user>(owner));
  if (account)
    t.must_be_unchanged(*account);
  if (after.entries > before.entries)
    WEIR_CHECK(check_count(owner, after.entries, max_entries, "entries in collections"));
  if (quota != 0 && after.repeated > std::max(quota, before.repeated))
    return fail(errc::disk_full,
                "The data is already in another of your buckets, and such further copies would exceed the storage "
                "quota. Remove some of them first.",
                std::to_string(after.repeated), std::to_string(quota));
  if (quota == 0 || after.bytes <= before.bytes)
    return {};
  WEIR_TRY(const auto unrecorded, unrecorded_bytes(state, local, owner, t.look().mutations));
  const auto used = after.bytes - std::min(after.bytes, credit) + unrecorded;
  if (used > quota)
    return over_quota(owner, used, quota, unrecorded > 0);
  return order_against_others(state, owner, after.bytes - before.bytes, quota - std::min(quota, after.bytes), spread,
                              t);
}

/// Whether the entry is an old version that becomes current again, because the transaction removes a newer one.
result<bool> is_restored_entry(const records::reader& state, std::span<const mutation> mutations, const mutation& put) {
  WEIR_TRY(const auto entry, records::decode<collection_entry>(*put.value));
  const auto prefix = records::encode_prefix(entry.collection, entry.path);
  for (const auto& m : mutations) {
    if (m.table != table_id::entry_versions || m.value || !m.key.starts_with(prefix))
      continue;
    WEIR_TRY(const auto row, state.find_raw(m.table, m.key));
    WEIR_TRY(const auto old, row ? records::decode<entry_version>(row->value) : entry_version{});
    if (old.entry.content == entry.content && old.entry.modified == entry.modified)
      return true;
  }
  return false;
}

enum class change_kind : std::uint8_t { addition, deletion, settings };

/// A deletion can add bytes too: a delete marker, and what the pin of a commit then holds alone.
result<change_kind> kind_of_change(const records::reader& state, std::span<const mutation> mutations) {
  if (std::ranges::any_of(mutations, [](const mutation& m) { return m.fresh && records::counts_for_usage(m.table); }))
    return change_kind::addition;
  bool removes = false, writes = false;
  for (const auto& m : mutations) {
    if (m.table != table_id::collection_entries && m.table != table_id::entry_versions)
      continue;
    (m.value ? writes : removes) = true;
    if (m.value && m.table == table_id::collection_entries) {
      WEIR_TRY(const bool is_restored, is_restored_entry(state, mutations, m));
      if (!is_restored)
        return change_kind::addition;
    }
  }
  return removes ? change_kind::deletion : writes ? change_kind::addition : change_kind::settings;
}

} // namespace

result<std::optional<std::vector<content_id>>> content_ids_of(const records::reader& state, const owner_id& owner,
                                                              std::size_t limit) {
  std::vector<content_id> ids;
  WEIR_CHECK(records::each_set_of_owner(state, owner, [&](const records::content_set& set) -> result<bool> {
    WEIR_TRY(auto members, records::member_ids(state, set));
    std::ranges::move(members, std::back_inserter(ids));
    return ids.size() < limit;
  }));
  std::ranges::sort(ids);
  return ids.size() < limit ? std::optional{std::move(ids)} : std::nullopt;
}

result<usage> usage_of(const records::reader& state, const records::record_store& local, const owner_id& owner) {
  WEIR_TRY(const auto account, records::read_usage(state, owner));
  WEIR_TRY(const auto unrecorded, unrecorded_bytes(state, local, owner));
  usage total{account.bytes + unrecorded, account.contents, account.pins};
  if (!is_operator(owner) || account.pins != 0)
    return total;
  // Outside a cluster the operator's pins are not in the account, because no quota needs them.
  WEIR_TRY(const auto pins, local_pins_in(local, {owner, {}, {}, std::numeric_limits<std::uint32_t>::max()}));
  total.pins = pins.size();
  for (const auto& p : pins) {
    WEIR_TRY(const auto counted, records::stored_size(state, owner, p.cid));
    total.bytes += p.bytes - std::min(p.bytes, counted);
  }
  return total;
}

result<std::uint64_t> quota_of(const records::reader& state, const owner_id& owner) {
  if (const auto id = ffs::instance_of(owner); !id.value.empty()) {
    WEIR_TRY(const auto instance, state.find<ffs::instance>(id));
    return instance ? instance->value.limits.bytes : 0;
  }
  WEIR_TRY(const auto account, state.find<user>(owner));
  if (account && (account->value.deleting || account->value.deleted))
    return fail(errc::forbidden, "The owner's account was deleted.", owner.value);
  return account ? account->value.quota : 0;
}

error over_quota(const owner_id& owner, std::uint64_t used, std::uint64_t quota, bool unfinished) {
  std::string message = ffs::instance_of(owner).value.empty()
                            ? "The user would exceed the storage quota. Remove some data or ask an admin for more. Old "
                              "versions count too: `weir user show me` has their size."
                            : "The instance would exceed its storage quota. Remove some data first.";
  if (unfinished)
    message += " Unfinished uploads count until they are aborted, and unpinned blocks until `ipfs repo gc`.";
  return fail(errc::disk_full, std::move(message), std::to_string(used), std::to_string(quota));
}

result<std::optional<std::uint64_t>> bytes_left(const records::reader& state, const records::record_store& local,
                                                const owner_id& owner) {
  WEIR_TRY(const auto quota, quota_of(state, owner));
  if (quota == 0)
    return std::optional<std::uint64_t>{};
  WEIR_TRY(const auto used, usage_of(state, local, owner));
  return std::optional{quota - std::min(used.bytes, quota)};
}

status check_free(const records::reader& state, const records::record_store& local, const owner_id& owner,
                  std::uint64_t size) {
  return check_with_credit(state, local, owner, size, false);
}

status check_upload_size(const records::reader& state, const records::record_store& local, const owner_id& owner,
                         std::uint64_t size) {
  return check_with_credit(state, local, owner, size, true);
}

status charge(const records::reader& state, const records::record_store& local, transaction_builder& t) {
  WEIR_TRY(const auto kind, kind_of_change(state, t.look().mutations));
  if (kind == change_kind::deletion)
    return {};
  WEIR_TRY(const auto derived, records::derive_usage(state, t.look().mutations));
  for (const auto& change : derived.changes) {
    const auto& [owner, before, after] = change;
    // A commit can make the pin of an earlier commit count for more, and is not refused for that.
    if (kind == change_kind::settings && after.settings <= before.settings)
      continue;
    const bool grows = after.bytes > before.bytes || after.repeated > before.repeated
                       || after.contents > before.contents || after.entries > before.entries
                       || after.collections > before.collections;
    if (grows && !owner.value.empty() && !is_operator(owner))
      WEIR_CHECK(charge_change(state, local, change, std::hash<std::string>{}(t.look().mutations.front().key), t));
  }
  return {};
}

status charge(const records::reader& state, const records::record_store& local, const owner_id& owner, const cid& root,
              std::uint64_t size, transaction_builder& t) {
  WEIR_TRY(const auto before, records::read_usage(state, owner));
  WEIR_TRY(const auto counted, records::stored_size(state, owner, root));
  auto after = before;
  after.bytes += std::min(size - std::min(size, counted), tree_bytes(local, owner, root).value_or(size));
  return charge_change(state, local, {owner, before, after}, std::hash<cid>{}(root), t,
                       successor_credit(local, owner, root));
}

} // namespace weir::accounts
