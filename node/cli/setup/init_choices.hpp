#pragma once
// What `weir init` takes from its options, its questions and the defaults of a named network.
#include "node/cli/setup/config_text.hpp"
#include "node/cli/setup/networks.hpp"

#include <filesystem>

namespace weir::cli {

struct init_choices {
  setting_list settings{};
  std::string rent_budget{}; ///< of warm storage; the node's records have it, and not the file
  const named_network* network = nullptr;
  std::string invitation{};  ///< of a member that joins; it is not written to the file
  std::string vault{};       ///< its place; the node's records have it
  bool makes_offers = false; ///< the optional steps are offered at the terminal
};

/// Writes nothing. It asks the chain for the prices of warm storage, and at a terminal providers for theirs.
result<init_choices> choose_settings(context& c, const std::filesystem::path& data);

} // namespace weir::cli
