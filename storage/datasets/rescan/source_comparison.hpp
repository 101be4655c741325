#pragma once
// The first step of a rescan: finds the changes of the source that need no CAR, and writes them to a new path list.
// These are files whose bytes are stored already, and with `drops_vanished` the paths that are gone. The scan that
// follows finds those files in its catalog, and plans only the rest. Memory does not depend on the number of files.
#include "storage/datasets/scanner.hpp"

namespace weir::datasets {

struct deletion_options {
  bool drops_vanished = false;
  bool allow_empty = false;    ///< also from folders that have no files left; see storage/support/deletion_guard.hpp
  bool drops_excluded = false; ///< also the paths that the source's exclusion leaves out, without that guard
};

struct source_comparison {
  cid path_list;       ///< replaces the one in `cars`; empty if that one stays
  skip_report skipped; ///< the folders whose paths the guard has kept
};

/// The list is durable when this returns. It leaves other lists in the folder, which nothing refers to.
/// A folder whose files were all found elsewhere does not look unmounted.
/// Paths at or below an entry that cannot be read are never dropped. errc::precondition if the source has no files
/// left.
result<source_comparison> compare_source(const scan_options& source, const std::vector<catalog_car>& cars,
                                         deletion_options deletion, const interruption& check);

} // namespace weir::datasets
