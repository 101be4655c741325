#pragma once
// The versions that collections keep unless the operator has chosen otherwise.
#include "actors/collections/version_changes.hpp"

namespace weir::collections {

inline constexpr retention_rule default_retention{.monthly = 12, .yearly = 10, .within_s = 30ULL * 86'400};

/// One step towards the built-in default, on a node that has stored none and is given none. Repeat it until the
/// transaction is empty.
///
/// Existing collections without versions get them too, because no operator has chosen that. The exception is what may
/// be an S3 bucket, whose client expects a deletion to free the space.
result<transaction_builder> store_default_versions(const records::reader& state, const version_options& given);

} // namespace weir::collections
