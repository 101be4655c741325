#pragma once
// Sets up the alerts of a recovered node, where the catalog has none.
#include "node/cli/context.hpp"

#include <filesystem>
#include <iosfwd>
#include <map>

namespace weir::cli {

/// Asks at `terminal`, which may be null, for the URLs that neither the file `config` nor the `recovered` settings
/// have, and adds them to the file. Then it names the ways to alert that are still missing. `config` is empty for a
/// node without a known configuration file.
void set_up_alerts(context& c, const std::filesystem::path& config, const std::map<std::string, std::string>& recovered,
                   std::istream* terminal);

} // namespace weir::cli
