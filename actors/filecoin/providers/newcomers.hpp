#pragma once
// Miners that the chain lists and no record knows. A large network has hundreds of thousands, nearly all without an
// address: abandoned, or never used. They are looked at one by one, the newest first, and again after a month;
// meanwhile only those that are newer than all of them.
#include "storage/records/store.hpp"

#include <vector>

namespace weir {

class newcomers {
public:
  /// What the chain lists now, without those that are known.
  void take(std::vector<address> listed, epoch now, records::record_store& store);
  std::optional<address> next(records::record_store& store);
  /// The chain did not say anything of it: it comes last, if others are left.
  void put_back(const address& id) {
    if (!left_.empty())
      left_.insert(left_.begin(), id);
  }

  bool empty() const { return left_.empty(); }
  /// Too many to keep a record of each that has no address.
  bool many() const { return many_; }

private:
  std::vector<address> left_; ///< by id
  std::uint64_t upto_ = 0;    ///< the newest id that was looked at, or is among these
  epoch all_at_ = no_epoch;   ///< when all of them were begun with
  bool many_ = false;
};

} // namespace weir
