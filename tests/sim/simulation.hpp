#pragma once
// One run, from `weir init` to the last day.
#include <cstdint>
#include <filesystem>

namespace weir::sim {

/// Returns the seed's plan as text. A broken rule ends the process, and so must the caller, because the threads of the
/// run never end.
std::string simulate(std::uint64_t seed, int days, bool has_vaults, const std::filesystem::path& folder);

} // namespace weir::sim
