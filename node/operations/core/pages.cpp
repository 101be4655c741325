#include "node/operations/core/pages.hpp"

namespace weir::api {

void page_request::describe(schema::builder& f, bool history) {
  f("limit", limit, "Maximum number of items. The default is 100.").range(1, 1000);
  f("after", after, "The value of `next` from the previous page.");
  describe_revision(f, at);
  f.fields().back().is_rpc_only = !history;
  f("brief", brief).rpc_only();
}

status page_request::check_present() const {
  if (!at)
    return {};
  return fail(errc::invalid_argument, "This list has no history. Set `page.at` to 0.", std::to_string(at->value), "0");
}

void describe_revision(schema::builder& f, std::optional<revision>& at) {
  f("at", at, "Read the state as it was at this revision.");
}

error invalid_cursor(const std::string& after) {
  return fail(errc::invalid_argument, "`after` must be the value of `next` from the previous page.", after);
}

records::scan_range range_after(const std::string& key) {
  return {{}, key.empty() ? std::string{} : records::encode_key(key)};
}

} // namespace weir::api
