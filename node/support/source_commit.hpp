#pragma once
// The commit that the program was built from. cmake/write_commit.cmake generates the definition.

namespace weir {

/// Returns the commit's hash, with "-dirty" if tracked files had uncommitted changes. Returns "unknown" if the sources
/// were neither a git checkout nor made by `git archive`.
const char* source_commit();

} // namespace weir
