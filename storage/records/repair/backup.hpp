#pragma once
// Copies the records of a store that is in use. It is the copy of state_copy.cpp, without the history.
#include "storage/records/store.hpp"

namespace weir::records {

/// Writes the shared records of one revision into an empty folder, which `record_store::open` then accepts, and returns
/// that revision. The journal and the local tables are left out. errc::cancelled once `stop` returns true.
result<revision> write_backup(const record_store& from, const std::filesystem::path& folder,
                              const std::function<bool()>& stop);

} // namespace weir::records
