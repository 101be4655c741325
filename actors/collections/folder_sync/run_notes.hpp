#pragma once
// What a run has to say besides its failures. It counts the paths of each remark, and names a limited number of them.
#include "actors/collections/folder_sync/mount_table.hpp"

namespace weir::folder_sync {

struct run_note {
  remark what;
  std::string text;
};

class run_notes {
public:
  /// `inside` is relative to the source, or an exclude pattern.
  void add(remark what, const std::string& inside);
  std::uint64_t count(remark what) const;

  /// With `source`, mount points and data folders get their whole paths.
  std::vector<run_note> list(const std::string& source = {}) const;
  /// The notes on what a person would expect in the collection and will not find there, or the reverse.
  std::vector<std::string> to_record() const;

private:
  struct noted {
    std::uint64_t count = 0;
    std::vector<std::string> named;
  };
  std::map<remark, noted> by_remark_;
};

} // namespace weir::folder_sync
