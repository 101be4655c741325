#pragma once
// A recovery without --data goes where `weir node` without options looks for the node.
#include "node/cli/setup/config_text.hpp"
#include "node/runtime/recovery/node_recovery.hpp"

namespace weir::cli {

struct default_setup {
  std::filesystem::path file;
  setting_list settings{}; ///< to write; empty if the file exists
};

/// Sets the request's data folder and key file to those of the default configuration, or to the defaults without one.
result<default_setup> prepare_default_setup(context& c, recovery::recovery_request& request);
/// Writes the file, with the lost node's limits, unless it exists.
status write_default_setup(context& c, default_setup setup, const recovery::report& found);

/// Gives the request the S3 settings of the options, or else of the default configuration file.
status prepare_vault_access(context& c, recovery::recovery_request& request);

} // namespace weir::cli
