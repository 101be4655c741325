#pragma once
// Iterates over the entries of a UnixFS folder, flat or sharded, with one page of them in memory.
#include "storage/unixfs/tree_reader.hpp"

namespace weir {

class folder_cursor {
public:
  explicit folder_cursor(cid folder) : folder_{std::move(folder)} {}

  /// The current entry, or null at the end. After an error of `source` it can be called again, and continues.
  result<const unixfs::directory_link*> peek(block_source& source) {
    constexpr std::size_t page_size = 1000;
    if (next_ == page_.size() && !last_page_) {
      if (!page_.empty()) {
        if (page_.back().name.empty()) // Paging after an empty name would start over.
          return fail(errc::malformed, "The folder has entries without a name.", folder_.text());
        after_ = page_.back().name;
      }
      page_.clear();
      next_ = 0;
      WEIR_CHECK(unixfs::tree_reader{source}.page(folder_, after_, page_size, page_));
      last_page_ = page_.size() < page_size;
    }
    return next_ < page_.size() ? &page_[next_] : nullptr;
  }
  /// Moves past the entry that `peek` returned.
  void advance() { ++next_; }

private:
  cid folder_;
  std::string after_;
  std::vector<unixfs::directory_link> page_;
  std::size_t next_ = 0;
  bool last_page_ = false;
};

} // namespace weir
