#pragma once
// The settings of the accounts and credentials services.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"

namespace weir::accounts {

struct account_options {
  std::string auth_url;        ///< the server that keeps this node's accounts; empty if the node keeps them
  bool is_auth_server = false; ///< the node keeps only accounts, and makes no deals

  /// errc::precondition with an auth server, because a local key or password would outlive that server's decision.
  status check_local() const {
    if (auth_url.empty())
      return {};
    return fail(errc::precondition, "This node's accounts are kept by an auth server. Send the request there.",
                auth_url);
  }
};

} // namespace weir::accounts
