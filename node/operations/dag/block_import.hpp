#pragma once
// A caller's requests to the block importer (actors/store/content/unpinned_import.hpp).
#include "actors/store/content/unpinned_import.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

/// One import, which is closed when this object is destroyed.
class block_import {
public:
  block_import(const context& c, import_mode mode);
  block_import(const block_import&) = delete;
  block_import& operator=(const block_import&) = delete;
  ~block_import();

  /// May be written to only inside a step.
  block_sink& sink() const { return *blocks_; }
  /// Runs `step` on the importer's thread. After the `last` step the blocks are durable.
  task<nothing> run(std::function<status()> step, bool last) const;

private:
  context context_;
  block_importer_actor importer_;
  std::shared_ptr<unpinned_import> blocks_;
};

/// `release_unpinned_blocks` for the caller.
task<std::vector<cid>> delete_unpinned(const context& c, const std::vector<cid>& only);

} // namespace weir::api
