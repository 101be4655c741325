#include "actors/recovery/catalog/name_coverage.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/recovery/catalog/catalog_tables.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// What a recovery would take from the providers now.
struct recovery_reach {
  revision through{};
  bool uses_lists = false; ///< those of the current lineage
};

recovery_reach reach_of_recovery(const catalog_survey& survey, const part_chain& chain) {
  if (survey.in_vaults)
    return {survey.in_vaults->through, true};
  if (!survey.state || find_rival(survey, chain) != nullptr)
    return {};
  const auto& state = survey.state->value;
  const auto newest = chain.empty() ? catalog_part{} : chain.back().part;
  if (newest.lineage == state.lineage)
    return {newest.through, true};
  if (state.generation == 1 && state.recovered_at == revision{})
    return {{},
            chain.empty() && std::ranges::none_of(survey.parts, [](const auto& p) { return p.read_problem.any(); })};
  // A recovered node has no part of its own yet. A second recovery would repeat the first, if it reads the same parts.
  const auto is_missed = [&](const known_part& p) {
    return state.inherits(p.part)
           && std::tie(p.part.generation, p.part.through) > std::tie(newest.generation, newest.through);
  };
  const bool is_repeatable = (chain.empty() || state.inherits(newest)) && std::ranges::none_of(survey.parts, is_missed);
  return {is_repeatable ? state.recovered_at : revision{}, false};
}

/// Whether one of the paths is the other, or a folder that holds it.
bool do_paths_overlap(std::string_view a, std::string_view b) {
  if (a.size() > b.size())
    std::swap(a, b);
  return b.starts_with(a) && (a.empty() || a.size() == b.size() || a.ends_with('/') || b[a.size()] == '/');
}

/// Whether the mutation deletes a name that a recovery from name lists would show in the folder, or in its place.
bool deletes_name_in(const mutation& m, const collection& now, const std::string& path) {
  if (m.value && m.table == table_id::collections && m.key == records::encode_key(now.id))
    return records::decode<collection>(*m.value).value_or({}).name != now.name;
  if (m.value)
    return false;
  if (m.table == records::table_of<collection_name>::id)
    return m.key.starts_with(records::encode_prefix(now.owner, now.name));
  if (m.table != table_id::collection_entries)
    return false;
  const auto key = records::decode_key<records::table_of<collection_entry>::key_type>(m.key);
  return key && std::get<0>(*key) == now.id && do_paths_overlap(std::get<1>(*key), path);
}

} // namespace

result<bool> is_packing_recoverable(const records::reader& state, const catalog_survey& survey, const piece& p,
                                    revision placed) {
  const auto chain = retrievable_chain(survey);
  const auto reach = reach_of_recovery(survey, chain);
  if (placed <= reach.through)
    return true;
  const bool is_in_chain = std::ranges::any_of(chain, [&p](const known_part& part) { return part.piece == p.cid; });
  if (!reach.uses_lists || (!is_in_chain && p.names.lineage != survey.state->value.lineage))
    return false;
  return is_found_by_words(state, survey, p);
}

name_coverage::name_coverage(const records::record_store& store, const records::reader& state,
                             const catalog_review& review, const std::atomic<bool>& stopping)
    : store_{&store}, state_{&state}, survey_{&review.survey}, stopping_{&stopping} {
  const auto reach = reach_of_recovery(review.survey, review.retrievable);
  through_ = unchanged_until_ = reach.through;
  uses_lists_ = reach.uses_lists || !review.survey.state; // a node that never had a catalog writes them too
  if (review.survey.in_vaults)
    through_time_ = review.survey.in_vaults->time;
  if (reach.through == revision{} || review.retrievable.empty())
    return;
  through_time_ = review.retrievable.back().as_of;
  if (review.is_chain_retrievable())
    unchanged_until_ = std::max(through_, review.unchanged_until);
}

result<name_coverage::piece_facts> name_coverage::facts_of(const cid& id) {
  if (const auto known = pieces_.find(id); known != pieces_.end())
    return known->second;
  WEIR_TRY(const auto p, state_->get<piece>(id));
  WEIR_TRY(const bool is_found, is_found_by_words(*state_, *survey_, p.value));
  piece_facts facts{p.value.bucket};
  facts.is_found = is_found && uses_lists_;
  if (facts.is_found) {
    if (p.value.names.lineage == (survey_->state ? survey_->state->value.lineage : std::string{}))
      facts.listed_at = p.value.names.at;
    const auto part = std::ranges::find(survey_->parts, id, &known_part::piece);
    facts.has_placements = facts.listed_at != revision{} || (part != survey_->parts.end() && part->is_retrievable);
  }
  return pieces_[id] = facts;
}

/// `named_at` is the revision that gave the content the name in question.
result<bool> name_coverage::covers(const content_id& id, revision named_at, revision placed_at) {
  WEIR_TRY(const auto record, state_->find<content>(id));
  if (!record)
    return false;
  std::vector<records::stored<placement>> places;
  WEIR_CHECK(state_->each<placement>([&places](records::stored<placement> at) { places.push_back(std::move(at)); },
                                     {records::encode_prefix(id), {}}));
  const bool is_name_in_catalog = through_ != revision{} && named_at <= unchanged_until_;
  bool is_listed = !places.empty(), is_located = is_listed;
  bool lists_reused = false; // the list of the first part names the earlier pieces that have the others
  for (auto& at : places) {
    at.rev = std::max(at.rev, placed_at);
    WEIR_TRY(const auto p, facts_of(at.value.piece));
    const bool was_packed_here = record->value.bucket == p.bucket;
    if (at.value.part == old_part && at.value.parts != 1) { // the catalog may have the parts from before the move
      WEIR_TRY(is_located, is_located ? result<bool>{true} : was_placed_as_before_move(id));
      break;
    }
    if (at.value.part == old_part) { // it comes last, and holds all of the content
      WEIR_TRY(const bool was_there, was_placed_in(id, at.value.piece));
      is_listed = is_listed && places.size() > 1;
      is_located = (is_located && places.size() > 1) || was_there || at.rev <= through_;
      break;
    }
    if (at.value.part == 0)
      lists_reused = was_packed_here && p.listed_at != revision{};
    const bool is_reused = lists_reused && !was_packed_here && p.is_found;
    is_listed = is_listed && (is_reused || (was_packed_here && p.listed_at != revision{} && named_at <= p.listed_at));
    bool has_place = at.rev <= through_ || (p.has_placements && was_packed_here) || is_reused;
    if (!has_place && (at.rev <= unchanged_until_ || (!was_packed_here && was_waiting(id)))) {
      WEIR_TRY(has_place, may_cover_piece(at.value.piece)); // a recovery places a duplicate beside its twin
    }
    is_located = is_located && has_place;
  }
  has_used_catalog_ = has_used_catalog_ || is_name_in_catalog;
  return is_name_in_catalog ? is_located : is_listed && named_at != revision{};
}

result<bool> name_coverage::may_cover_piece(const cid& id) {
  if (id.empty())
    return false;
  WEIR_TRY(const auto p, facts_of(id));
  if (p.has_placements || through_ == revision{})
    return p.has_placements;
  const auto then = store_->view_at(through_);
  if (!then)
    return true;
  WEIR_TRY(const auto recorded, (*then)->find<piece>(id));
  return recorded.has_value();
}

/// Whether the catalog has the content, but in no piece yet.
bool name_coverage::was_waiting(const content_id& id) const {
  if (through_ == revision{})
    return false;
  const auto then = store_->view_at(through_);
  const auto record = then ? (*then)->get<content>(id) : then.error();
  return record && record->value.state < content_state::packed && !record->value.terms.own;
}

/// Whether the catalog has the content in that piece.
result<bool> name_coverage::was_placed_in(const content_id& id, const cid& piece_id) const {
  const auto before = store_->view_at(unchanged_until_);
  if (!before)
    return false;
  WEIR_TRY(const auto at, (*before)->find<placement>({id, 0}));
  return at && at->value.piece == piece_id;
}

result<bool> name_coverage::was_placed_as_before_move(const content_id& id) const {
  const auto before = store_->view_at(unchanged_until_);
  if (!before)
    return false;
  WEIR_TRY(const auto then, places_of(**before, id));
  WEIR_TRY(const auto now, places_of(*state_, id));
  return std::ranges::is_permutation(then.parts, parts_before_move(now), {}, &placement::piece, &placement::piece);
}

/// The revision that gave the record its present name, or any that the catalog covers. A later one if the journal
/// cannot tell.
result<revision> name_coverage::last_renaming(table_id table, const std::string& key) const {
  WEIR_TRY(const auto now, state_->find_raw(table, key));
  if (!now)
    return state_->at();
  WEIR_TRY(const auto name, naming_fields(table, now->value));
  auto since = now->rev;
  while (since > unchanged_until_) {
    const auto earlier = store_->view_at(revision{since.value - 1});
    const auto before = earlier ? (*earlier)->find_raw(table, key) : earlier.error();
    if (!before || !*before || naming_fields(table, (*before)->value).value_or({}) != name)
      break;
    since = (*before)->rev;
  }
  return since;
}

result<bool> name_coverage::covers_folder(const collection_id& id, const std::string& path) {
  WEIR_TRY(const auto now, state_->get<collection>(id));
  if (now.rev <= unchanged_until_) // each change of an entry writes its collection
    return true;
  bool is_intact = true;
  const auto read = [&]() -> status {
    if (unchanged_until_ != revision{}) {
      WEIR_TRY(const auto earlier, store_->view_at(unchanged_until_));
      WEIR_TRY(const auto before, earlier->find<collection>(id));
      is_intact = !before || before->value.name == now.value.name;
    }
    return each_transaction(*store_, unchanged_until_, now.rev, *stopping_, [&](const committed_ptr& t) {
      const auto deletes = [&](const mutation& m) { return deletes_name_in(m, now.value, path); };
      is_intact = is_intact && std::ranges::none_of(t->mutations, deletes);
      return result<bool>{is_intact};
    });
  };
  const auto outcome = read();
  if (!outcome && !is_journal_gap(outcome.error()))
    return outcome.error();
  return outcome.ok() && is_intact;
}

result<bool> name_coverage::covers_entry(const collection_entry& entry, std::optional<unix_ms> as_of) {
  WEIR_TRY(const auto now, state_->find<collection_entry>({entry.collection, entry.path}));
  if (now && now->value.content == entry.content && now->value.modified == entry.modified)
    return covers(entry.content, now->rev);
  const bool is_in_catalog = unchanged_until_ >= state_->at() || (as_of && entry.modified < through_time_);
  return is_in_catalog ? covers_data(entry.content) : result<bool>{false};
}

result<bool> name_coverage::covers_content(const content_id& id) {
  WEIR_TRY(const auto named_at, last_renaming(table_id::contents, records::encode_key(id)));
  return covers(id, named_at);
}

result<bool> name_coverage::finds_pieces(const content_id& id) {
  WEIR_TRY(const auto places, places_of(*state_, id));
  for (const auto& at : places.parts) {
    WEIR_TRY(const auto p, facts_of(at.piece));
    if (!p.is_found)
      return false;
  }
  return !places.parts.empty();
}

result<bool> name_coverage::covers_record(table_id table, const std::string& key) {
  WEIR_TRY(const auto named_at, last_renaming(table, key));
  return named_at <= unchanged_until_;
}

} // namespace weir::recovery
