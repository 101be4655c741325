#pragma once
// A part has the final values of the rows that changed in its time. Without an earlier part, a row can lack the
// records that it refers to.
#include "actors/recovery/rebuild/batch_writer.hpp"

namespace weir::recovery {

/// Makes every content loose, because a member may lack its group or disagree with it. The node groups them again.
status dissolve_groups(batch_writer& writer);
/// Removes the records that refer to missing ones.
status erase_dangling_records(batch_writer& writer);
/// Counts the entries and versions again, and restores the row that finds the collection by its name. A path whose
/// newest version is missing gets the one before it.
status repair_collection(batch_writer& writer, collection repaired);

} // namespace weir::recovery
