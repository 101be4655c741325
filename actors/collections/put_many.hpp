#pragma once
// Uploads many small files into a collection with one request.
#include "actors/collections/requests.hpp"
#include "actors/model/collections/put_many_limits.hpp"
#include "actors/support/service/task.hpp"

namespace weir {
class request_context;
}

namespace weir::collections {

struct put_outcomes {
  struct item {
    errc code = errc::none;
    std::string message{};
    content_id content{};
    weir::cid cid{};
    std::string etag{}, version{};
    void describe(schema::builder& f);
  };
  std::vector<item> items;
  void describe(schema::builder& f) { f("items", items, "One for each file of the request, in the same order."); }
};

/// Each file is stored as if it had been uploaded alone, and the error of one does not affect the others.
struct put_many_request : collection_request {
  using response = put_outcomes;
  struct item : object_metadata {
    std::string path;
    std::uint64_t size = 0;
    void describe(schema::builder& f);
  };
  std::vector<item> files;
  schema::binary data; ///< the bytes of the files, one after another
  bool overwrite = false;
  void describe(schema::builder& f);

  /// The bytes of each file. errc::too_large, and errc::malformed unless the sizes add up to those of `data`.
  result<std::vector<bytes_view>> split() const;
};

task<put_outcomes> on_put_many(const request_context& c, const put_many_request& q);

} // namespace weir::collections
