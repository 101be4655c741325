#pragma once
// Reserves each block of an upload in its owner's quota before the block is written.
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/reservation.hpp"

namespace weir::accounts {

class reserved_sink : public block_sink {
public:
  /// `target` and `room` outlive the sink.
  reserved_sink(held_sink& target, reservation& room) : target_{target}, room_{room} {}

  /// The error of the reservation, once it has refused a block.
  const status& admitted() const { return admitted_; }
  /// The bytes of the blocks that have come again, and so were not written.
  std::uint64_t repeated() const { return repeated_; }
  /// For the parts of a multipart upload, which have a reservation of their own.
  void stop_reserving() { reserves_ = false; }

private:
  status write(const cid& id, bytes_view block) override {
    const bool is_repeated = target_.has_counted(id);
    repeated_ += is_repeated ? block.size() : 0;
    if (admitted_ && reserves_)
      admitted_ = room_.resize(target_.size() + (is_repeated ? 0 : block.size()));
    return admitted_ ? target_.put(id, block) : admitted_;
  }

  held_sink& target_;
  reservation& room_;
  status admitted_;
  std::uint64_t repeated_ = 0;
  bool reserves_ = true;
};

} // namespace weir::accounts
