#pragma once
// Which kind of storage a data set gets, and how large its CARs can be there. The preparation, the replication, the
// lookup of providers and the estimates all ask here, before any work starts.
#include "actors/model/datasets/dataset_options.hpp"
#include "actors/model/encryption/archive_context.hpp"

namespace weir::datasets {

/// Returns `market` or `warm`: the `choice`, or else the owner's, or else the node's.
result<storage_choice> resolve_storage(const records::reader& state, const archive_context* archive,
                                       const owner_id& owner, storage_choice choice);
/// That of its replication, or the one that a new replication would get.
result<storage_choice> storage_of(const records::reader& state, const archive_context* archive, const dataset& set);

struct deal_sizes {
  std::uint64_t standard = 0; ///< of a preparation that names none
  std::uint64_t max = 0;      ///< that the providers take; 0 for the market, whose providers differ
};
/// `storage` is resolved.
result<deal_sizes> deal_sizes_for(const records::reader& state, storage_choice storage);
/// The deal size of a request, whose sizes are 0 where it names none.
std::uint64_t choose_deal_size(const deal_sizes& sizes, const dataset& wanted, std::uint64_t piece_size);
/// Empty unless the completed request allows CARs that the providers do not take.
std::string deal_size_warning(const deal_sizes& sizes, const dataset& wanted);

} // namespace weir::datasets
