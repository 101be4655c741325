#include "actors/store/pieces/bucket_packing.hpp"

#include "actors/model/buckets/succession.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/store/pieces/packed_before.hpp"
#include "actors/store/pieces/repacker.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/records/group_tables.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Bounds the transaction that completes the bucket: twice the contents of a full one.
constexpr std::size_t max_contents_with_joined = 32'768;

/// Adds the contents of waiting pieces, except for pieces that this order has already placed a content in.
status add_waiting_contents(const packing_context& context, const bucket_id& id, const built_pieces& placed,
                            std::size_t& room, packing_group& group) {
  WEIR_TRY(auto b, context.state.find<bucket>(id));
  if (!b || group.terms.own)
    return {};
  WEIR_TRY(auto waiting, joinable_pieces(context.state, b->value, group.contents[0]));
  for (const auto& p : waiting) {
    WEIR_TRY(auto contents, movable_contents(context.state, p));
    if (contents.size() > room || std::ranges::find(placed.pieces, p.cid, &piece::cid) != placed.pieces.end())
      continue;
    room -= contents.size();
    group.copies = std::max(group.copies, p.copies);
    for (auto& c : contents) {
      c.providers = p.providers;
      group.contents.push_back(std::move(c));
    }
  }
  return {};
}

/// The same bytes give the same piece, and a piece has one provider list.
result<bool> has_other_providers(const records::reader& state, const piece& made, const built_pieces& earlier) {
  if (auto twin = std::ranges::find(earlier.pieces, made.cid, &piece::cid); twin != earlier.pieces.end())
    return twin->providers != made.providers;
  WEIR_TRY(auto known, state.find<piece>(made.cid));
  return known && known->value.state != piece_state::retired && known->value.copies != 0
         && (made.providers != provider_filter{} || (made.copies != 0 && known->value.providers.is_warm()))
         && made.providers != known->value.providers;
}

status refuse_other_providers(const records::reader& state, const built_pieces& earlier, built_pieces& made) {
  for (const auto& p : made.pieces) {
    WEIR_TRY(bool conflict, has_other_providers(state, p, earlier));
    for (const auto& at : made.placements)
      if (conflict && at.piece == p.cid)
        made.refused.push_back(
            {at.content,
             fail(errc::precondition, "The same data is already stored as piece " + p.cid.text()
                                          + " with another list of providers or kind of storage. Remove one "
                                            "of the two contents, or add this one with that piece's choices.")});
  }
  return {};
}

/// The size of the largest piece that exists already for another kind of storage; 0 if there is none.
result<std::uint64_t> largest_of_other_kind(const records::reader& state, const built_pieces& earlier,
                                            const built_pieces& made) {
  std::uint64_t largest = 0;
  for (const auto& p : made.pieces) {
    WEIR_TRY(const bool conflict, has_other_providers(state, p, earlier));
    if (!conflict)
      continue;
    WEIR_TRY(const auto known, state.find<piece>(p.cid));
    const auto twin = std::ranges::find(earlier.pieces, p.cid, &piece::cid);
    const auto& theirs = twin != earlier.pieces.end() ? twin->providers : known.value().value.providers;
    if (theirs.is_warm() != p.providers.is_warm() || theirs.ipfs_indexing != p.providers.ipfs_indexing)
      largest = std::max(largest, p.padded_size);
  }
  return largest;
}

/// Bytes that are stored already in another kind of storage get pieces of another size, which have other CIDs.
result<built_pieces> pack_distinct(const packing_context& context, const build_pieces& order, piece_options options,
                                   const built_pieces& earlier) {
  constexpr int max_resizes = 2; // there are three kinds: market, warm, and warm with indexing
  for (int resizes = 0;; ++resizes) {
    WEIR_TRY(auto made, context.packer.pack(order, options));
    WEIR_TRY(const auto size, largest_of_other_kind(context.state, earlier, made));
    if (size == 0 || resizes == max_resizes || options.min_piece >= options.max_piece)
      return made;
    if (size < options.max_piece)
      options.min_piece = size * 2;
    else
      options.max_piece = size / 2;
  }
}

/// Places the contents that earlier pieces have, and groups the others.
result<std::vector<packing_group>> sort_contents(const packing_context& context, build_pieces& order,
                                                 built_pieces& out) {
  piece_dedup dedup{context.state, context.shelf, context.now, out, [&context] { return context.packer.go_on(); }};
  packing_groups groups;
  const auto sort = [&](content& c, bool is_stored, bool is_unique) -> status {
    WEIR_TRY(const bool is_placed, is_unique ? result<bool>{false} : dedup.place(c));
    if (is_placed)
      return {};
    if (auto& group = groups.group_of(c); is_stored && !group.contents.empty())
      group.ids.push_back(std::move(c.id));
    else
      group.contents.push_back(std::move(c));
    return {};
  };
  for (auto& c : std::exchange(order.contents, {}))
    WEIR_CHECK(sort(c, false, false));
  auto ids = std::exchange(order.ids, {});
  const auto is_unique = find_unique_contents(context.state, ids);
  std::vector<content_id> batch; // of the last content that was read; its members follow each other
  packing_group* of_batch = nullptr;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (is_unique[i] && std::ranges::binary_search(batch, ids[i])) {
      of_batch->ids.push_back(std::move(ids[i]));
      continue;
    }
    WEIR_TRY(auto c, context.state.find<content>(ids[i]));
    if (!c || c->value.state == content_state::removed)
      continue;
    if (is_unique[i] && !c->value.group.value.empty()) {
      of_batch = &groups.group_of(c->value);
      WEIR_TRY(batch, records::ids_in_group(context.state, c->value.group));
    }
    WEIR_CHECK(sort(c->value, true, is_unique[i]));
  }
  return groups.take();
}

} // namespace

packing_group& packing_groups::group_of(const content& c) {
  const auto [found, is_new] = by_filter_.try_emplace({!needs_encryption(c), c.providers});
  auto& group = found->second;
  if (is_new)
    group.terms = c.terms.own ? c.terms : terms_for(c.providers); // an FFS content is alone in its bucket
  group.copies = std::max(group.copies, c.copies);
  return group;
}

std::vector<packing_group> packing_groups::take() {
  std::vector<packing_group> groups;
  groups.reserve(by_filter_.size());
  for (auto& [filter, group] : std::exchange(by_filter_, {}))
    groups.push_back(std::move(group));
  return groups;
}

std::vector<packing_group> group_by_providers(std::vector<content> contents) {
  packing_groups groups;
  for (auto& c : contents) {
    auto& group = groups.group_of(c);
    group.contents.push_back(std::move(c));
  }
  return groups.take();
}

result<std::vector<piece>> joinable_pieces(const records::reader& state, const bucket& b, const content& like) {
  std::vector<piece> waiting, found;
  WEIR_CHECK(state.each<piece>([&](const stored<piece>& p) {
    if (p.value.awaits_approval && p.value.copies != 0 && p.value.providers == like.providers
        && is_same_kind(like, p.value))
      waiting.push_back(p.value);
  }));
  for (auto& p : waiting) {
    WEIR_TRY(auto source, state.find<bucket>(p.bucket));
    if (!source || source->value.owner != b.owner || source->value.name != b.name)
      continue;
    WEIR_TRY(const auto sets, movable_sets(state, p));
    if (!sets.empty())
      found.push_back(std::move(p));
  }
  return found;
}

result<built_pieces> pack_bucket(const packing_context& context, build_pieces order) {
  built_pieces all;
  auto room = max_contents_with_joined - std::min(order.contents.size() + order.ids.size(), max_contents_with_joined);
  WEIR_TRY(auto groups, sort_contents(context, order, all));
  WEIR_TRY(const auto source, context.state.find<bucket>(order.bucket));
  WEIR_TRY(const auto target, source ? find_overflow_target(context.state, source->value) : overflow_target{});
  for (auto& group : groups) {
    const auto options_for = [&](std::uint32_t copies) {
      auto options = context.sizer.for_packing(group.terms, copies);
      options.may_overflow = target.exists && !options.dense;
      return options;
    };
    const auto own_count = group.contents.size();
    const auto own_copies = group.copies;
    WEIR_CHECK(add_waiting_contents(context, order.bucket, all, room, group));
    build_pieces part{order.bucket, std::move(group.contents), std::move(group.ids)};
    auto made = pack_distinct(context, part, options_for(group.copies), all);
    if (made)
      WEIR_CHECK(refuse_other_providers(context.state, all, *made));
    // A content of a waiting piece that cannot be packed must not hold up the bucket.
    if (part.contents.size() > own_count && (!made || !made->refused.empty())) {
      part.contents.resize(own_count);
      made = pack_distinct(context, part, options_for(own_copies), all);
      if (made)
        WEIR_CHECK(refuse_other_providers(context.state, all, *made));
    }
    if (!made || !made->refused.empty())
      return made;
    join(all, *std::move(made));
  }
  return all;
}

} // namespace weir
