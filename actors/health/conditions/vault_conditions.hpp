#pragma once
// The conditions `vault-absent`, `vault-failing` and `vault-read-only`. None is serious, because a vault is no copy.
#include "actors/health/conditions/condition.hpp"
#include "storage/records/reader.hpp"

#include <vector>

namespace weir::health {

result<std::vector<condition>> find_vault_conditions(const records::reader& state, unix_ms now);

} // namespace weir::health
