#pragma once
// The requests that read or change one content.
#include "node/operations/contents/content_list.hpp"

namespace weir::api::content_ops {

struct content_with_placements : content_with_deals {
  std::vector<placement> placements;
  void describe(schema::builder& f) {
    content_with_deals::describe(f);
    f.named("ContentWithPlacements");
    f("placements", placements);
  }
};

struct get_request : content_request {
  using response = content_with_placements;
  std::optional<revision> at;
  void describe(schema::builder& f) {
    content_request::describe(f);
    describe_revision(f, at);
  }
};

struct offload_request : content_request {
  using response = content;
  bool force = false;
  void describe(schema::builder& f) {
    content_request::describe(f);
    f("force", force, "Skip the retrieval check.");
  }
};

struct remove_request : content_request {
  using response = content;
};

struct restore_request : content_request {
  using response = content;
};

} // namespace weir::api::content_ops
