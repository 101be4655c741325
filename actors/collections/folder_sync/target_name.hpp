#pragma once
// The rule for the name of a collection that `weir sync`, a folder job or a backup creates.
#include "messages/types/result.hpp"

#include <functional>
#include <string>

namespace weir::folder_sync {

/// errc::invalid_argument if the commands that read take the new name as a folder or a time of an existing collection.
/// The new collection would hide that.
status check_new_target(const std::string& name, const std::function<result<bool>(const std::string&)>& has_collection);

} // namespace weir::folder_sync
