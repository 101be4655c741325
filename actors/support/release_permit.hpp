#pragma once
// The proof that the release gate (actors/model/gate/release_gate.hpp) has allowed a copy to be given up. Every
// function that gives up a copy takes one, and only the gate can construct it.
#include <cstdint>

namespace weir {

enum class release_reason : std::uint8_t {
  unwanted,  ///< the owner removed or overwrote it, or chose not to renew it
  expired,   ///< a retention rule has ended it
  replaced,  ///< the node has made a replacement that is at least as safe
  redundant, ///< enough other copies were verified
  early,     ///< work waits for room, and the copies lack only their first proof or their sealing
  forced,    ///< an explicit option of a command
};

/// How many permits with this reason the process has made. A simulation shows by it that it has reached each reason.
std::uint64_t permits_issued(release_reason reason);

class release_permit {
public:
  release_reason reason() const { return reason_; }

private:
  friend class release_gate;
  explicit release_permit(release_reason reason);

  release_reason reason_;
};

} // namespace weir
