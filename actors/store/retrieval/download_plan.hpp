#pragma once
// Retrieves the blocks that a reader has announced, ahead of the reader. It takes a window of the next blocks, sorts
// them by piece and offset, and merges neighbours into ranges. Nothing is requested before the reader first waits.
//
// A plan reports no errors. The reader retrieves a block that the plan does not deliver with a request of its own.
// It runs in the turns of one actor, and may be destroyed on any thread.
#include "actors/store/piece_reader/piece_reader.hpp"
#include "actors/store/retrieval/wanted_block.hpp"

#include <list>
#include <unordered_map>

namespace weir {

class download_plan;

/// What the plans of one actor share. The actor owns it.
struct plan_context {
  provider_traffic traffic;
  const domain* d = nullptr;
  std::function<void(std::function<void()>)> post{};          ///< calls its argument in a later turn
  std::function<bool(const cid&)> is_local{};                 ///< not needed if all blocks have a place
  std::function<bool(const cid&, bytes&)> find_node{};        ///< in a cache; not needed if all blocks are raw
  std::function<void(const cid&, const bytes&)> cache_node{}; ///< the same
  /// A waiting reader owns its plan, so the plan cannot own the reader.
  std::map<const download_plan*, std::function<void()>> waiting{};
};

class download_plan : public std::enable_shared_from_this<download_plan> {
public:
  /// Of all plans in the process. A plan's window is a quarter of what the others leave.
  static constexpr std::uint64_t max_total_bytes = 256 << 20;
  static constexpr std::size_t max_blocks = 1 << 16; ///< further announcements are ignored

  /// With `only_providers`, it also requests blocks that this node or its cluster has.
  download_plan(plan_context& context, bool only_providers) : context_{context}, only_providers_{only_providers} {}
  ~download_plan();

  /// Announces blocks in the order in which they will be read, after or before all others.
  void append(std::vector<wanted_block> blocks) { insert(items_.end(), std::move(blocks)); }
  void prepend(std::vector<wanted_block> blocks) { insert(items_.begin(), std::move(blocks)); }
  bool contains(const cid& id) const { return counts_.contains(id); }
  bool has_started() const { return reader_ != nullptr; }

  /// Copies a block that has arrived, and returns its provider. Taking a leaf drops the blocks before it.
  std::optional<address> take(const cid& id, bytes& out);
  /// Calls `done` later, when the block has arrived or failed. Returns false instead if no request for it is open.
  bool wait(const cid& id, std::function<void()> done);
  /// Tells the plan that the reader has the block from elsewhere. With `advances` it counts as taken.
  void supply(const cid& id, bytes_view block, bool advances);
  /// Reports a provider whose unverified bytes were wrong, and requests again what has arrived from it.
  void reject(const address& provider, const block_place& wrong, const error& why);
  /// Looks up again the blocks that had no place, because a piece has been indexed.
  void retry_skipped();

private:
  enum class stage : std::uint8_t { announced, requested, arrived, skipped };
  struct merged_range;
  struct item : wanted_block {
    stage state = stage::announced;
    bool is_expanded = false, is_leaf = true;
    std::uint64_t reserved = 0; ///< bytes of the window
    std::shared_ptr<merged_range> range{};
    std::size_t slot = 0; ///< in that range
    bytes data{};
    address provider{};

    std::uint64_t weight() const;
  };
  using position = std::list<item>::iterator;
  struct merged_range : planned_range {
    std::vector<std::optional<position>> items;

    records::facts describe_missing_block() const;
  };
  using piece_sizes = std::map<cid, std::uint64_t>; ///< 0 for a piece that is not to be requested

  position find(const cid& id);
  void insert(position before, std::vector<wanted_block> blocks);
  void set_state(item& block, stage state, std::uint64_t reserved = 0);
  void expand(position at, bytes_view block);
  void advance_to(position at);

  void fill_window();
  std::uint64_t usable_size(const cid& piece, piece_sizes& sizes);
  bool locate(item& block, piece_sizes& sizes);
  void merge(const std::vector<position>& blocks);
  std::shared_ptr<merged_range> make_range(const block_place& start);
  status accept(merged_range& range, bytes_view data, const address& from);
  void accept_block(position at, bytes_view block, const address& from);
  void abandon(const merged_range& range);
  void wake_reader();

  plan_context& context_;
  const bool only_providers_;
  std::list<item> items_; ///< in the order of reading; a block that is read twice is there twice
  std::unordered_map<cid, std::size_t> counts_;
  std::shared_ptr<piece_reader> reader_;
  std::uint64_t window_ = 0, reserved_ = 0;
  std::uint64_t passed_bytes_ = 0, added_blocks_ = 0; ///< since the window was filled
  cid awaited_;
};

} // namespace weir
