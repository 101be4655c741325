#pragma once
// Who may be connected. Of those that came over TCP and have not authenticated
// there are few: when one more comes, the oldest of them goes, so that silent
// peers lock nobody out. The unix socket has places that TCP never takes.
// KJ thread only.
#include "node/api/rpc/core.hpp"

#include <vector>

namespace weir::rpc {

struct places {
  std::size_t all = 0;       ///< connections
  std::size_t tcp = 0;       ///< of them
  std::size_t strangers = 0; ///< of those on TCP, without a token yet
};
/// `wanted` in all, but no more than a quarter of `open_files`: the others are the store's, HTTP's, and those of
/// whom the connections ask for something.
places places_among(std::size_t wanted, std::size_t open_files);
/// That the process may have.
std::size_t open_file_limit();

class doorkeeper {
public:
  explicit doorkeeper(places p) : places_{p} {}

  bool has_place(bool local) const { return all_ < places_.all && (local || tcp_ < places_.tcp); }
  /// Takes a place as long as the promise lives. It resolves when the connection has to go.
  kj::Promise<void> let_in(const books_ptr& who);

private:
  struct stranger {
    std::weak_ptr<const connection_books> who;
    kj::Own<kj::PromiseFulfiller<void>> dismiss;
  };
  void dismiss_oldest();

  places places_;
  std::size_t all_ = 0, tcp_ = 0;
  std::vector<stranger> strangers_; ///< the oldest first; also some that are known by now, or gone
};

} // namespace weir::rpc
