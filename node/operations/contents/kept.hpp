#pragma once
// What a caller can read by its CID alone, whoever keeps it for them: a content,
// a pin, or for an instance of FFS a config that wants it hot.
#include "node/operations/core/context.hpp"

namespace weir::api {

struct kept_dag {
  open_read read;    ///< for the retriever; the path, and where from, are up to who reads
  std::string name;  ///< for people; the CID where it has none
  bool local = true; ///< false if it is offloaded
};

/// Finds a root that the caller keeps, or any block below one, and fails with errc::not_found otherwise. A root that
/// only an external hot layer has is imported first. With read_from::local nothing is imported or retrieved.
void find_kept(const context& c, const cid& root, std::function<void(const result<kept_dag>&)> then,
               read_from from = read_from::local_or_provider);

} // namespace weir::api
