#pragma once
// Makes a place a vault, or takes over a vault that the same seed has written.
#include "actors/vaults/vault_requests.hpp"
#include "storage/vault/vault_store.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace weir::vaults {

inline constexpr std::size_t max_vaults = 16;

struct created_vault {
  vault record;
  std::vector<std::string> warnings{};
  bool is_known = false;    ///< the node has this vault, which has moved or is filled again
  std::string protection{}; ///< see `vault_store::examine`
};

/// Whether a folder is missing but can be created, is empty, or looks like a vault. It writes nothing.
status check_vault_folder(const std::filesystem::path& folder);

/// The node's folder `data`, or the source of a backup, if it is on the file system of the place. Blocks.
result<std::string> find_shared_disk(const domain& env, const records::reader& state, const std::filesystem::path& data,
                                     const place_state& place);

/// Blocks, and commits nothing. `data` is the node's folder.
result<created_vault> create_vault(const domain& env, const std::filesystem::path& data,
                                   const add_vault_request& request);

} // namespace weir::vaults
