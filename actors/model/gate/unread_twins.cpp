#include "actors/model/gate/unread_twins.hpp"

#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"

namespace weir {

namespace {

/// The pieces of a wanted content that cannot be read without a provider. None for any other content.
result<std::vector<cid>> pieces_if_remote(const records::reader& state, const content& c, const cid& leaving) {
  std::vector<cid> pieces;
  if (c.local || c.state < content_state::packed || c.state > content_state::degraded || c.terms.own || c.copies == 0
      || c.unverified)
    return pieces;
  WEIR_TRY(const auto places, places_of(state, c.id));
  bool is_remote = false;
  for (const auto& at : places.readable()) {
    WEIR_TRY(const auto p, state.get<piece>(at.piece));
    is_remote = is_remote || !p.value.local || at.piece == leaving;
    pieces.push_back(at.piece);
  }
  if (!is_remote)
    pieces.clear();
  return pieces;
}

/// Collects the twins of the contents of one release.
class twin_review {
public:
  twin_review(const records::reader& state, twin_evidence* evidence, cid leaving)
      : state_{state}, evidence_{evidence != nullptr ? *evidence : no_evidence_}, leaving_{std::move(leaving)} {}

  status add(const content_id& id) {
    if (evidence_.is_exempt && evidence_.is_exempt(id))
      return {};
    WEIR_TRY(const auto c, state_.find<content>(id));
    if (!c || twins_.contains(c->value.cid))
      return {};
    WEIR_TRY(auto pieces, find_offloaded_twin(state_, c->value, evidence_, leaving_));
    if (!pieces.empty())
      twins_.emplace(c->value.cid, std::move(pieces));
    return {};
  }

  /// Asks for no read while one of the twins is known to be unreadable.
  result<std::string> finish(epoch now) {
    std::set<cid> sound;
    std::string why;
    for (const auto& [root, pieces] : twins_) {
      for (const auto& id : pieces) {
        if (!sound.insert(id).second)
          continue;
        WEIR_TRY(const auto deals, copies_of_piece(state_, id));
        if (evidence_.failed_pieces.contains(id) || count_holders(deals, now, doubt::no_recent_check) == 0)
          return reason(root, "no holder is known to return them.");
      }
      if (why.empty() && !evidence_.read.contains(root))
        why = reason(root, "they have not been read back from its holders yet.");
    }
    if (!why.empty() && evidence_.unread.size() < twin_evidence::max_unread)
      evidence_.unread.merge(twins_);
    return why;
  }

private:
  static std::string reason(const cid& root, const char* problem) {
    return "Another content has the same bytes (" + root.text() + "), and " + problem;
  }

  const records::reader& state_;
  twin_evidence no_evidence_;
  twin_evidence& evidence_;
  cid leaving_;
  twin_places twins_;
};

} // namespace

result<std::vector<cid>> find_offloaded_twin(const records::reader& state, const content& duplicate,
                                             twin_evidence& evidence, const cid& leaving) {
  constexpr std::size_t max_repeated_reads = 16;
  // An offloaded duplicate shares the place of its twin, which may have been removed since.
  WEIR_TRY(auto pieces, pieces_if_remote(state, duplicate, leaving));
  if (const auto known = evidence.searches.find(duplicate.cid); pieces.empty() && known != evidence.searches.end())
    return known->second;
  std::size_t others = 0;
  WEIR_CHECK(each_with_cid(state, duplicate.cid, [&](const stored<content>& twin) -> result<bool> {
    if (twin.value.id == duplicate.id)
      return true;
    ++others;
    if (pieces.empty()) {
      WEIR_TRY(pieces, pieces_if_remote(state, twin.value, leaving));
    }
    return pieces.empty();
  }));
  if (others == 0)
    pieces.clear();
  if (others > max_repeated_reads)
    evidence.searches.emplace(duplicate.cid, pieces);
  return pieces;
}

result<std::string> find_unread_twins(const records::reader& state, std::span<const content_id> duplicates, epoch now,
                                      twin_evidence* evidence) {
  twin_review review{state, evidence, {}};
  for (const auto& id : duplicates)
    WEIR_CHECK(review.add(id));
  return review.finish(now);
}

result<std::string> find_unread_twins(const records::reader& state, const cid& piece_id, epoch now,
                                      twin_evidence* evidence) {
  twin_review review{state, evidence, piece_id};
  WEIR_CHECK(each_loose_content(state, piece_id, {}, [&review](const content_set& set, std::uint32_t) -> result<bool> {
    if (set.sample.state == content_state::removed)
      WEIR_CHECK(review.add(set.sample.id));
    return true;
  }));
  return review.finish(now);
}

} // namespace weir
