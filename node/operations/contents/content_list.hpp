#pragma once
// Lists contents by key, by an index or in a sort order.
#include "node/operations/contents/views.hpp"

namespace weir::api {

struct content_list_request : page_request {
  using response = page<content_with_deals>;
  std::optional<content_state> state;
  std::string bucket, search, sort;
  std::optional<weir::cid> cid;
  std::vector<std::string> ids;
  bool removed = false, standalone = false;
  void describe(schema::builder& f);
};

task<page<content_with_deals>> list_contents(const context& c, const content_list_request& q);

} // namespace weir::api
