#pragma once
// Shows the node's description of copies, which every deal has as `copy`.
#include "node/cli/support/shared.hpp"

namespace weir::cli {

/// START, END and PRICE, for a table of deals.
std::vector<column> term_columns(std::int64_t chain_began);

/// What a removal leaves, with one text for each kind of the sound and doubted copies, as `report_removal` takes them.
std::vector<std::string> copies_left(const std::vector<json::value>& deals,
                                     const std::vector<json::value>& vault_copies = {});

} // namespace weir::cli
