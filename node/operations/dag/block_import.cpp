#include "node/operations/dag/block_import.hpp"

#include "node/operations/ipfs/ipfs_services.hpp"

#include <caf/send.hpp>

namespace weir::api {

block_import::block_import(const context& c, import_mode mode)
    : context_{c.who, c.node, c.self}, importer_{c.node->actors.block_importer}, blocks_{
                                                                                     std::make_shared<unpinned_import>(
                                                                                         c.who, mode)} {}

block_import::~block_import() {
  auto close = [blocks = blocks_](const std::shared_ptr<block_ledger>&) {
    blocks->close();
    return status{};
  };
  if (importer_)
    caf::anon_send(importer_, run_write_step{std::move(close)});
}

task<nothing> block_import::run(std::function<status()> step, bool last) const {
  auto write = [blocks = blocks_, store = context_.node->commits.records, ipfs = context_.node->ipfs,
                step = std::move(step), last](const std::shared_ptr<block_ledger>& ledger) -> status {
    WEIR_CHECK(blocks->run(ledger, store, step, last));
    if (last && blocks->mode() == import_mode::public_blocks)
      ipfs->fetcher->offer_new_blocks();
    return {};
  };
  return context_.ask(slow_ask_time, importer_, run_write_step{std::move(write)});
}

task<std::vector<cid>> delete_unpinned(const context& c, const std::vector<cid>& only) {
  auto deleted = std::make_shared<std::vector<cid>>();
  auto release = [deleted, only, owner = c.who.owner,
                  store = c.node->commits.records](const std::shared_ptr<block_ledger>& ledger) -> status {
    WEIR_TRY(*deleted, release_unpinned_blocks(*ledger, *store, owner, only));
    return {};
  };
  return c.ask(slow_ask_time, c.node->actors.block_importer, run_write_step{std::move(release)})
      .map([deleted](nothing) { return std::move(*deleted); });
}

} // namespace weir::api
