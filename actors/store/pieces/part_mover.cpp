#include "actors/store/pieces/part_mover.hpp"

#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/pieces/piece_packer.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

/// The contents of one owner that move together.
struct part_mover::batch {
  struct found_block {
    std::uint64_t offset = 0, size = 0; ///< in the old piece
  };

  piece old;
  bucket_id bucket; ///< of the new piece. It has no record.
  std::vector<content> contents{};
  std::map<content_id, std::vector<placement>> parts{}; ///< when their blocks were listed
  std::map<cid, found_block> blocks{};                  ///< that they need, and that are intact here
  std::map<cid, found_block> pending{};                 ///< the further ones of the content that is being added

  /// A block stays behind only if the index has it in another part.
  status add_block(piece_shelf& shelf, const cid& id, const std::vector<block_place>& places) {
    constexpr std::size_t max_blocks = 1 << 20;
    const auto here = std::ranges::find(places, old.cid, &block_place::piece);
    if ((here == places.end() && !places.empty()) || blocks.contains(id) || pending.contains(id))
      return {};
    if (blocks.size() + pending.size() == max_blocks)
      return fail(errc::too_large, "The parts have too many blocks.", old.cid.text(), std::to_string(max_blocks));
    WEIR_CHECK(shelf.blocks().check(id));
    WEIR_TRY(const auto size, shelf.blocks().size_of(id));
    pending[id] = {here == places.end() ? UINT64_MAX : here->offset, size};
    return {};
  }

  moved_parts plan() const {
    moved_parts moved;
    for (const auto& [id, found] : blocks)
      moved.blocks.push_back({id, found.size});
    std::ranges::stable_sort(moved.blocks, {}, [this](const planned_block& b) { return blocks.at(b.id).offset; });
    std::set<cid> whole;
    for (const auto& c : contents)
      if (parts.at(c.id).size() == 1)
        whole.insert(c.cid);
    for (const auto& c : contents) {
      auto others = parts.at(c.id);
      const auto at = std::ranges::find(others, old.cid, &placement::piece);
      if (const auto& root = others.size() == 1 ? c.cid : at->root; whole.contains(root))
        moved.roots[c.id] = root;
      std::iter_swap(others.begin(), at); // so that all but one of the others keep their numbers
      others.erase(others.begin());
      moved.kept[c.id] = std::move(others);
    }
    return moved;
  }

  result<built_pieces> pack(const domain& d, piece_shelf& shelf, const piece_options& options, bool is_salvage) const {
    const auto moved = plan();
    if (!is_salvage) { // the packing reserves its room itself, but may take all of it
      std::uint64_t size = 0;
      for (const auto& block : moved.blocks)
        size += block.size;
      WEIR_CHECK(disk_room(shelf.ledger().disk(), disk_use::copy).grow_to(size));
    }
    const auto move = shelf.begin_move(old.cid); // keeps the unfinished file
    build_pieces order{bucket, contents};
    const auto copies = std::ranges::max(contents, {}, &content::copies).copies;
    for (auto& c : order.contents) { // equal settings keep them in one piece
      c.copies = copies;
      c.providers = old.providers;
      c.encryption = encryption_choice::on;
      c.allow_padding = true;
    }
    WEIR_TRY(const auto sizer, piece_sizer::load(*d.look(), options, {}, d.clock->now()));
    block_index index{d.commits.records};
    piece_packer packer{shelf, index, d};
    WEIR_TRY(auto built, packer.pack_parts(order, moved, sizer.for_packing(terms_for(old.providers), copies)));
    if (!built.refused.empty())
      return built.refused[0].why;
    return built;
  }

  /// Leaves out the contents that were removed or placed otherwise since their blocks were listed.
  result<transaction_builder> record(const records::reader& state, const part_move_order& order,
                                     const built_pieces& built) const {
    std::map<content_id, std::vector<placement>> packed;
    for (const auto& at : built.placements)
      packed[at.content].push_back(at);
    transaction_builder t;
    piece_move move{state, t};
    for (auto& [id, after] : packed) {
      WEIR_TRY(const auto c, state.find<content>(id));
      WEIR_TRY(const auto places, places_of(state, id));
      if (!c || c->value.state == content_state::removed
          || !std::ranges::equal(places.parts, parts.at(id), {}, &placement::piece, &placement::piece))
        continue;
      const auto& at = *std::ranges::find(places.parts, old.cid, &placement::piece);
      WEIR_TRY(const bool may_move, order.may_move(state, c->value, at));
      if (!may_move)
        continue;
      std::ranges::sort(after, {}, &placement::part);
      WEIR_CHECK(move.replace_part(*c, at, after, bucket));
    }
    WEIR_CHECK(move.finish(built.pieces));
    return t;
  }
};

task<std::size_t> part_mover::move(part_move_order order) {
  std::map<owner_id, std::vector<content>> by_owner;
  for (const auto& id : order.contents) {
    WEIR_CO_TRY(auto c, owner_.newest()->get<content>(id));
    by_owner[c.value.owner].push_back(std::move(c.value));
  }
  std::size_t count = 0;
  for (const auto& entry : by_owner)
    for (std::span rest{entry.second}; !rest.empty();) {
      const auto some = rest.first(std::min(rest.size(), max_contents));
      std::vector<content> contents(some.begin(), some.end());
      WEIR_AWAIT(const auto moved, move_batch(order, std::move(contents)));
      count += moved;
      rest = rest.subspan(some.size());
    }
  co_return count;
}

task<nothing> part_mover::add(std::shared_ptr<batch> to, content c) {
  WEIR_CO_TRY(auto places, places_of(*owner_.newest(), c.id));
  if (std::ranges::count(places.parts, to->old.cid, &placement::piece) != 1)
    co_return fail(errc::changed, "A content of the piece has changed meanwhile.", c.id.value);
  to->pending.clear();
  const auto visit = [to, shelf = shelf_](const cid& id, const std::vector<block_place>& found) {
    return to->add_block(*shelf, id, found);
  };
  WEIR_AWAIT_CHECK(locator_.walk(c, places.parts, visit));
  to->blocks.merge(to->pending);
  to->parts[c.id] = std::move(places.parts);
  to->contents.push_back(std::move(c));
  co_return nothing{};
}

task<std::size_t> part_mover::move_batch(const part_move_order& order, std::vector<content> contents) {
  WEIR_CO_TRY(auto old, owner_.newest()->get<piece>(order.piece));
  const auto moving = std::make_shared<batch>(batch{std::move(old.value), bucket_id{owner_.env().world.uuid()}});
  for (const auto& c : contents) {
    WEIR_AWAIT_RESULT(const auto added, add(moving, c));
    if (!added && (!order.is_salvage || added.error().code == errc::cancelled))
      co_return added.error();
    if (!added)
      spdlog::warn("content {} stays in piece {}: {}", c.id.value, order.piece.text(), to_string(added.error()));
  }
  if (moving->blocks.empty())
    co_return std::size_t{0};
  const auto pack = [moving, d = owner_.env(), shelf = shelf_, options = options_, is_salvage = order.is_salvage] {
    return moving->pack(d, *shelf, options, is_salvage);
  };
  WEIR_AWAIT(const auto built, owner_.run_blocking(pool_lane::transfer, pack));
  const auto build = [&](const records::reader& state) { return moving->record(state, order, built); };
  WEIR_AWAIT_CHECK(owner_.commit(build));
  crash_point("parts.moved");
  const auto has_moved = [state = owner_.newest(), &moving](const content& c) {
    const auto now = state->get<content>(c.id);
    return now && now->value.bucket == moving->bucket;
  };
  co_return static_cast<std::size_t>(std::ranges::count_if(moving->contents, has_moved));
}

} // namespace weir
