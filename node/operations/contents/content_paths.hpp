#pragma once
// The collections and data sets that a content is part of.
#include "node/operations/contents/views.hpp"

namespace weir::api {

/// The current entries that have the content.
result<std::vector<collection_path>> paths_of(const records::reader& state, const content_id& id);

struct old_version_path : collection_path {
  std::string version;
  void describe(schema::builder& f);
};
/// The old versions that have the content.
result<std::vector<old_version_path>> old_versions_of(const records::reader& state, const content_id& id);

/// False for a CAR or an index of a data set, and for a content that an entry or an old version owns.
result<bool> is_standalone(const records::reader& state, const content_id& id);

} // namespace weir::api
