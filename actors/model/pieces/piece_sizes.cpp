#include "actors/model/pieces/piece_sizes.hpp"

#include <algorithm>

namespace weir {

result<piece_sizer> piece_sizer::load(const records::reader& state, const piece_options& options,
                                      const selection_limits& limits, epoch now) {
  piece_sizer sizer;
  WEIR_CHECK(state.each<provider>([&](const records::stored<provider>& p) { sizer.known_.push_back(p.value); }));
  sizer.operators_ = operator_groups{sizer.known_};
  sizer.options_ = options;
  sizer.limits_ = limits;
  sizer.now_ = now;
  return sizer;
}

/// The first run of sizes, from `from` upwards, that reaches the most operators.
piece_sizer::size_range piece_sizer::best_range(const deal_terms& terms, std::uint32_t copies,
                                                std::uint64_t from) const {
  size_range best{options_, 0};
  for (auto size = from; size != 0 && size <= options_.max_piece; size *= 2) {
    selection_request wanted{{}, size, copies, {}, terms.verified, terms};
    auto reached = std::min<std::size_t>(copies, operators_taking(wanted, known_, operators_, limits_, now_));
    if (reached > best.operators) {
      best.operators = reached;
      best.options.min_piece = best.options.max_piece = size;
    } else if (reached == best.operators && best.options.max_piece == size / 2) {
      best.options.max_piece = size;
    }
  }
  if (!options_.follow_asks)
    best.options.max_piece = options_.max_piece;
  return best;
}

piece_options piece_sizer::for_packing(const deal_terms& terms, std::uint32_t copies) const {
  if (terms.warm) // the providers take any size, and zeros are not sent
    return {.max_piece = std::min(options_.max_piece, max_warm_piece), .dense = true};
  // Where padding costs nothing, leave room for more copies later.
  auto wanted = options_.follow_asks ? copies : std::max(copies, default_copies);
  return best_range(terms, wanted, options_.min_piece).options;
}

std::optional<piece_options> piece_sizer::for_repacking(const deal_terms& terms, std::uint32_t copies,
                                                        std::uint64_t padded_size) const {
  if (terms.warm)
    return padded_size > max_warm_piece ? std::optional{for_packing(terms, copies)} : std::nullopt;
  auto larger = best_range(terms, copies, padded_size);
  auto any = best_range(terms, copies, options_.min_piece);
  if (any.operators > larger.operators && any.options.max_piece < padded_size)
    return any.options;
  if (larger.operators > 0 && larger.options.min_piece > padded_size)
    return larger.options;
  return std::nullopt;
}

bool is_mostly_padding(std::uint64_t payload_size, std::uint64_t padded_size) {
  return payload_size * 10 < padded_size / 128 * 127;
}

} // namespace weir
