#include "actors/store/holdings/reservation.hpp"

#include "actors/store/holdings/unpinned_usage.hpp"
#include "actors/store/holdings/usage.hpp"

#include <algorithm>

namespace weir::accounts {

namespace reserving {

using entry = records::usage_reservations::entry;

template <class Visit>
void each_of(const records::record_store& local, const owner_id& owner, const Visit& visit) {
  auto& table = *local.reservations();
  const std::lock_guard lock{table.mutex};
  if (const auto found = table.owners.find(owner); found != table.owners.end())
    std::ranges::for_each(found->second, visit);
}

/// A reservation outlives its commit by a moment, in which its bytes must not count twice.
bool is_open(const records::reader& state, const entry& e) {
  if (e.bytes == 0 || e.becomes.value.empty())
    return e.bytes != 0;
  const auto row = state.find_raw(table_id::contents, e.becomes.value);
  return !row || !*row; // after a failed read they count, so that the quota holds
}

} // namespace reserving

reservation::reservation(std::shared_ptr<records::record_store> store, owner_id owner, content_id becomes,
                         std::function<void()> cancel)
    : store_{std::move(store)}, owner_{std::move(owner)} {
  auto& table = *store_->reservations();
  const std::lock_guard lock{table.mutex};
  auto& entries = table.owners[owner_];
  entry_ = entries.insert(entries.end(), {.becomes = std::move(becomes), .cancel = std::move(cancel)});
}

reservation::~reservation() {
  auto& table = *store_->reservations();
  const std::lock_guard lock{table.mutex};
  const auto entries = table.owners.find(owner_);
  entries->second.erase(entry_);
  if (entries->second.empty())
    table.owners.erase(entries);
}

status reservation::resize(std::uint64_t bytes) {
  return is_operator(owner_) ? status{} : take(bytes, 0, nullptr);
}

status reservation::resize_parts(std::uint64_t bytes, std::uint64_t replaced, reservation& part) {
  return take(bytes, replaced, &part);
}

status reservation::take(std::uint64_t bytes, std::uint64_t replaced, reservation* part) {
  auto& table = *store_->reservations();
  const std::lock_guard lock{table.mutex};
  const auto state = store_->snapshot(); // under the lock, so that it has the contents of reservations that have ended
  WEIR_TRY(const auto quota, quota_of(*state, owner_));
  auto firm = bytes;
  if (quota != 0) {
    WEIR_TRY(const auto account, records::read_usage(*state, owner_));
    WEIR_TRY(auto used, unpinned_bytes(*store_, owner_));
    used += account.bytes;
    std::uint64_t others_excess = 0, parts = 0;
    for (const auto& e : table.owners.at(owner_)) {
      if (&e == &*entry_ || (part != nullptr && &e == &*part->entry_) || !reserving::is_open(*state, e))
        continue;
      used += e.firm;
      others_excess += part == nullptr || e.is_parts ? e.bytes - e.firm : 0;
      parts += e.is_parts ? e.firm : 0;
    }
    firm = std::min(bytes, quota - std::min(quota, used));
    const auto excess = bytes - firm;
    const bool may_replace = part != nullptr ? excess <= replaced && others_excess + excess <= account.bytes
                                             : excess <= std::max(account.max_cid_size(), parts)
                                                   && others_excess + excess <= account.bytes + parts;
    const bool is_small = part == nullptr && excess <= unreserved_upload_bytes;
    if (excess > 0 && bytes > entry_->bytes && !may_replace && !is_small)
      return over_quota(owner_, used + bytes, quota, used > account.bytes);
  }
  entry_->bytes = bytes;
  entry_->firm = firm;
  if (part != nullptr)
    part->entry_->bytes = part->entry_->firm = 0;
  return {};
}

void reservation::restore_parts(std::uint64_t bytes) {
  const std::lock_guard lock{store_->reservations()->mutex};
  entry_->bytes = entry_->firm = bytes;
  entry_->is_parts = true;
}

void reservation::release() {
  const std::lock_guard lock{store_->reservations()->mutex};
  entry_->bytes = entry_->firm = 0;
}

void reservation::set_content(const content_id& becomes) {
  const std::lock_guard lock{store_->reservations()->mutex};
  entry_->becomes = becomes;
}

void reservation::set_tree(const cid& root, std::uint64_t bytes) {
  const std::lock_guard lock{store_->reservations()->mutex};
  entry_->tree = root;
  entry_->bytes = bytes;
}

void reservation::set_successor(const cid& root, std::uint64_t credit) {
  const std::lock_guard lock{store_->reservations()->mutex};
  entry_->successor = root;
  entry_->credit = credit;
}

std::uint64_t reserved_bytes(const records::reader& state, const records::record_store& local, const owner_id& owner,
                             std::span<const mutation> committing) {
  std::uint64_t sum = 0;
  reserving::each_of(local, owner, [&](const reserving::entry& e) {
    auto creates_it = [&e](const mutation& m) { return m.table == table_id::contents && m.key == e.becomes.value; };
    if (reserving::is_open(state, e) && std::ranges::none_of(committing, creates_it))
      sum += e.firm;
  });
  return sum;
}

std::optional<std::uint64_t> tree_bytes(const records::record_store& local, const owner_id& owner, const cid& root) {
  std::optional<std::uint64_t> found;
  reserving::each_of(local, owner, [&](const reserving::entry& e) {
    if (!root.empty() && e.tree == root)
      found = e.bytes;
  });
  return found;
}

std::uint64_t successor_credit(const records::record_store& local, const owner_id& owner, const cid& root) {
  std::uint64_t credit = 0;
  reserving::each_of(local, owner, [&](const reserving::entry& e) {
    if (e.successor == root)
      credit = std::max(credit, e.credit);
  });
  return credit;
}

std::size_t count_multipart_uploads(const records::record_store& local, const owner_id& owner) {
  std::size_t count = 0;
  reserving::each_of(local, owner, [&count](const reserving::entry& e) { count += e.is_parts ? 1 : 0; });
  return count;
}

void cancel_reservations(const records::record_store& local, const owner_id& owner) {
  std::vector<std::function<void()>> cancels;
  reserving::each_of(local, owner, [&cancels](const reserving::entry& e) {
    if (e.cancel)
      cancels.push_back(e.cancel);
  });
  for (const auto& cancel : cancels)
    cancel();
}

} // namespace weir::accounts
