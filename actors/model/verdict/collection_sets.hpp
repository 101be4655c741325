#pragma once
// The current files of a collection, by the sets of their contents.
#include "storage/records/groups/set_counts.hpp"

namespace weir {

/// Visits each set that has a current entry, until `visit` returns false. The sample of a group need not be in the
/// collection. A removed content appears as `content_of_entry` gives it.
status
each_entry_set(const records::reader& state, const collection_id& id,
               const std::function<result<bool>(const records::content_set&, const records::collection_share&)>& visit);

/// Visits the collection's entries whose content is in the set, until `visit` returns false.
status each_entry_in_set(const records::reader& state, const collection_id& id, const records::content_set& set,
                         const std::function<result<bool>(const collection_entry&)>& visit);

/// Visits the contents that only old versions of the collection have, at or below `path`. A call stands for `count`
/// contents of the sample's set. With a path it reads each old version there.
using old_contents_visitor = std::function<status(const content& sample, std::uint64_t count, std::uint64_t dag_size)>;
status each_old_content(const records::reader& state, const collection_id& id, const std::string& path,
                        const old_contents_visitor& visit);

} // namespace weir
