#pragma once
// Makes a place a vault, or takes over a vault that the same seed has written.
#include "actors/recovery/vaults/vault_requests.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace weir::vaults {

inline constexpr std::size_t max_vaults = 16;

struct created_vault {
  vault record;
  std::vector<std::string> warnings{};
};

/// Whether a folder is missing but can be created, is empty, or looks like a vault. It writes nothing.
status check_vault_folder(const std::filesystem::path& folder);

/// Blocks, and commits nothing. `data` is the node's folder.
result<created_vault> create_vault(const domain& env, const std::filesystem::path& data,
                                   const add_vault_request& request);

} // namespace weir::vaults
