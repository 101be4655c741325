#pragma once
// Reserves each block of an upload in its owner's quota before the block is written.
#include "actors/holdings/ledger.hpp"
#include "actors/holdings/reservation.hpp"

namespace weir::accounts {

class reserved_sink : public block_sink {
public:
  /// `target` and `room` outlive the sink.
  reserved_sink(held_sink& target, reservation& room) : target_{target}, room_{room} {}

  /// The error of the reservation, once it has refused a block.
  const status& admitted() const { return admitted_; }
  /// For the parts of a multipart upload, which have a reservation of their own.
  void stop_reserving() { reserves_ = false; }

private:
  status write(const cid& id, bytes_view block) override {
    if (admitted_ && reserves_)
      admitted_ = room_.resize(target_.size() + (target_.has_counted(id) ? 0 : block.size()));
    return admitted_ ? target_.put(id, block) : admitted_;
  }

  held_sink& target_;
  reservation& room_;
  status admitted_;
  bool reserves_ = true;
};

} // namespace weir::accounts
