#pragma once
// What storing contents would cost at the recorded asks. Uses the rules of packing and selection, with CAR sizes
// derived from each content's `dag_size` and `blocks` instead of its bytes. Gas is not included.
#include "actors/filecoin/deals/maker/estimated_pieces.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/store/pieces/bucket_packing.hpp"
#include "messages/types/datasets.hpp"

#include <span>

namespace weir {

struct cost_estimate {
  struct share {
    token_amount price; ///< the ask, per GiB and epoch
    token_amount cost;
  };
  std::uint32_t copies = 0; ///< the most that a piece needs
  std::uint64_t pieces = 0;
  std::uint64_t padded_size = 0;  ///< of one copy of all pieces
  std::uint64_t padding = 0;      ///< zeros in one copy, unpadded bytes
  std::uint64_t upload_bytes = 0; ///< that the node sends. Warm providers pull further copies from each other.
  token_amount cost;              ///< of the chosen providers, for the whole duration
  std::map<address, share> providers;
  bool needs_approval = false;
  std::optional<token_amount> rent; ///< of warm copies, attoUSDFC per month, with the fees of the sets that they add
  token_amount fees;                ///< of adding the warm copies and creating their sets
  std::uint64_t warm_copies = 0, new_sets = 0;
  std::uint64_t market_bytes = 0, rented_bytes = 0; ///< that are paid for, of all copies
  weir::problem problem;                            ///< too few providers: the sums cover only those that were found
};

struct estimate_settings {
  piece_options pieces;
  selection_limits limits;
  deal_policy policy;
  epoch now;
  bucket_policy buckets{};
  bool assumes_warm_providers = false; ///< prices warm copies without choosing their providers
};

/// The sum for groups of contents that are packed one after the other.
result<cost_estimate> estimate_batches(const records::reader& state, std::span<const std::vector<content>> batches,
                                       const estimate_settings& settings);

/// For files that are stored as separate contents, with the choices and copies of `like`.
result<cost_estimate> estimate_files(const records::reader& state, const content& like, std::vector<file_class> files,
                                     const estimate_settings& settings);

/// For the CARs of a data set and of its index, with the providers and copies of `like`. errc::precondition while no
/// CAR is planned.
result<cost_estimate> estimate_dataset(const records::reader& state, const content& like, const dataset& set,
                                       const estimate_settings& settings);

} // namespace weir
