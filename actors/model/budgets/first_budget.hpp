#pragma once
// A node on a real network buys its first copy only after the operator has set a budget for that kind of storage, or
// `none`. `requires_budget` says that the chain is real and the setting `budget` is not `none`. The callers exempt
// repairs and renewals.
#include "storage/records/reader.hpp"

namespace weir::budgets {

/// Has errc::over_budget, with the remedy, unless the records have a paid copy. Ask only with
/// `requires_budget`, and while `budget` has no amount.
result<problem> find_missing_market_budget(const records::reader& state);

/// The same for the rent. Ask only with `requires_budget`; the records have the budget of warm storage.
result<problem> find_missing_rent_budget(const records::reader& state);

} // namespace weir::budgets
