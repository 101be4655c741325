#include "actors/recovery/catalog/catalog_review.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/recovery/catalog/catalog_marker.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"
#include "storage/records/content_order.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

bool has_piece(const part_chain& chain, const cid& id) {
  return std::ranges::any_of(chain, [&](const known_part& p) { return p.piece == id; });
}

problem problem_of_marker_piece(const piece& p) {
  if (p.awaits_approval)
    return {errc::needs_approval,
            "The catalog's piece is mostly padding and waits for approval. Run `weir piece approve " + p.cid.text()
                + "`."};
  if (!p.problem.any() || p.problem.code == errc::overloaded)
    return {};
  return {p.problem.code, "The catalog's piece has no deals. " + p.problem.message};
}

/// Whether a recovery would get all that the part has from other parts of the current catalog.
bool is_superseded(const known_part& p, const catalog_review& review) {
  if (has_piece(review.current, p.piece) || has_piece(review.retrievable, p.piece) || review.retrievable.empty()
      || review.is_of_next_base(p))
    return false;
  const auto& newest = review.retrievable.back();
  return newest.is_current && (!p.is_current || p.part.through <= newest.part.through);
}

/// Whether another history has an increment that may build on the part.
bool is_continued_elsewhere(const known_part& p, const catalog_survey& survey) {
  return std::ranges::any_of(survey.foreign, [&p](const catalog_check& other) {
    return other.part.exists() && other.part.lineage == p.part.lineage && p.part.through <= other.part.after;
  });
}

/// Whether the marker, which has no piece yet, is still needed.
result<bool> review_unpacked_marker(const records::reader& state, const content& marker, catalog_review& review) {
  WEIR_TRY(const auto b, state.find<bucket>(marker.bucket));
  // A marker leaves its bucket when packing fails, and has no block after a recovery.
  const bool can_be_packed = marker.state == content_state::in_bucket && marker.local && b
                             && b->value.owner == catalog_owner && b->value.state == bucket_state::init;
  if (!review.settings.catalog || !can_be_packed)
    return false;
  review.has_waiting_marker = true;
  if (const auto& why = b->value.problem; why.any())
    review.waiting_for = {why.code, "The catalog cannot be packed. " + why.message};
  return true;
}

/// Whether the marker is still needed.
result<bool> review_marker(const records::reader& state, const content& marker, catalog_review& review) {
  WEIR_TRY(const auto at, state.find<placement>({marker.id, 0}));
  if (!at)
    return review_unpacked_marker(state, marker, review);
  const auto part = std::ranges::find(review.survey.parts, at->value.piece, &known_part::piece);
  if (part == review.survey.parts.end())
    return false;
  WEIR_TRY(const auto deals, deals_of_piece(state, part->piece));
  if (is_superseded(*part, review)) // A warm copy would be removed at once, while a market deal runs on.
    return is_continued_elsewhere(*part, review.survey)
           && std::ranges::any_of(deals, [](const deal& d) { return d.is_warm() && d.state == deal_state::active; });
  if (const auto t = tally(deals); t.good + t.written_off_deals > 0)
    return true;
  WEIR_TRY(const auto p, state.get<piece>(part->piece));
  const bool is_wanted =
      review.pending_since || has_piece(review.current, part->piece) || review.is_of_next_base(*part);
  if (!review.settings.catalog || !part->is_current || !p.value.local || !is_wanted)
    return false;
  review.has_waiting_marker = true;
  review.waiting_for = problem_of_marker_piece(p.value);
  return true;
}

status review_markers(const records::reader& state, catalog_review& review) {
  WEIR_TRY(const auto keys, state.keys<records::content_order>(records::content_order::of_owner(catalog_owner)));
  for (const auto& key : keys) {
    WEIR_TRY(const auto marker, state.get<content>(std::get<3>(key)));
    review.last_marker_at = std::max(review.last_marker_at, marker.value.created_at);
    if (marker.value.bucket_name == base_marker_bucket)
      review.last_renewal_at = std::max(review.last_renewal_at, marker.value.created_at);
    if (marker.value.state == content_state::removed)
      continue;
    WEIR_TRY(const bool is_needed, review_marker(state, marker.value, review));
    if (!is_needed || review.settings.is_rent_ended)
      review.obsolete_markers.push_back(marker.value.id);
  }
  return {};
}

result<epoch> end_of_chain(const records::reader& state, const part_chain& chain) {
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  const auto funded_until = account ? account->value.kept_until : no_epoch;
  auto first = chain.empty() ? no_epoch : open_end;
  for (const auto& p : chain)
    first = std::min(first, p.kept_until == open_end ? funded_until : p.kept_until);
  return first;
}

} // namespace

result<catalog_review> review_catalog(records::record_store& store, const archive_context& archive,
                                      const std::atomic<bool>& stopping) {
  return review_catalog(store, *store.snapshot(), archive, stopping);
}

result<catalog_review> review_catalog(records::record_store& store, const records::reader& state,
                                      const archive_context& archive, const std::atomic<bool>& stopping) {
  catalog_review review;
  review.at = state.at();
  WEIR_TRY(review.settings, effective_archive_settings(state, &archive));
  if (review.settings.catalog_interval <= 0)
    review.settings.catalog_interval = default_catalog_interval;
  WEIR_TRY(review.survey, survey_catalog(state, archive));
  if (!review.survey.state)
    return review;
  review.current = current_chain(review.survey);
  review.retrievable = retrievable_chain(review.survey);
  WEIR_TRY(review.kept_until, end_of_chain(state, review.retrievable));
  review.unfinished = unfinished_base(review.survey);
  if (!review.current.empty()) {
    WEIR_TRY(const auto change, first_change_after(store, review.current.back().part, stopping));
    review.pending_since = change.time;
    review.unchanged_until = change.unchanged_until;
  } else if (review.survey.has_pieces) {
    WEIR_TRY(review.pending_since, time_of_revision(store, review.survey.state->rev));
  }
  WEIR_CHECK(review_markers(state, review));
  return review;
}

void raise_catalog_problem(records::transaction_builder& t, const problem& why) {
  t.say(event_kind::catalog_problem, "catalog", {},
        {records::fact("code", std::string{to_string(why.code)}), records::fact("message", why.message)});
}

std::string foreign_piece_text(const cid& piece_id) {
  return "Piece " + piece_id.text()
         + " was stored with this node's keys, but not by this node. Another node has used the seed words, or this "
           "data folder "
           "is an older copy.";
}

std::string unreadable_part_text(const cid& piece_id, const problem& why) {
  return "The part of the catalog in piece " + piece_id.text() + " cannot be read back. " + why.message;
}

} // namespace weir::recovery
