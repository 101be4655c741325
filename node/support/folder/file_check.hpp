#pragma once
// Checks and repairs the files of a data folder beside its records, blocks and pieces.
#include "storage/filecoin/keystore.hpp"
#include "storage/records/reader.hpp"

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace weir {

struct damaged_file {
  std::string file; ///< relative to the data folder
  std::string message, remedy;
};
using damaged_files = std::vector<damaged_file>;

/// Whether the keys are encrypted with a passphrase or key file of the operator.
bool needs_passphrase(const std::filesystem::path& data);

/// Checks the files that need no records. If `passphrase` is needed and empty, it skips what that would open.
damaged_files check_folder_files(const std::filesystem::path& data, const filecoin::key_secret& passphrase = {});
/// Checks the keys of the addresses and IPNS names in the records. `keys` may be null. Records that cannot be read are
/// skipped, because the check of the records reports them.
damaged_files check_key_files(const std::filesystem::path& data, const records::reader& state,
                              const filecoin::keystore* keys);

/// Rewrites `version` and `blocks/SHARDING`, without which the folder does not open. `report` gets a sentence about
/// each.
status repair_format_files(const std::filesystem::path& data, const std::function<void(const std::string&)>& report);
/// Moves the damaged files aside that the node writes again by itself. Returns a sentence about each.
result<std::vector<std::string>> repair_files(const std::filesystem::path& data);

/// Adds the remedy to the error of a start that a damaged file has stopped.
error with_file_remedy(const std::filesystem::path& data, error failure);

} // namespace weir
