#pragma once
// Whether a tree can be written where things stand already: asked for each file
// before the first one is written, so that none is replaced while another is in
// the way.
#include "messages/types/result.hpp"

#include <cstdint>
#include <filesystem>

namespace weir::cli {

class target_check {
public:
  /// Without `force` no file is replaced at all.
  explicit target_check(bool force) : force_{force} {}

  /// A folder is to stand here. Is it needed to look at what goes into it?
  /// errc::already_exists when something else is there; errc::io.
  result<bool> folder(const std::filesystem::path& at);
  /// A file, or a link (of no size), is to stand here. errc::already_exists, errc::io when it
  /// cannot be replaced or made.
  status file(const std::filesystem::path& at, std::uint64_t size);
  /// Last, with what all of it goes into: errc::disk_full.
  status room(const std::filesystem::path& out) const;
  /// Whether `file` has refused a path that --force would replace.
  bool needs_force() const { return needs_force_; }
  /// Whether `file` has accepted a path that has a file already.
  bool replaces() const { return replaces_; }

private:
  status may_change(const std::filesystem::path& folder);

  bool force_;
  bool needs_force_ = false, replaces_ = false;
  std::filesystem::path last_; ///< folder that was found fit
  bool only_own_ = false;      ///< in it, as in /tmp, others' files stay theirs
  std::uint64_t more_ = 0, less_ = 0;
};

/// What a link leads to, by its length: errc::too_large, errc::invalid_path for none.
status check_target_size(std::uint64_t size, const std::filesystem::path& link);

} // namespace weir::cli
