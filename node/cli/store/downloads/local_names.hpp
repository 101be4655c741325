#pragma once
// Chooses the names that a download writes. It notices a name that the disk refuses, and two that it cannot tell apart,
// before their bytes are read. Of two such names, the one that is asked for first keeps its spelling. For one thread.
#include "messages/types/result.hpp"

#include <filesystem>
#include <functional>
#include <unordered_map>
#include <vector>

namespace weir::cli {

/// Whether all common file systems take the name.
bool is_portable_name(const std::string& name);

class local_names {
public:
  /// Is told once of each stored path that gets another name, with its path below the top.
  using listener = std::function<void(const std::string& stored, const std::string& local)>;

  /// `top` exists. With `renames`, such names get another spelling. Otherwise two folders become one, and any other
  /// name is an error.
  local_names(std::filesystem::path top, bool renames, listener on_change);

  /// The path below the top for the last name of `stored`. `parent` is the result for its folder, which exists by now.
  /// errc::invalid_path.
  result<std::string> choose(const std::string& parent, const std::string& stored, bool is_folder);
  bool has_refused() const { return has_refused_; }

private:
  struct taken_name {
    std::string stored, name;
    bool is_folder = false;
  };

  result<std::string> claim(const std::string& parent, const std::string& name, const std::string& stored,
                            bool is_folder);

  std::filesystem::path top_;
  bool renames_;
  listener on_change_;
  bool can_collide_; ///< otherwise `taken_` stays empty
  bool has_refused_ = false;
  std::unordered_map<std::string, std::vector<taken_name>> taken_; ///< by the parent and the folded name
};

} // namespace weir::cli
