#pragma once
// A pin set for several threads. In a cluster both the keeper and the IPFS connector change this node's pins.
#include "actors/content/pins.hpp"

#include <mutex>

namespace weir {

class shared_pin_set {
public:
  shared_pin_set() = default;
  explicit shared_pin_set(pin_set pins) : shared_{std::make_shared<guarded>(std::move(pins))} {}

  struct locked {
    std::unique_lock<std::mutex> lock;
    pin_set* pins;
    pin_set* operator->() const { return pins; }
  };
  /// Holds the lock until the end of the full expression.
  locked operator->() const { return {std::unique_lock{shared_->mutex}, &shared_->pins}; }

private:
  struct guarded {
    explicit guarded(pin_set set) : pins{std::move(set)} {}
    std::mutex mutex;
    pin_set pins;
  };
  std::shared_ptr<guarded> shared_;
};

// `pins_in` and `find_pin` answer for the whole cluster. These two read only the pins whose blocks this node holds.
result<pin_list> local_pins_in(const records::record_store& records, const list_pins& wanted);
result<std::optional<pin>> find_local_pin(const records::record_store& records, const owner_id& owner, const cid& id);

/// `pin_again` for a member of a cluster, whose second copy of the pins is its replica records. The file of a node that
/// was alone is used a last time and deleted, because it is read whole into memory. Give the pin set an empty path.
status restore_member_pins(records::record_store& records, block_ledger& ledger, const std::filesystem::path& file,
                           const std::string& member);

} // namespace weir
