#pragma once
// An upload that the node holds open until it is a content. It can hold only
// so many: one that comes to nothing is dropped, also when the command is
// interrupted.
#include "node/cli/client.hpp"
#include "node/cli/interrupt.hpp"

#include <optional>

namespace weir::cli {

class upload {
public:
  explicit upload(client& node) : node_{node} {}
  ~upload();

  /// `wish` is the body of POST /uploads. It drops the upload that was open before.
  status open(const std::string& wish);
  /// Below which its parts are sent.
  const std::string& path() const { return path_; }
  /// The content.
  result<json::value> commit();

private:
  void drop();

  client& node_;
  std::string path_;
  std::optional<when_interrupted> undo_;
};

} // namespace weir::cli
