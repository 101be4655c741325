#pragma once
// Reads the names of contents from the records, for name lists.
#include "storage/encrypted/name_list.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// What the indexes say about the names of a content.
struct indexed_names {
  std::string first;         ///< the key of its first entry, or else of its first old version; empty if it has neither
  bool is_one_entry = false; ///< it has no other name than that entry
};

/// One for each of the contents, which must be distinct.
result<std::vector<indexed_names>> find_names(const records::reader& state, std::span<const content_id> ids);

/// Visits the current entries of a content and then its old versions, until `visit` returns false.
status each_name_of(const records::reader& state, const content_id& id, const indexed_names& names,
                    const std::function<result<bool>(const encrypted::listed_name&)>& visit);

result<std::string> listed_collection_line(const records::reader& state, const collection_id& id);

} // namespace weir
