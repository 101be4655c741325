#pragma once
// Fills the block index for an encrypted piece that this node has never held, as after a recovery. The piece carries
// its own block offsets, and the decrypting fetcher verifies them against its root. It belongs to one actor.
#include "actors/store/piece_reader/piece_reader.hpp"
#include "storage/encrypted/range_reader.hpp"

#include <map>
#include <set>

namespace weir {

class block_offsets_loader {
public:
  /// About 6 million blocks. The blocks of a larger piece are found by a scan.
  static constexpr std::uint64_t max_offsets_size = 256 << 20;

  block_offsets_loader(caf::scheduled_actor* self, domain d, const fetcher_actor& fetcher)
      : self_{self}, domain_{std::move(d)}, traffic_{provider_traffic::of_actor(self, domain_, fetcher)} {}

  /// Whether the piece is encrypted, belongs in the block index, and is not there.
  bool is_needed(const records::reader& state, const cid& piece_id) const;

  /// Indexes the piece, and then calls `done`. A failure is logged, and leaves the piece unindexed.
  void load(const cid& piece_id, std::vector<provider_endpoint> providers, std::function<void()> done);

private:
  static constexpr std::size_t max_unusable = 4096;

  task<nothing> load_from(cid piece_id, std::vector<provider_endpoint> providers);

  caf::scheduled_actor* self_;
  domain domain_;
  provider_traffic traffic_;
  std::map<cid, std::vector<std::function<void()>>> running_;
  std::set<cid> unusable_; ///< pieces without offsets, such as a data set's index, or with too many
};

} // namespace weir
