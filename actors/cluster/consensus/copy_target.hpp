#pragma once
// An erasure takes records out of the journal, so a copy of it is incomplete until it has passed their deletion. A
// member that evaluated preconditions in that state would get other answers than the rest. It therefore applies no log
// entry before it has copied up to the head that its source had. That revision is kept in the records' folder.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"

#include <filesystem>

namespace weir::cluster {

/// 0 if nothing was copied.
result<revision> read_copy_target(const std::filesystem::path& records);
status write_copy_target(const std::filesystem::path& records, revision target);

} // namespace weir::cluster
