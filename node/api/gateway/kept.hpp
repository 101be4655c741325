#pragma once
// What a caller can read by its CID alone, whoever keeps it for them: a content,
// a pin, or for an instance of FFS a config that wants it hot.
#include "node/api/call.hpp"

namespace weir::api {

struct kept_dag {
  open_read read;   ///< for the retriever; the path, and where from, are up to who reads
  std::string name; ///< for people; the CID where it has none
};

/// errc::not_found when nothing of theirs has this root. What only a hot layer outside of the node has is brought here
/// first.
void find_kept(const call& c, const cid& root, std::function<void(const result<kept_dag>&)> then);

} // namespace weir::api
