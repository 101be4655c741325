#pragma once
// What `weir add` finds below a path: files, links and empty folders, in the
// order of their names, one at a time, so that memory does not depend on how
// many there are. Links are given as links and never followed, so no loop can
// trap it. A name that is not UTF-8 and a thing that is neither file, folder
// nor link are errors that name it.
#include "storage/import/folder_walker.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace weir::cli {

struct found_file {
  enum class kind : std::uint8_t { file, link, empty_folder } type = kind::file;
  std::string disk_path; ///< to open it
  std::string path;      ///< inside the content; "" when the content is one file
  std::uint64_t size = 0;
  std::string target;   ///< of a link
  bool unsized = false; ///< `size` is wrong, as in /proc: read the file to its end
};
using file_visitor = std::function<status(const found_file&)>;

/// What cannot be stored, below the path.
using flaw_visitor = std::function<void(const error&)>;

/// Receives the path of an entry inside the content, and whether it is a folder. Returns true to leave it out.
using entry_filter = std::function<bool(const std::string&, bool)>;

/// Receives the path inside the content of a folder that is always left out.
using unstored_visitor = std::function<void(unstored_folder, const std::string&)>;

/// Depth first. errc::invalid_argument (`path` is in a data folder), errc::not_found, errc::io (unreadable),
/// errc::invalid_path (a name that cannot be stored), errc::unsupported (a device, a socket). With `flaw` the walk goes
/// on behind these, and what may not be read is one, too. `like_sync` takes any name, and skips sockets and pipes.
status walk_tree(const std::string& path, const file_visitor& visit, const flaw_visitor& flaw = {},
                 const entry_filter& skip = {}, const unstored_visitor& unstored = {}, bool like_sync = false);

/// A file may have control characters in its name, the name of a content is
/// for people: "new\nline" with a backslash.
std::string one_line(const std::string& name);
/// What the content is called: the last name of the path, in one line.
result<std::string> content_name(const std::string& path);

} // namespace weir::cli
