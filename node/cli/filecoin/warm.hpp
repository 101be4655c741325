#pragma once
// `weir warm`, its subcommands and `weir wallet deposit`, and what other commands show of warm storage.
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

/// Of attoUSDFC: "2.5 USDFC", rounded up to six places.
std::string usdfc_of(const json::value& atto);
/// The date and the instruction of a `TopUp`, to follow the words "top up by".
std::string top_up_text(const json::value& top_up);

/// Prints the 0x address and its funds, if the node uses warm storage.
void print_warm_wallet(context& c);

/// A line of `weir status`. Prints nothing unless the caller may read the account and rent runs.
void print_warm_forecast(context& c);

/// `weir wallet withdraw`: an amount in USDFC comes out of warm storage, any other out of the market's escrow.
result<int> withdraw_funds(context& c, const api_request& request);

/// `weir wallet send`: an amount in USDFC goes from the account of warm storage.
result<int> send_funds(context& c, const api_request& request);

std::vector<command> warm_commands();

} // namespace weir::cli
