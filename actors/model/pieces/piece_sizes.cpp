#include "actors/model/pieces/piece_sizes.hpp"

#include "actors/model/transfers/transfer_demand.hpp"

#include <algorithm>
#include <bit>

namespace weir {

namespace {

/// Well below the limit, so that an upload can share the link, and a cut one loses little.
constexpr std::chrono::seconds planned_upload_time = std::chrono::minutes{10};
/// Each piece has a fee. This is far above the minimum of Curio.
constexpr std::uint64_t min_shrunk_warm_piece = 16 << 20;

std::uint64_t link_rate_of(const piece_options& options) {
  return options.link_rate ? options.link_rate() : 0;
}

/// Lowers `sizes.max_piece` to what the link sends in `time`, but not below `floor`.
piece_options fit_to_link(piece_options sizes, std::uint64_t rate, std::chrono::seconds time, std::uint64_t floor) {
  if (rate != 0 && rate < sizes.max_piece) {
    const auto fitting = std::bit_floor(rate * static_cast<std::uint64_t>(time.count()));
    sizes.max_piece = std::min(sizes.max_piece, std::max(fitting, std::bit_ceil(floor)));
  }
  return sizes;
}

} // namespace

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
  const auto rate = link_rate_of(options_);
  if (terms.warm) // the providers take any size, and zeros are not sent
    return fit_to_link({.max_piece = std::min(options_.max_piece, max_warm_piece), .dense = true}, rate,
                       planned_upload_time, min_shrunk_warm_piece);
  // Where padding costs nothing, leave room for more copies later.
  auto wanted = options_.follow_asks ? copies : std::max(copies, default_copies);
  const auto sizes = best_range(terms, wanted, options_.min_piece).options;
  return fit_to_link(sizes, rate, max_download_time, sizes.min_piece);
}

std::optional<piece_options> piece_sizer::for_repacking(const deal_terms& terms, std::uint32_t copies,
                                                        std::uint64_t padded_size) const {
  if (terms.warm) {
    auto sizes = for_packing(terms, copies);
    const bool is_too_large =
        padded_size > max_warm_piece || is_too_large_to_upload(padded_size, link_rate_of(options_));
    return is_too_large && sizes.max_piece < padded_size ? std::optional{std::move(sizes)} : std::nullopt;
  }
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
