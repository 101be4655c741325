#include "actors/accounts/usage.hpp"

#include "actors/content/pins.hpp"
#include "messages/types/accounts.hpp"
#include "storage/records/content_order.hpp"

#include <limits>
#include <map>

namespace weir::accounts {

namespace {

constexpr std::uint32_t share_count = 16;

class usage_counter {
public:
  status count(const records::reader& state, const records::record_store& local, const owner_id& owner) {
    WEIR_CHECK(each_content_of(state, owner, [this](const content& c) {
      if (c.state != content_state::removed) {
        ++total_.contents;
        add(c.cid, c.dag_size);
      }
      return true;
    }));
    WEIR_TRY(const auto pins, pins_in(local, {owner, {}, {}, std::numeric_limits<std::uint32_t>::max()}));
    total_.pins = pins.size();
    for (const auto& p : pins)
      add(p.cid, p.bytes);
    return {};
  }

  void add(const cid& root, std::uint64_t size) {
    auto& counted = sizes_[root];
    total_.bytes += size - std::min(size, counted);
    counted = std::max(size, counted);
  }

  const usage& total() const { return total_; }

private:
  std::map<cid, std::uint64_t> sizes_;
  usage total_;
};

status divide_quota(const records::reader& state, const owner_id& owner, std::uint64_t free, transaction_builder& t) {
  for (std::uint32_t number = 0; number < share_count; ++number) {
    WEIR_TRY(const auto before, state.find<quota_share>({owner, number}));
    const quota_share share{owner, number, free / share_count};
    before ? t.update(*before, share) : t.create(share);
  }
  return {};
}

} // namespace

status each_content_of(const records::reader& state, const owner_id& owner,
                       const std::function<bool(content&)>& visit) {
  using order = records::content_order;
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
  usage_counter counter;
  WEIR_CHECK(counter.count(state, local, owner));
  return counter.total();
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
  usage_counter counter;
  WEIR_CHECK(counter.count(state, local, owner));
  counter.add(root, size);
  const auto used = counter.total().bytes;
  if (used > quota)
    return fail(errc::disk_full, "The user would exceed the storage quota. Remove some data or ask an admin for more.",
                std::to_string(used), std::to_string(quota));
  return divide_quota(state, owner, quota - used, t);
}

} // namespace weir::accounts
