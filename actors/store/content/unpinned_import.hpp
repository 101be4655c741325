#pragma once
// Puts blocks on the node without a content or a pin (unpinned.hpp), and deletes them again. The block importer runs
// the functions that take the ledger, because they block.
#include "actors/store/holdings/unpinned.hpp"
#include "actors/support/service/access.hpp"
#include "messages/actors/store.hpp"

namespace weir {

enum class import_mode : std::uint8_t { private_blocks, public_blocks, hash_only };

/// The blocks of one import. From its first step until `close`, garbage collection leaves the caller's unpinned blocks
/// alone.
class unpinned_import : public block_sink {
public:
  unpinned_import(caller who, import_mode mode) : who_{std::move(who)}, mode_{mode} {}

  import_mode mode() const { return mode_; }
  /// Runs `step`, which may put blocks into this sink. After the `last` step they are durable. Also fails with
  /// errc::overloaded, errc::disk_full, and errc::forbidden for a token of an FFS instance.
  status run(const std::shared_ptr<block_ledger>& ledger, const std::shared_ptr<records::record_store>& store,
             const std::function<status()>& step, bool last);
  void close() { sink_.reset(); }

private:
  status write(const cid& id, bytes_view block) override;

  caller who_;
  import_mode mode_;
  std::unique_ptr<unpinned_sink> sink_;
};

/// The owner's pin of `block`, or else a recursive one whose DAG contains it. Any thread.
result<std::optional<pin>> pin_containing(const records::record_store& records, const owner_id& owner,
                                          const cid& block);

inline constexpr std::size_t max_listed_blocks = 100'000;

/// Deletes the owner's unpinned blocks: those of `only`, or all if that is empty. Returns at most `max_listed_blocks`
/// raw CIDs of deleted blocks. Blocks that a pin of the owner contains stay and are not listed.
result<std::vector<cid>> release_unpinned_blocks(block_ledger& ledger, records::record_store& store,
                                                 const owner_id& owner, const std::vector<cid>& only);

} // namespace weir
