#pragma once
// Counts buffered bytes against a limit. A peer's budget has the host's budget as its parent. Loop thread only.
#include <cstddef>
#include <memory>

namespace weir::libp2p {

class memory_budget {
public:
  explicit memory_budget(std::size_t limit, std::shared_ptr<memory_budget> parent = nullptr)
      : limit_{limit}, parent_{std::move(parent)} {}

  /// Returns false, and reserves nothing, if this budget or its parent would be exceeded.
  bool reserve(std::size_t size) {
    if (size > limit_ - used_ || (parent_ && !parent_->reserve(size)))
      return false;
    used_ += size;
    return true;
  }
  void release(std::size_t size) {
    used_ -= size;
    if (parent_)
      parent_->release(size);
  }
  std::size_t used() const { return used_; }

private:
  std::size_t limit_;
  std::size_t used_ = 0;
  std::shared_ptr<memory_budget> parent_;
};

} // namespace weir::libp2p
