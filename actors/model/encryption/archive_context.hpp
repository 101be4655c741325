#pragma once
// What the actors of one tree share for encryption and the catalog. They reach it as `domain::archive`.
#include "messages/types/encryption.hpp"
#include "messages/types/result.hpp"

#include <memory>

namespace weir {

namespace cluster {
struct policy_rules;
}
namespace filecoin {
class keystore;
}
class catalog_supplier;

struct archive_context {
  archive_options options;
  /// Only read, through actors/model/encryption/archive_keys.hpp. Its files are replaced atomically, so any thread may.
  std::shared_ptr<const filecoin::keystore> keys;
  /// Set before the first actor starts. If it is null, pieces carry no catalog.
  std::shared_ptr<catalog_supplier> catalog = {};
  /// See actors/model/policy/policy.hpp. Null on a node that is alone.
  std::shared_ptr<const cluster::policy_rules> policy = {};
  /// Encryption, the catalog and versions are on unless the operator turns them off. False for a demo.
  bool has_safe_defaults = false;
};

} // namespace weir
