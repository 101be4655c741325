#pragma once
// A CAR may have been padded to a larger piece for its deals after the index named its piece.
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>
#include <mutex>

namespace weir::cli {

/// The pieces under which providers may have one CAR. Thread-safe.
class padded_pieces {
public:
  padded_pieces(const cid& piece, std::uint64_t piece_size) : pieces_{piece} {
    const auto root = piece_root(piece);
    for (auto size = piece_size * 2; root && valid_piece_size(piece_size) && valid_piece_size(size); size *= 2)
      pieces_.push_back(piece_cid_v1(extended_to({*root, piece_size, 0}, size).root));
  }

  /// Tries the piece that worked last, and then the others. Returns the first error if none works.
  /// `fetch(piece, not_found)` sets the flag if a provider answers 404.
  template <class Fetch>
  result<bytes> read(const Fetch& fetch) {
    std::unique_lock lock{mutex_};
    const auto pieces = pieces_;
    lock.unlock();
    bool not_found = false;
    auto first = fetch(pieces[0], not_found);
    // Only a provider that answers "not found" can have the CAR under another name.
    for (std::size_t i = 1; !first && not_found && i < pieces.size(); ++i)
      if (auto data = fetch(pieces[i], not_found)) {
        lock.lock();
        std::iter_swap(pieces_.begin(), std::ranges::find(pieces_, pieces[i]));
        return data;
      }
    return first;
  }

private:
  std::mutex mutex_;
  std::vector<cid> pieces_;
};

} // namespace weir::cli
