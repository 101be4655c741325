#include "actors/deals/maker/estimate.hpp"

#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/pieces/by_copies.hpp"
#include "actors/model/pieces/encrypted_plan.hpp"
#include "actors/model/pieces/piece_room.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/costs.hpp"
#include "storage/encrypted/outer_layout.hpp"

#include <set>

namespace weir {

namespace {

constexpr std::uint64_t car_header_bytes = 59; ///< with one SHA-256 CID as root
constexpr std::uint64_t car_frame_bytes = 39;  ///< length and CID before each block
constexpr std::uint64_t link_bytes = 64;       ///< a link in a UnixFS node, with a short name
constexpr std::uint64_t chunk_bytes = 1 << 20;

/// Pieces of the same size that get the same providers.
struct piece_batch {
  std::uint64_t count = 0;
  std::uint64_t padded_size = 0;
  std::uint64_t payload = 0; ///< of each
  bool is_aggregate = false;
};

/// Each content has one pseudo-block with the size of all of its frames.
std::vector<piece_batch> batches_for(const std::vector<content_blocks>& contents, const piece_options& options) {
  const auto room = options.max_piece / 128 * 127;
  piece_batch full{0, options.max_piece, room};
  std::vector<planned_segment> segments;
  std::set<cid> seen;
  std::uint64_t shared = 0;
  for (const auto& c : contents) {
    if (!seen.insert(c.root).second)
      continue;
    const auto size = car_header_bytes + c.blocks[0].size;
    full.count += (size - 1) / room;
    if (size >= std::min(shared_below, room)) {
      segments.push_back({{}, {}, (size - 1) % room + 1});
      continue;
    }
    if (closes_shared_segment(shared, size, options))
      segments.push_back({{}, {}, std::exchange(shared, 0)});
    shared += size;
  }
  if (shared != 0)
    segments.push_back({{}, {}, shared});
  std::vector<piece_batch> batches;
  if (full.count != 0)
    batches.push_back(full);
  for (const auto& planned : fill_pieces(std::move(segments), options)) {
    piece_room measure{options};
    std::uint64_t payload = 0;
    for (const auto& s : planned) {
      measure.add(s);
      payload += s.car_size;
    }
    batches.push_back({1, measure.size(), payload, planned.size() > 1});
  }
  return batches;
}

/// The same for encrypted pieces. `blocks` has the number of blocks of each content.
std::vector<piece_batch> encrypted_batches_for(const std::vector<content_blocks>& contents,
                                               const std::map<content_id, std::uint64_t>& blocks,
                                               const piece_options& options) {
  constexpr std::uint64_t block_offset_bytes = 40, car_root_bytes = 42, fixed_bytes = 1024 + typical_name_size;
  const auto room = std::max(encrypted::max_plain_size(options.max_piece), 2 * fixed_bytes) - fixed_bytes;
  piece_batch full{0, options.max_piece, options.max_piece / 128 * 127};
  std::vector<plain_measure> items;
  std::set<cid> seen;
  for (const auto& c : contents) {
    if (!seen.insert(c.root).second) {
      items.push_back({.names = typical_name_size});
      continue;
    }
    const auto size = std::max<std::uint64_t>(c.blocks[0].size + blocks.at(c.content) * block_offset_bytes, 1);
    full.count += (size - 1) / room;
    items.push_back({car_root_bytes, (size - 1) % room + 1, 0, typical_name_size});
  }
  std::vector<piece_batch> batches;
  if (full.count != 0)
    batches.push_back(full);
  for (const auto& chosen : distribute_encrypted(items, options)) {
    plain_measure sum;
    for (const auto i : chosen)
      sum = sum + items[i];
    batches.push_back({1, sum.padded_size(options), encrypted::outer_size(sum.plain_size())});
  }
  return batches;
}

struct estimator {
  const records::reader& state;
  const estimate_settings& settings;
  std::vector<provider> known;
  cost_estimate sum;
  warm::price_list prices{};
  std::set<address> with_set{}; ///< the warm providers whose set's fee is paid anyway

  /// The pieces may be ready at different times, so each counts with a call of its own.
  void add_warm_copies(const address& provider, std::uint64_t count, std::uint64_t size) {
    sum.rent = sum.rent.value_or(token_amount{}) + warm::monthly_rent(prices.per_tib_month, count * size);
    sum.fees = sum.fees + warm::addition_fees(prices, 1) * token_amount{count};
    sum.warm_copies += count;
    if (!with_set.insert(provider).second)
      return;
    ++sum.new_sets;
    sum.rent = *sum.rent + prices.per_set_month;
    sum.fees = sum.fees + prices.create_fee;
  }

  void add(const piece_batch& batch, const deal_terms& terms, std::uint32_t copies, bool padding_allowed) {
    const auto unpadded = warm::stored_size(batch.padded_size, batch.payload, batch.is_aggregate || !terms.warm);
    sum.copies = std::max(sum.copies, copies);
    sum.pieces += batch.count;
    sum.padded_size += batch.count * batch.padded_size;
    sum.padding += batch.count * (unpadded - batch.payload);
    sum.needs_approval |= settings.pieces.approve_padding && !terms.warm && !padding_allowed
                          && is_mostly_padding(batch.payload, batch.padded_size);
    selection_request wanted{{}, batch.padded_size, copies, {}, false, terms};
    wanted.terms.trusted.insert(wanted.terms.trusted.end(), with_set.begin(), with_set.end());
    auto answer = accounts::choose_unsuspended(state, std::move(wanted), known, settings.limits, settings.now);
    const token_amount epochs{static_cast<std::uint64_t>(settings.policy.duration)};
    for (const auto& p : answer.chosen) {
      auto cost = price_per_epoch(p.price, batch.padded_size) * epochs * token_amount{batch.count};
      auto& share = sum.providers[p.id];
      share = {p.price, share.cost + cost};
      sum.cost = sum.cost + cost;
      sum.upload_bytes += batch.count * unpadded;
      if (terms.warm)
        add_warm_copies(p.id, batch.count, unpadded);
    }
    if (answer.chosen.size() < copies) {
      auto why = lack_of_providers(answer, copies, copies);
      sum.problem = {why.code, why.message};
    }
  }

  void add(const packing_group& group, const piece_options& options) {
    std::vector<content_blocks> sizes;
    std::map<content_id, std::uint32_t> copies;
    std::map<content_id, std::uint64_t> blocks;
    std::set<content_id> allowing;
    for (const auto& c : group.contents) {
      sizes.push_back({c.id, c.cid, {{c.cid, c.dag_size + c.blocks * car_frame_bytes}}});
      copies[c.id] = c.copies;
      blocks[c.id] = c.blocks;
      if (c.allow_padding)
        allowing.insert(c.id);
    }
    for (const auto& together : by_copies(std::move(sizes), copies, options)) {
      std::uint32_t most = 0;
      bool allowed = false;
      for (const auto& c : together) {
        most = std::max(most, copies[c.content]);
        allowed |= allowing.contains(c.content);
      }
      const auto batches = needs_encryption(group.contents[0]) ? encrypted_batches_for(together, blocks, options)
                                                               : batches_for(together, options);
      for (const auto& batch : batches)
        add(batch, group.terms, most, allowed);
    }
  }
};

} // namespace

result<cost_estimate> estimate_cost(const records::reader& state, const std::vector<content>& contents,
                                    const estimate_settings& settings) {
  return estimate_batches(state, {&contents, 1}, settings);
}

result<cost_estimate> estimate_batches(const records::reader& state, std::span<const std::vector<content>> batches,
                                       const estimate_settings& settings) {
  estimator e{state, settings, {}, {}};
  WEIR_CHECK(state.each<provider>([&](const stored<provider>& p) { e.known.push_back(p.value); }));
  WEIR_CHECK(state.each<warm::account_record>(
      [&](const stored<warm::account_record>& a) { e.prices = warm::prices_of(a.value); }));
  WEIR_CHECK(state.each<warm::set_record>([&](const stored<warm::set_record>& s) {
    if (s.value.takes_pieces() && (s.value.data_set != 0 || !s.value.fees.empty()))
      e.with_set.insert(s.value.provider);
  }));
  WEIR_TRY(auto sizer, piece_sizer::load(state, settings.pieces, settings.limits, settings.now));
  for (const auto& contents : batches)
    for (const auto& group : group_by_providers(contents))
      e.add(group, sizer.for_packing(group.terms, group.copies));
  return std::move(e.sum);
}

content content_of_size(std::uint64_t size, std::uint64_t files) {
  content c;
  c.size = size;
  c.blocks = files + (size == 0 ? 0 : (size - 1) / chunk_bytes);
  c.dag_size = size + (c.blocks > 1 ? c.blocks * link_bytes : 0);
  return c;
}

} // namespace weir
