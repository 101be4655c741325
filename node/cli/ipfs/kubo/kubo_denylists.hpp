#pragma once
#include "node/cli/ipfs/kubo/import_kubo.hpp"

#include <filesystem>

namespace weir::cli {

/// Sends the node every denylist that a Kubo with this repository applies on this machine. Returns their number.
result<std::uint64_t> copy_kubo_denylists(context& c, const std::filesystem::path& repository);

} // namespace weir::cli
