#include "actors/filecoin/deals/maker/estimate.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/pieces/by_copies.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/costs.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/pieces/piece_file.hpp"

#include <set>

namespace weir {

namespace {

struct estimator {
  const records::reader& state;
  const estimate_settings& settings;
  piece_sizer sizer;
  std::vector<provider> known{};
  cost_estimate sum{};
  warm::price_list prices{};
  std::set<address> with_set{}; ///< the warm providers whose set's fee is paid anyway

  static result<estimator> load(const records::reader& state, const estimate_settings& settings) {
    WEIR_TRY(auto sizer, piece_sizer::load(state, settings.pieces, settings.limits, settings.now));
    estimator e{state, settings, std::move(sizer)};
    WEIR_CHECK(state.each<provider>([&](const stored<provider>& p) { e.known.push_back(p.value); }));
    WEIR_CHECK(state.each<warm::account_record>(
        [&](const stored<warm::account_record>& a) { e.prices = warm::prices_of(a.value); }));
    WEIR_CHECK(state.each<warm::set_record>([&](const stored<warm::set_record>& s) {
      if (s.value.takes_pieces() && (s.value.data_set != 0 || !s.value.fees.empty()))
        e.with_set.insert(s.value.provider);
    }));
    return e;
  }

  /// The pieces may be ready at different times, so each counts with a call of its own.
  void add_warm_copy(const piece_sums& pieces, bool needs_set) {
    sum.rent = sum.rent.value_or(token_amount{}) + warm::monthly_rent(prices.per_tib_month, pieces.transfer);
    sum.fees = sum.fees + warm::addition_fees(prices, 1) * token_amount{pieces.count};
    sum.warm_copies += pieces.count;
    sum.rented_bytes += pieces.transfer;
    if (!needs_set)
      return;
    ++sum.new_sets;
    sum.rent = *sum.rent + prices.per_set_month;
    sum.fees = sum.fees + prices.create_fee;
  }

  void add_copies(std::uint64_t padded_size, const piece_sums& pieces, const deal_terms& terms, std::uint32_t copies) {
    if (terms.warm && settings.assumes_warm_providers) {
      for (std::uint32_t copy = 0; copy < copies; ++copy)
        add_warm_copy(pieces, copy >= with_set.size() + sum.new_sets);
      sum.upload_bytes += pieces.transfer;
      return;
    }
    selection_request wanted{{}, padded_size, copies, {}, false, terms};
    wanted.terms.trusted.insert(wanted.terms.trusted.end(), with_set.begin(), with_set.end());
    auto answer = accounts::choose_unsuspended(state, std::move(wanted), known, settings.limits, settings.now);
    const token_amount epochs{static_cast<std::uint64_t>(settings.policy.duration)};
    for (const auto& p : answer.chosen) {
      auto cost = price_per_epoch(p.price, padded_size) * epochs * token_amount{pieces.count};
      auto& share = sum.providers[p.id];
      share = {p.price, share.cost + cost};
      sum.cost = sum.cost + cost;
      if (terms.warm)
        add_warm_copy(pieces, with_set.insert(p.id).second);
      else
        sum.market_bytes += padded_size * pieces.count;
    }
    sum.upload_bytes += pieces.transfer * std::min<std::size_t>(answer.chosen.size(), terms.warm ? 1 : copies);
    if (answer.chosen.size() < copies) {
      auto why = lack_of_providers(answer, copies, copies);
      sum.problem = {why.code, why.message};
    }
  }

  void add(const estimated_pieces& all, const deal_terms& terms, std::uint32_t copies, bool padding_allowed) {
    sum.copies = std::max(sum.copies, copies);
    for (const auto& [padded_size, pieces] : all.by_padded_size) {
      sum.pieces += pieces.count;
      sum.padded_size += pieces.count * padded_size;
      sum.padding += (terms.warm ? pieces.transfer : pieces.count * unpadded_size_of(padded_size)) - pieces.payload;
      sum.needs_approval |=
          settings.pieces.approve_padding && !terms.warm && !padding_allowed && pieces.has_mostly_padding;
      add_copies(padded_size, pieces, terms, copies);
    }
  }

  void add(const packing_group& group) {
    const auto options = sizer.for_packing(group.terms, group.copies);
    std::vector<content_blocks> sizes;
    std::map<content_id, std::uint32_t> copies;
    for (const auto& c : group.contents) {
      sizes.push_back({c.id, c.cid, {{c.cid, c.dag_size}}, {}, 0, static_cast<std::uint32_t>(sizes.size())});
      copies[c.id] = c.copies;
    }
    for (const auto& together : by_copies(std::move(sizes), copies, options)) {
      std::uint32_t most = 0;
      bool allowed = false;
      std::set<cid> seen;
      std::vector<sized_content> contents;
      for (const auto& each : together) {
        const auto& c = group.contents[each.number];
        most = std::max(most, c.copies);
        allowed |= c.allow_padding;
        contents.push_back({c.dag_size, c.blocks, !seen.insert(c.cid).second});
      }
      add(pieces_of_contents(contents, needs_encryption(group.contents[0]), options), group.terms, most, allowed);
    }
  }
};

} // namespace

result<cost_estimate> estimate_batches(const records::reader& state, std::span<const std::vector<content>> batches,
                                       const estimate_settings& settings) {
  WEIR_TRY(auto e, estimator::load(state, settings));
  for (const auto& contents : batches)
    for (const auto& group : group_by_providers(contents))
      e.add(group);
  return std::move(e.sum);
}

result<cost_estimate> estimate_files(const records::reader& state, const content& like, std::vector<file_class> files,
                                     const estimate_settings& settings) {
  WEIR_TRY(auto e, estimator::load(state, settings));
  const auto terms = terms_for(like.providers);
  const auto options = e.sizer.for_packing(terms, like.copies);
  e.add(pieces_of_files(std::move(files), needs_encryption(like), options, settings.buckets), terms, like.copies,
        false);
  return std::move(e.sum);
}

/// A replication pads a small CAR to the providers' minimum. A CAR that is only planned counts with its files' size.
result<cost_estimate> estimate_dataset(const records::reader& state, const content& like, const dataset& set,
                                       const estimate_settings& settings) {
  WEIR_TRY(auto e, estimator::load(state, settings));
  const auto terms = terms_for(like.providers);
  const auto min_piece = std::min(e.sizer.for_packing(terms, like.copies).min_piece, set.deal_size);
  estimated_pieces pieces;
  std::set<cid> seen;
  const auto add_car = [&](const cid& id) -> status {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (p && seen.insert(id).second)
      pieces.add(std::max(p->value.padded_size, min_piece), p->value.payload_size, false);
    return {};
  };
  WEIR_TRY(const auto generations, datasets::generations_of(state, set.id));
  for (const auto& g : generations)
    if (g.value.done())
      WEIR_CHECK(add_car(g.value.piece));
    else
      pieces.add(std::max(piece_size_for(g.value.bytes), min_piece), g.value.bytes, false);
  WEIR_TRY(const auto index, set.index_content.value.empty() ? content_places{} : places_of(state, set.index_content));
  for (const auto& at : index.parts)
    WEIR_CHECK(add_car(at.piece));
  if (pieces.by_padded_size.empty())
    return fail(errc::precondition, "The data set has no CARs yet. Wait for its scan, or estimate its source folder.",
                set.name);
  e.add(pieces, terms, like.copies, false);
  return std::move(e.sum);
}

} // namespace weir
