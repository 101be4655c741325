#pragma once
// Generates the Cap'n Proto methods of the operation table, and the C++ client's calls. It does not use the generated
// files, so it works while they are stale.
#include "messages/types/result.hpp"

#include <map>
#include <string>
#include <string_view>

namespace weir::rpc {

inline constexpr const char* ordinal_file_path = "messages/rpc/operations.ordinals";

/// Takes the text of the ordinal file. Returns the files by their path in the repository, that one included.
result<std::map<std::string, std::string>> generate_files(std::string_view ordinals);

} // namespace weir::rpc
