#pragma once
// The remarks in the message of a folder job's run.
#include "actors/folder_sync/mount_table.hpp"

namespace weir::queue {

class folder_notes {
public:
  /// `inside` is relative to `source`.
  void add(folder_sync::remark what, const std::string& source, const std::string& inside);
  /// Counts a path for the sentence "N `what`, such as `example`."
  void count(const std::string& what, const std::string& example);
  /// Each sentence starts with a space.
  std::string text() const;

private:
  std::map<std::string, std::pair<std::uint64_t, std::string>> counts_; ///< with an example of each
  std::string left_out_;
};

} // namespace weir::queue
