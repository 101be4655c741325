#include "actors/accounts/usage.hpp"

#include "actors/content/pins.hpp"
#include "messages/types/accounts.hpp"
#include "storage/records/content_order.hpp"

#include <algorithm>
#include <limits>
#include <map>

namespace weir::accounts {

namespace {

constexpr std::uint32_t share_count = 16;

using order = records::content_order;

status each_key_of(const records::reader& state, const owner_id& owner,
                   const std::function<bool(order::key_type&)>& visit) {
  return state.scan_raw(order::id, {records::encode_prefix(order::of_owner(owner)), {}},
                        [&](std::string_view key, std::string_view, revision) {
                          auto parts = records::decode_key<order::key_type>(key);
                          return !parts || visit(*parts);
                        });
}

/// `added` counts as one more pin. The index has equal CIDs together, so only the pins are kept in memory.
result<usage> count_usage(const records::reader& state, const records::record_store& local, const owner_id& owner,
                          const cid& added, std::uint64_t added_size) {
  constexpr std::size_t size_bytes = 8;
  usage total;
  std::map<std::string, std::uint64_t, std::less<>> pinned{{std::string{as_text(added.data())}, added_size}};
  WEIR_TRY(const auto pins, pins_in(local, {owner, {}, {}, std::numeric_limits<std::uint32_t>::max()}));
  total.pins = pins.size();
  for (const auto& p : pins) {
    auto& size = pinned[std::string{as_text(p.cid.data())}];
    size = std::max(size, p.bytes);
  }
  for (const auto& [root, size] : pinned)
    total.bytes += size;
  std::string last_root;
  std::uint64_t counted = 0; // of that root
  WEIR_CHECK(each_key_of(state, owner, [&](const order::key_type& key) {
    const std::string_view place = std::get<1>(key);
    if (place.size() < size_bytes)
      return true;
    const auto root = place.substr(0, place.size() - size_bytes);
    const auto size = records::decode_key<std::uint64_t>(place.substr(root.size())).value_or(0);
    if (total.contents++ == 0 || root != last_root) {
      last_root = root;
      const auto pin = pinned.find(root);
      counted = pin == pinned.end() ? 0 : pin->second;
    }
    total.bytes += size - std::min(size, counted);
    counted = std::max(size, counted);
    return true;
  }));
  return total;
}

status divide_quota(const records::reader& state, const owner_id& owner, std::uint64_t free, transaction_builder& t) {
  for (std::uint32_t number = 0; number < share_count; ++number) {
    WEIR_TRY(const auto before, state.find<quota_share>({owner, number}));
    const quota_share share{owner, number, free / share_count};
    before ? t.update(*before, share) : t.create(share);
  }
  return {};
}

} // namespace

result<std::optional<std::vector<content_id>>> content_ids_of(const records::reader& state, const owner_id& owner,
                                                              std::size_t limit) {
  std::vector<content_id> ids;
  WEIR_CHECK(each_key_of(state, owner, [&](order::key_type& key) {
    ids.push_back(std::move(std::get<3>(key)));
    return ids.size() < limit;
  }));
  std::ranges::sort(ids);
  return ids.size() < limit ? std::optional{std::move(ids)} : std::nullopt;
}

status each_content_of(const records::reader& state, const owner_id& owner,
                       const std::function<bool(content&)>& visit) {
  // A few contents are sorted here. Many are found soon enough in the order of all contents.
  constexpr std::size_t max_sorted = 2000;
  WEIR_TRY(const auto few, content_ids_of(state, owner, max_sorted));
  if (few) {
    std::vector<content> contents;
    for (const auto& id : *few) {
      WEIR_TRY(auto found, state.get<content>(id));
      contents.push_back(std::move(found.value));
    }
    std::ranges::stable_sort(contents, std::greater{}, &content::created);
    for (auto& each : contents)
      if (!visit(each))
        break;
    return {};
  }
  status failed;
  auto visit_key = [&](std::string_view key, std::string_view, revision) {
    const auto entry = records::decode_key<order::key_type>(key);
    if (!entry || std::get<2>(*entry) != owner)
      return true;
    auto found = state.get<content>(std::get<3>(*entry));
    if (!found)
      failed = found.error();
    return found && visit(found->value);
  };
  WEIR_CHECK(state.scan_raw(order::id, {records::encode_prefix(std::string{"created"}), {}}, visit_key));
  return failed;
}

result<usage> usage_of(const records::reader& state, const records::record_store& local, const owner_id& owner) {
  return count_usage(state, local, owner, {}, 0);
}

result<std::optional<std::uint64_t>> bytes_left(const records::reader& state, const records::record_store& local,
                                                const owner_id& owner) {
  WEIR_TRY(const auto account, state.find<user>(owner));
  if (!account || account->value.quota == 0)
    return std::optional<std::uint64_t>{};
  WEIR_TRY(const auto used, usage_of(state, local, owner));
  return std::optional{account->value.quota - std::min(used.bytes, account->value.quota)};
}

status charge(const records::reader& state, const records::record_store& local, const owner_id& owner, const cid& root,
              std::uint64_t size, transaction_builder& t) {
  WEIR_TRY(const auto account, state.find<user>(owner));
  if (!account)
    return {};
  if (account->value.deleting || account->value.deleted)
    return fail(errc::forbidden, "The owner's account was deleted.", owner.value);
  t.must_be_unchanged(*account);
  const auto quota = account->value.quota;
  if (quota == 0)
    return {};
  const std::uint32_t number = root.empty() ? 0 : root.data().back() % share_count;
  WEIR_TRY(const auto share, state.find<quota_share>({owner, number}));
  if (share && share->value.remaining >= size) {
    t.update(*share, quota_share{owner, number, share->value.remaining - size});
    return {};
  }
  WEIR_TRY(const auto with_new, count_usage(state, local, owner, root, size));
  const auto used = with_new.bytes;
  if (used > quota)
    return fail(errc::disk_full, "The user would exceed the storage quota. Remove some data or ask an admin for more.",
                std::to_string(used), std::to_string(quota));
  return divide_quota(state, owner, quota - used, t);
}

} // namespace weir::accounts
