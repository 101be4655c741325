#pragma once
// Decides whether a piece file is intact, and does what can be done about a damaged one without a download.
//
// A file counts as damaged after two reads have failed. It is then written again from its segments, which helps if the
// damage lies between them. If no member or provider has the piece, its intact contents leave it (salvage.hpp).
#include "actors/store/local_store/store_parts.hpp"
#include "actors/store/pieces/part_mover.hpp"

#include <deque>
#include <map>
#include <set>

namespace weir::local_store {

class piece_verifier {
public:
  explicit piece_verifier(const store_parts& parts) : parts_{parts} {}

  /// Reads the file unless its state is known. errc::corrupt if it is damaged, and no member or provider has the piece.
  task<bool> verify(cid id);
  /// Emits store.repaired if the file had been found damaged.
  void on_intact(const cid& id);
  /// Whether a downloaded file is the piece.
  task<bool> matches(const piece& p, const std::filesystem::path& file);

private:
  /// Each takes minutes for a large piece.
  static constexpr std::size_t max_reads = 2;

  using file_read = std::function<result<bool>(const domain& d, piece_shelf& shelf)>;
  task<bool> read_in_turn(file_read read);
  task<bool> read_or_rebuild(piece p);
  void announce_damage(const cid& id);
  status announce_if_only_copy(const cid& id);
  task<nothing> salvage(cid id);
  task<std::size_t> salvage_parts(cid id, std::set<content_id>& examined);

  const store_parts& parts_;
  std::optional<part_mover> mover_; ///< made on its first use, when the actor runs
  std::size_t reads_ = 0;
  std::deque<task_promise<nothing>> waiting_reads_;
  std::map<cid, epoch> salvaged_; ///< when the last attempt began
  std::set<cid> damaged_;
  std::set<cid> announced_; ///< as the only copy
};

} // namespace weir::local_store
