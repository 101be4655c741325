#pragma once
// Tests of a data folder's contents that need no lock and write nothing.
#include "messages/types/cid.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>

namespace weir {

/// The folder that `mkfs` creates in a new file system.
inline constexpr std::string_view lost_and_found = "lost+found";

/// Whether the folder is missing, or has nothing but `lost+found`. One that cannot be listed is not blank.
inline bool is_blank_folder(const std::filesystem::path& folder) {
  std::error_code code;
  for (std::filesystem::directory_iterator at{folder, code}, end; !code && at != end; at.increment(code))
    if (at->path().filename() != lost_and_found)
      return false;
  return !code || code == std::errc::no_such_file_or_directory;
}

/// Whether the text has the form of the file `network`: a line with a name, and optionally a line with a CID.
inline bool is_network_text(std::string_view text) {
  const auto name = text.substr(0, text.find('\n'));
  if (name.empty() || !text.ends_with('\n') || std::ranges::any_of(name, [](unsigned char c) { return c < ' '; }))
    return false;
  const auto genesis = text.substr(name.size() + 1);
  return genesis.size() <= 1 || cid::parse(genesis.substr(0, genesis.size() - 1)).ok();
}

} // namespace weir
