#pragma once
#include "node/operations/core/pages.hpp"

namespace weir::api {

/// errc::not_found also for another owner's bucket.
result<bucket> find_bucket(const caller& who, const records::reader& r, const std::string& id);

namespace bucket_ops {

struct list_request : page_request {
  using response = page<bucket>;
  std::string state, name;
  void describe(schema::builder& f) {
    page_request::describe(f);
    f("state", state, "Only buckets in this state. Open buckets still take contents.").one_of("open init complete");
    f("name", name, "Only buckets with this name.");
  }
};

} // namespace bucket_ops

} // namespace weir::api
