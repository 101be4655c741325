#pragma once
// What a caller can read by its CID alone, whoever keeps it for them: a content,
// a pin, or for an instance of FFS a config that wants it hot.
#include "node/operations/core/context.hpp"

namespace weir::api {

struct kept_dag {
  open_read read;    ///< the retriever's request, without a path and a source
  std::string name;  ///< for people; the CID where it has none
  bool local = true; ///< false if it is offloaded
  /// False if the caller is only known to keep the bytes of this block. They could be a file of the caller's that
  /// reads as a node with links to other owners' blocks.
  bool with_links = true;
};

/// Finds a root that the caller keeps, or any block below one, and fails with errc::not_found otherwise. A root that
/// only an external hot layer has is imported first. With read_from::local nothing is imported or retrieved.
/// Only with `caller_checks_links` can the result lack `with_links`, which saves a search by links.
task<kept_dag> find_kept(context c, cid root, read_from from = read_from::local_or_provider,
                         bool caller_checks_links = false);

} // namespace weir::api
