#include "actors/store/content/unpinned_import.hpp"

#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/store/holdings/unpinned_usage.hpp"
#include "storage/hash/cid_names.hpp"

namespace weir {

status unpinned_import::run(const std::shared_ptr<block_ledger>& ledger,
                            const std::shared_ptr<records::record_store>& store, const std::function<status()>& step,
                            bool last) {
  if (!who_.instance.value.empty())
    return fail(errc::forbidden, "An FFS instance cannot import unpinned blocks, because its quota would not count "
                                 "them. Upload the data instead.");
  if (!sink_) {
    const auto holder = unpinned_holder(who_.owner, mode_ == import_mode::public_blocks);
    WEIR_TRY(sink_, unpinned_sink::open(ledger, store, holder, who_.admin ? UINT64_MAX : max_unpinned_bytes));
  }
  WEIR_CHECK(step());
  return last ? sink_->commit() : status{};
}

status unpinned_import::write(const cid& id, bytes_view block) {
  return mode_ == import_mode::hash_only ? status{} : sink_->put(id, block);
}

result<std::optional<pin>> pin_containing(const records::record_store& records, const owner_id& owner,
                                          const cid& block) {
  constexpr std::size_t page_size = 256;
  const auto pin_owner = pins_as(owner);
  for (const auto& name : names_of(block)) {
    WEIR_TRY(auto own, find_pin(records, pin_owner, name));
    if (own)
      return own;
  }
  for (content_id after;;) {
    WEIR_TRY(const auto holders, holders_of_block(records, block, after, page_size));
    for (const auto& holder : holders) {
      if (!is_pin(holder))
        continue;
      WEIR_TRY(auto found, pin_of_holder(records, holder));
      if (found && found->owner == pin_owner)
        return found;
    }
    if (holders.size() < page_size)
      return std::optional<pin>{};
    after = holders.back();
  }
}

result<std::vector<cid>> release_unpinned_blocks(block_ledger& ledger, records::record_store& store,
                                                 const owner_id& owner, const std::vector<cid>& only) {
  std::set<cid> selected, listed;
  for (const auto& id : only)
    selected.insert(cid::v1(codec::raw, id.multihash()));
  for (const auto& holder : {unpinned_holder(owner, true), unpinned_holder(owner, false)}) {
    auto stays = [&](const cid& id) {
      if (selected.empty() ? import_in_progress(holder) : !selected.contains(id))
        return true;
      if (listed.size() < max_listed_blocks)
        if (const auto pinned = pin_containing(store, owner, id); pinned && !*pinned)
          listed.insert(id);
      return false;
    };
    WEIR_CHECK(ledger.release(holder, stays));
  }
  WEIR_CHECK(forget_released(store, owner, {selected.begin(), selected.end()}));
  return std::vector<cid>{listed.begin(), listed.end()};
}

} // namespace weir
