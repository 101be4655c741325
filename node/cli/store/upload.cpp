#include "node/cli/store/upload.hpp"

namespace weir::cli {

namespace {

/// The node may still be at it.
bool is_unknown(errc code) {
  return code == errc::outcome_unknown || code == errc::timeout || code == errc::unreachable;
}

} // namespace

upload::~upload() {
  drop();
}

void upload::drop() {
  if (!path_.empty())
    (void)node_.send("DELETE", path_);
  undo_.reset();
  path_.clear();
}

status upload::open(const std::string& wish) {
  drop();
  WEIR_TRY(auto opened, node_.send("POST", "/uploads", wish));
  path_ = "/uploads/" + coded(opened["id"].text);
  undo_.emplace([this] { (void)client{node_}.send("DELETE", path_); });
  return {};
}

result<json::value> upload::commit() {
  undo_.reset(); // from here on a content may need its blocks
  auto made = node_.send("POST", path_ + "/commit");
  if (made || is_unknown(made.error().code))
    path_.clear();
  return made;
}

} // namespace weir::cli
