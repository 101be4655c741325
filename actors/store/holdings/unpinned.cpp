#include "actors/store/holdings/unpinned.hpp"

#include "actors/model/accounts/limits.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/unpinned_usage.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

constexpr std::string_view unpinned_prefix = "unpinned:"; // then '+' if public or '-' if private, then the owner

struct import_registry {
  std::mutex mutex;
  std::multiset<content_id> holders;
};

import_registry& open_imports() {
  static import_registry registry;
  return registry;
}

result<bool> any_unpinned_holder(const records::record_store& records, const cid& block,
                                 const std::function<bool(const content_id&)>& matches) {
  constexpr std::size_t page_size = 64;
  for (content_id after{std::string{unpinned_prefix}};;) {
    WEIR_TRY(const auto holders, holders_of_block(records, block, after, page_size));
    if (std::ranges::any_of(holders, matches))
      return true;
    if (holders.size() < page_size)
      return false;
    after = holders.back();
  }
}

} // namespace

content_id unpinned_holder(const owner_id& owner, bool is_public) {
  return content_id{std::string{unpinned_prefix} + (is_public ? '+' : '-') + owner.value};
}

owner_id owner_of_unpinned(const content_id& holder) {
  return holder.value.starts_with(unpinned_prefix) ? owner_id{holder.value.substr(unpinned_prefix.size() + 1)}
                                                   : owner_id{};
}

result<bool> has_unpinned(const records::record_store& records, const owner_id& owner, const cid& block) {
  return any_unpinned_holder(records, block, [&owner](const content_id& holder) {
    return holder == unpinned_holder(owner, true) || holder == unpinned_holder(owner, false);
  });
}

result<bool> is_public_unpinned(const records::record_store& records, const cid& block, const owner_id& owner) {
  const auto wanted = unpinned_holder(owner, true);
  return any_unpinned_holder(records, block, [&wanted, any = owner.value.empty()](const content_id& holder) {
    return any ? holder.value.starts_with(wanted.value) : holder == wanted;
  });
}

bool import_in_progress(const content_id& holder) {
  const std::lock_guard lock{open_imports().mutex};
  return open_imports().holders.contains(holder);
}

result<std::unique_ptr<unpinned_sink>> unpinned_sink::open(const std::shared_ptr<block_ledger>& ledger,
                                                           const std::shared_ptr<records::record_store>& records,
                                                           const content_id& holder, std::uint64_t max_bytes) {
  constexpr accounts::place_limits places{.shared = 128, .per_owner = 64};
  const auto owner = owner_of_unpinned(holder);
  if (!ledger->holds_anything(holder))
    WEIR_CHECK(forget_released(*records, owner));
  auto& imports = open_imports();
  const std::lock_guard lock{imports.mutex};
  const auto own =
      imports.holders.count(unpinned_holder(owner, true)) + imports.holders.count(unpinned_holder(owner, false));
  WEIR_CHECK(
      accounts::check_place(owner, own, imports.holders.size(), places, "Too many imports are running. Retry later."));
  std::unique_ptr<unpinned_sink> sink{new unpinned_sink{ledger, holder}};
  imports.holders.insert(holder);
  sink->records_ = records;
  sink->max_bytes_ = max_bytes;
  return sink;
}

unpinned_sink::~unpinned_sink() {
  auto& imports = open_imports();
  const std::lock_guard lock{imports.mutex};
  imports.holders.erase(imports.holders.find(holder_));
}

status unpinned_sink::write(const cid& id, bytes_view block) {
  WEIR_CHECK(ledger_->disk().admit(disk_use::import, block.size()));
  WEIR_CHECK(admit_unpinned(*records_, holder_, id, block.size(), max_bytes_));
  return sink_.put(id, block);
}

} // namespace weir
