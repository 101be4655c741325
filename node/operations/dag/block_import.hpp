#pragma once
// Puts blocks on the node without a content or a pin (actors/content/unpinned.hpp), and deletes them again.
#include "messages/actors/block_writes.hpp"
#include "messages/actors/store.hpp"
#include "node/operations/core/context.hpp"
#include "storage/blocks/block_io.hpp"

namespace weir::api {

enum class import_mode : std::uint8_t { private_blocks, public_blocks, hash_only };

/// One import. While it exists, garbage collection leaves the caller's unpinned blocks alone.
class block_import {
public:
  block_import(const context& c, import_mode mode);
  block_import(const block_import&) = delete;
  block_import& operator=(const block_import&) = delete;
  ~block_import();

  /// May be written to only inside a step.
  block_sink& sink() const;
  /// Runs `step` on the importer's thread and then calls `done` on the caller's. After the `last` step the blocks are
  /// durable. Also fails with errc::overloaded, errc::disk_full, and errc::forbidden for a token of an FFS instance.
  void run(const std::function<status()>& step, bool last, const std::function<void(const status&)>& done) const;

private:
  class target;

  context context_;
  block_importer_actor importer_;
  std::shared_ptr<target> target_;
};

/// The owner's pin of `block`, or else a recursive one whose DAG contains it. Any thread.
result<std::optional<pin>> pin_containing(const records::record_store& records, const owner_id& owner,
                                          const cid& block);

inline constexpr std::size_t max_listed_blocks = 100'000;

/// Deletes the caller's unpinned blocks: those of `only`, or all if that is empty. Replies with at most
/// `max_listed_blocks` raw CIDs of deleted blocks. Blocks that a pin of the caller contains stay and are not listed.
status delete_unpinned(const context& c, const std::vector<cid>& only, const reply<std::vector<cid>>& done);

} // namespace weir::api
