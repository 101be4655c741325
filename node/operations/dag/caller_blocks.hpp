#pragma once
// The node's blocks as one caller may read them: all of its contents and pins, its unpinned blocks, and what is public.
// Any other block is errc::not_found, so a node that links to another owner's data does not expose it.
#include "actors/store/retrieval/block_search.hpp"
#include "actors/store/retrieval/read_source.hpp"
#include "node/operations/core/step_reader.hpp"

#include <set>
#include <stop_token>

namespace weir {
struct network_read;
}

namespace weir::api {

/// Where a path ends.
struct dag_position {
  cid id;
  std::string rest; ///< the path inside that block; empty if the path ends at a link
};

/// One object serves one request, and one step of it at a time.
class caller_blocks : public block_source, public dag_expectation, public std::enable_shared_from_this<caller_blocks> {
public:
  using step = std::function<status(caller_blocks&)>;

  /// With `may_fetch`, any other block is requested from the network. It is not stored. `stop` ends such requests,
  /// and `before_fetch` can refuse them.
  explicit caller_blocks(const context& c, bool may_fetch = false, std::stop_token stop = {},
                         std::function<status()> before_fetch = {});

  /// Runs `work` as a step of a `step_reader`. If a block has to be retrieved first, `work` runs again, so it must be
  /// able to continue after an error.
  task<nothing> run(context c, step work);
  // The rest may be used only inside a step.

  /// Starts to read at `root`, and follows names in folders, maps and lists. Does not read the last block unless the
  /// path leads into it. errc::not_found for a missing name, errc::invalid_path for a path through a file.
  result<dag_position> resolve(const cid& root, std::string_view path);
  /// Whether this step has read enough, and should return to let other reads run.
  bool should_yield() const;
  void expect(std::span<const cid> ids) override;
  void expect_dag(const cid& root) override;

private:
  status read(const cid& id, bytes& out) override;
  result<bool> is_own_root(const cid& id) const;
  result<bool> is_kept(const cid& id);
  result<bool> may_read(const cid& id);

  std::shared_ptr<records::record_store> records_;
  std::shared_ptr<ipfs_services> ipfs_;
  search_scope scope_;
  std::shared_ptr<step_reader> reader_;
  block_source* source_ = nullptr;
  bool root_kept_ = false; ///< the caller may read everything below the current root
  std::uint64_t step_bytes_ = 0;
  cid searched_;
  std::optional<block_search> search_; ///< for `searched_`
  bool search_failed_ = false;

  std::shared_ptr<network_read> network_; ///< null if nothing may be fetched
  std::function<status()> before_fetch_;
  cid missing_;             ///< the block that the last attempt could not read
  std::set<cid> requested_; ///< from members or the network, for the current step
  block_cache fetched_{8 << 20};
};

} // namespace weir::api
