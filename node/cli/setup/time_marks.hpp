#pragma once
// Named moments in a small file, by which a command that systemd repeats knows what it has already told.
#include "messages/types/ids.hpp"

#include <chrono>
#include <filesystem>
#include <initializer_list>
#include <map>
#include <optional>

namespace weir::cli {

/// A file that cannot be read or written counts as empty, because telling twice is better than not at all.
class time_marks {
public:
  /// With an empty path, nothing is kept.
  explicit time_marks(std::filesystem::path file);

  unix_ms now() const { return now_; }
  std::optional<unix_ms> time_of(const std::string& name) const;
  /// False for a mark that is not set, or that lies in the future.
  bool is_within(const std::string& name, std::chrono::milliseconds age) const;
  void set(const std::string& name);
  void clear(std::initializer_list<const char*> names);

private:
  void save() const;

  std::filesystem::path file_;
  unix_ms now_;
  std::map<std::string, unix_ms> marks_;
};

} // namespace weir::cli
