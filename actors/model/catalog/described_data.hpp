#pragma once
// What the catalog's own pieces take from the data that has terms of its own: data sets, CAR files and FFS CIDs. No
// piece of such data carries a part, and the record of such a piece has no target.
#include "messages/types/records.hpp"
#include "storage/records/reader.hpp"

namespace weir::recovery {

/// The most copies that such data wants, but at most `default_copies`. 0 if there is none.
result<std::uint32_t> copies_of_own_terms(const records::reader& state);

struct marker_terms {
  bool is_warm = false;
  std::vector<address> providers; ///< empty: any
  bool allows_padding = false;
};

/// The terms of the replications. The operator's approval of their padding always counts. Their kind and their criteria
/// count only without `has_bucket_data`. `storage` is the catalog's setting, and `is_warm_node` the node's.
result<marker_terms> terms_of_marker(const records::reader& state, storage_choice storage, bool is_warm_node,
                                     bool has_bucket_data, std::uint32_t copies, epoch now);

} // namespace weir::recovery
