#pragma once
// Piece sizes that suit the eligible providers' asks, and the rule for too much padding.
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"

namespace weir {

/// Derives size limits for a piece from the provider records of one snapshot.
class piece_sizer {
public:
  static result<piece_sizer> load(const records::reader& state, const piece_options& options,
                                  const selection_limits& limits, epoch now);

  /// The node's options, narrowed to the sizes that `copies` operators take, or as many operators as possible. On a
  /// slow link the maximum falls to what one transfer can send in time, but not below the providers' minimum.
  piece_options for_packing(const deal_terms& terms, std::uint32_t copies) const;
  /// Whether any provider would take such a piece, of any size.
  bool has_providers(const deal_terms& terms) const { return best_range(terms, 1, options_.min_piece).operators > 0; }
  /// Options under which more operators take the data than take a piece of `padded_size`, if there are any.
  std::optional<piece_options> for_repacking(const deal_terms& terms, std::uint32_t copies,
                                             std::uint64_t padded_size) const;

private:
  struct size_range {
    piece_options options;
    std::size_t operators = 0; ///< at most the number of copies
  };
  size_range best_range(const deal_terms& terms, std::uint32_t copies, std::uint64_t from) const;

  std::vector<provider> known_;
  operator_groups operators_;
  piece_options options_;
  selection_limits limits_;
  epoch now_;
};

/// More than 90 % of what a provider downloads would be zeros.
bool is_mostly_padding(std::uint64_t payload_size, std::uint64_t padded_size);

} // namespace weir
