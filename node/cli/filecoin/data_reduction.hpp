#pragma once
// `weir data-reduction`, and what other commands show of that setting.
#include "node/cli/support/shared.hpp"

#include <string>
#include <vector>

namespace weir::cli {

/// "1 GiB in all warm copies, which would be 3 GiB uncompressed", from the response of `dataReduction.get`.
/// Empty if nothing is rented, or the caller is not the operator.
std::string rented_size_text(const json::value& reduction);

std::vector<command> data_reduction_commands();

} // namespace weir::cli
