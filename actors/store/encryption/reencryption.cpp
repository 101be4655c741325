#include "actors/store/encryption/reencryption.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/model/pieces/remaining_contents.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir {

namespace {

struct reencryption_candidate {
  enum class step : std::uint8_t { none, skip, mark, repack };
  step next = step::none;
  stored<content> record{};
  content_places places{};
  const char* obstacle = nullptr;
};

/// Why a plain content cannot be encrypted, or null.
result<const char*> reencryption_obstacle(const records::reader& state, const content& c,
                                          const content_places& places) {
  WEIR_TRY(const auto managed, datasets::managed_content(state, c.id));
  WEIR_TRY(const bool is_public, is_public_content(state, c));
  if (managed)
    return "It belongs to a data set.";
  if (is_public)
    return "It is public.";
  if (c.terms.own || c.use != content_use::promise)
    return "It has deals on its own terms, or is only staged for an FFS instance.";
  if (places.parts.size() > 1)
    return "It spans several pieces. Add it again with --encrypt, and then remove this content.";
  if (!c.local || c.unverified)
    return "It is not stored on this node. Run `weir restore` first.";
  return c.copies == 0 ? "It needs no copies any more." : static_cast<const char*>(nullptr);
}

result<reencryption_candidate> examine_candidate(const records::reader& state, const content_id& id) {
  using step = reencryption_candidate::step;
  reencryption_candidate found;
  WEIR_TRY(auto record, state.find<content>(id));
  if (!record)
    return found;
  found.record = *std::move(record);
  const auto& c = found.record.value;
  if (needs_encryption(c) || c.state > content_state::degraded)
    return found;
  WEIR_TRY(found.places, places_of(state, id));
  WEIR_TRY(found.obstacle, reencryption_obstacle(state, c, found.places));
  found.next = found.obstacle != nullptr ? step::skip : found.places.parts.empty() ? step::mark : step::repack;
  return found;
}

content marked_for_encryption(content c) {
  c.encryption = encryption_choice::on;
  return c;
}

/// The placements of `built` by content. An encrypted piece that existed before may be only with providers, and then
/// nothing would keep the content's local blocks, so such placements are left out.
std::map<content_id, std::vector<placement>> local_placements(const built_pieces& built) {
  std::map<content_id, std::vector<placement>> found;
  for (const auto& at : built.placements)
    if (const auto p = std::ranges::find(built.pieces, at.piece, &piece::cid); p != built.pieces.end() && p->local)
      found[at.content].push_back(at);
  std::erase_if(found, [](const auto& entry) { return entry.second.size() != entry.second[0].parts; });
  return found;
}

} // namespace

result<reencryption_plan> plan_reencryption(const records::reader& state, std::span<const content_id> ids,
                                            std::uint64_t max_piece) {
  using step = reencryption_candidate::step;
  if (ids.size() > reencryption_plan::max_contents)
    return fail(errc::too_large, "Too many contents are selected. Encrypt one collection at a time.",
                std::to_string(ids.size()), std::to_string(reencryption_plan::max_contents));
  reencryption_plan plan;
  std::map<cid, std::vector<content>> by_piece;
  std::set<content_id> leaving;
  for (const auto& id : ids) {
    WEIR_TRY(auto found, examine_candidate(state, id));
    if (found.next == step::skip)
      plan.skipped.push_back({id, found.record.value.name, found.obstacle});
    else if (found.next == step::mark)
      plan.waiting.push_back(id);
    else if (found.next == step::repack && leaving.insert(id).second)
      by_piece[found.places.parts[0].piece].push_back(marked_for_encryption(std::move(found.record.value)));
  }
  constexpr std::uint64_t min_batch_piece = std::uint64_t{8} << 30, bytes_per_block = 128;
  const auto room = std::max(max_piece, min_batch_piece) / 50 * 49;
  std::uint64_t used = 0;
  for (auto& [piece_id, contents] : by_piece) {
    WEIR_CHECK(plan.plain.add_piece(state, piece_id));
    WEIR_TRY(const auto left, remaining_in(state, piece_id, leaving));
    if (is_needed(left.samples))
      plan.shared_pieces.push_back(piece_id);
    for (auto& c : contents) {
      const auto size = c.dag_size + c.blocks * bytes_per_block;
      if (plan.batches.empty() || used + size > room
          || plan.batches.back().size() == reencryption_plan::max_batch_size) {
        plan.batches.emplace_back();
        used = 0;
      }
      used += size;
      plan.batches.back().push_back(std::move(c));
    }
  }
  return plan;
}

result<std::vector<content>> contents_to_repack(const records::reader& state, std::span<const content_id> ids) {
  std::vector<content> contents;
  for (const auto& id : ids) {
    WEIR_TRY(auto found, examine_candidate(state, id));
    if (found.next == reencryption_candidate::step::repack)
      contents.push_back(marked_for_encryption(std::move(found.record.value)));
  }
  return contents;
}

result<transaction_builder> move_to_encrypted(const records::reader& state, std::span<const content_id> ids,
                                              const built_pieces& built, std::uint64_t& encrypted) {
  using step = reencryption_candidate::step;
  transaction_builder t;
  encrypted = 0;
  const auto packed = local_placements(built);
  piece_move move{state, t};
  std::map<cid, bucket_id> buckets; // of each new piece's first content
  for (const auto& id : ids) {
    WEIR_TRY(const auto found, examine_candidate(state, id));
    const auto parts = packed.find(id);
    const bool moves = found.next == step::repack && parts != packed.end();
    if (!moves && found.next != step::mark) {
      encrypted += needs_encryption(found.record.value) ? 1 : 0;
      continue;
    }
    ++encrypted;
    const auto after = marked_for_encryption(found.record.value);
    t.update(found.record, after);
    if (!moves)
      continue;
    for (const auto& at : parts->second) {
      WEIR_CHECK(check_placement_kind(after, at, built.pieces));
      buckets.try_emplace(at.piece, after.bucket);
    }
    WEIR_CHECK(move.place(after, parts->second));
  }
  auto pieces = built.pieces;
  for (auto& p : pieces)
    p.bucket = buckets[p.cid];
  WEIR_CHECK(move.finish(pieces));
  return t;
}

} // namespace weir
