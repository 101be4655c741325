#pragma once
// Lists the pieces of a data set, however many of them were removed.
//
// The verifier's listing reads every id from the first one on, also the removed ones, and runs out of gas after some
// thousands. Its search for the piece of a leaf takes logarithmic time. So that search finds where to start, and
// replaces the listing for a page that has too large a gap.
#include "messages/types/warm.hpp"
#include "storage/ethereum/abi.hpp"

#include <functional>

namespace weir::warm {

/// Calls the verifier, and returns its reply. A revert is errc::precondition, with its selector in `value`.
using verifier_call = std::function<result<bytes>(std::string_view signature, const std::vector<ethereum::abi_value>&)>;

/// Up to 100 live pieces. errc::malformed for an invalid reply, errc::overloaded if the set changed during a search.
result<piece_page> list_piece_page(const verifier_call& call, std::uint64_t set, std::uint64_t first_id);

} // namespace weir::warm
