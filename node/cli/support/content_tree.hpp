#pragma once
// What is inside a content at a running node: its folders, and the bytes of its files.
#include "node/cli/client.hpp"
#include "storage/unixfs/data.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace weir::cli {

struct content_entry {
  std::string name;
  std::string type; ///< dir, file, symlink
  std::string cid;
  std::optional<std::uint64_t> size;
  unixfs::attributes attr = {}; ///< empty unless the upload has kept them
  bool unixfs = true;           ///< false: the bytes are those of one IPLD block
};

/// Errors of all: the node's. Each call is a thread's own that has a client of its own.
class content_tree {
public:
  /// `name` is a content's id, or a CID; `from` is local, provider or empty.
  content_tree(const std::string& name, std::string from) : base_{"/contents/" + coded(name)}, from_{std::move(from)} {}

  /// What stands at a path; "" is the content itself.
  result<content_entry> at(client& node, const std::string& path) const;
  /// The entries of a folder, page by page.
  status each(client& node, const std::string& path, const std::function<status(const content_entry&)>& use) const;
  /// The route that has the bytes of a file, or the target of a link.
  std::string data_route(const std::string& path) const;

private:
  std::string base_, from_;
};

/// "a/b" out of "a" and "b".
inline std::string below(const std::string& folder, const std::string& name) {
  return folder.empty() ? name : folder + "/" + name;
}

} // namespace weir::cli
