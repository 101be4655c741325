#include "node/operations/dag/block_import.hpp"

#include "actors/content/pin_holders.hpp"
#include "actors/content/pins.hpp"
#include "actors/content/unpinned.hpp"
#include "actors/content/unpinned_usage.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "storage/hash/cid_names.hpp"

#include <caf/send.hpp>

namespace weir::api {

class block_import::target : public block_sink {
public:
  std::unique_ptr<unpinned_sink> sink; ///< opened by the first step
  import_mode mode = import_mode::private_blocks;

private:
  status write(const cid& id, bytes_view block) override {
    return mode == import_mode::hash_only ? status{} : sink->put(id, block);
  }
};

block_import::block_import(const context& c, import_mode mode)
    : context_{c.who, c.node, c.self}, importer_{c.node->actors.block_importer}, target_{std::make_shared<target>()} {
  target_->mode = mode;
}

block_import::~block_import() {
  auto close = [to = target_](const std::shared_ptr<block_ledger>&) {
    to->sink.reset(); // closes files, which may block
    return status{};
  };
  if (importer_)
    caf::anon_send(importer_, run_write_step{std::move(close)});
}

block_sink& block_import::sink() const {
  return *target_;
}

void block_import::run(const std::function<status()>& step, bool last,
                       const std::function<void(const status&)>& done) const {
  const auto& who = context_.who;
  if (!who.instance.value.empty())
    return done(fail(errc::forbidden, "An FFS instance cannot import unpinned blocks, because its quota would not "
                                      "count them. Upload the data instead."));
  auto write = [to = target_, store = context_.node->commits.records, ipfs = context_.node->ipfs, step, last,
                who](const std::shared_ptr<block_ledger>& ledger) -> status {
    if (!to->sink) {
      const auto limit = who.admin ? UINT64_MAX : max_unpinned_bytes;
      const auto holder = unpinned_holder(who.owner, to->mode == import_mode::public_blocks);
      WEIR_TRY(to->sink, unpinned_sink::open(ledger, store, holder, limit));
    }
    auto outcome = step();
    if (!outcome || !last)
      return outcome;
    WEIR_CHECK(to->sink->commit());
    if (to->mode == import_mode::public_blocks)
      ipfs->fetcher->offer_new_blocks();
    return {};
  };
  const reply<nothing> finished{
      [done](const error* failure, const void*) { done(failure != nullptr ? status{*failure} : status{}); }};
  if (const auto sent = context_.ask(finished, slow_ask_time, importer_, run_write_step{std::move(write)}); !sent)
    done(sent);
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

status delete_unpinned(const context& c, const std::vector<cid>& only, const reply<std::vector<cid>>& done) {
  std::set<cid> selected;
  for (const auto& id : only)
    selected.insert(cid::v1(codec::raw, id.multihash()));
  auto deleted = std::make_shared<std::vector<cid>>();
  auto release = [deleted, selected, owner = c.who.owner,
                  store = c.node->commits.records](const std::shared_ptr<block_ledger>& ledger) -> status {
    std::set<cid> listed;
    for (const auto& holder : {unpinned_holder(owner, true), unpinned_holder(owner, false)}) {
      auto stays = [&](const cid& id) {
        if (selected.empty() ? import_in_progress(holder) : !selected.contains(id))
          return true;
        if (listed.size() < max_listed_blocks)
          if (const auto pinned = pin_containing(*store, owner, id); pinned && !*pinned)
            listed.insert(id);
        return false;
      };
      WEIR_CHECK(ledger->release(holder, stays));
    }
    deleted->assign(listed.begin(), listed.end());
    return forget_released(*store, owner, {selected.begin(), selected.end()});
  };
  return c.ask(done.from<nothing>([deleted](nothing) { return std::move(*deleted); }), slow_ask_time,
               c.node->actors.block_importer, run_write_step{std::move(release)});
}

} // namespace weir::api
