#pragma once
// The reads of collections. Their changes are the requests of actors/collections/requests.hpp.
#include "actors/collections/entries.hpp"
#include "actors/collections/requests.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api {

using collections::collection_entry_view;
using collections::collection_request;
using collections::collection_view;
using collections::describe_as_of;
using collections::entry_request;
using collections::find_collection;

struct assessed_collection;

namespace collection_ops {

struct list_request : page_request {
  using response = page<assessed_collection>;
  owner_id owner; ///< empty: the caller
  bool all_owners = false;
  void describe(schema::builder& f);
};
/// One owner's collections by name, or those of all owners by id.
result<page<collection_view>> list(const context& c, const list_request& q);
/// With the access that the caller has, if that is through a grant.
result<collection_view> view_for(const caller& who, const records::reader& state, const std::string& id);

} // namespace collection_ops

struct part_view : multipart_part {
  void describe(schema::builder& f);
};

struct multipart_with_parts : collections::multipart_view {
  std::vector<part_view> parts;
  void describe(schema::builder& f);
};

struct get_multipart_request : collections::multipart_request {
  using response = multipart_with_parts;
};

} // namespace weir::api
