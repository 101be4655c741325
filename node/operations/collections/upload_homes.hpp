#pragma once
// An unfinished upload is on the disk of one member, its home. These functions ask the other members for theirs.
#include "actors/collections/multipart_store.hpp"
#include "actors/model/cluster/context.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

inline constexpr const char* list_uploads_method = "uploads.list";

/// Names one upload, or without an id the multipart uploads of a collection.
struct upload_key {
  static constexpr std::uint32_t version = 1;
  std::string id;
  collection_id collection{}; ///< empty for the upload of a content
  std::string prefix{};       ///< of its path

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("collection", s.collection);
    v("prefix", s.prefix);
  }
};

/// Empty if this node has the upload, or no member that answers. HTTP thread only.
task<cluster::member_id> find_upload_home(context c, upload_key key);

/// The multipart uploads that `collections::each_upload` would visit. On the HTTP thread, whose requests are relayed,
/// it adds those of the members that respond. Each member has at most `accounts::max_multipart_uploads`.
task<std::vector<multipart_upload>> list_multipart_uploads(context c, upload_key key, std::string after_path,
                                                           std::string after_id);

/// The answer to `list_uploads_method`. HTTP thread only.
result<std::string> answer_upload_list(services& node, const std::string& request);

} // namespace weir::api
