#pragma once
// The data folder's copy of the configuration that `weir init` wrote. A start without that file, as with `weir node
// --data DIR`, applies the copy below its other settings. A start with the file renews the copy, and so follows edits.
#include "node/config/options.hpp"

#include <filesystem>

namespace weir {

/// Does nothing for a folder without a copy. It leaves `into.data` alone, because the folder may have moved.
status apply_folder_settings(const std::filesystem::path& data, node_options& into);
/// `text` is that of the configuration file.
status save_folder_settings(const std::filesystem::path& data, const std::string& text);

} // namespace weir
