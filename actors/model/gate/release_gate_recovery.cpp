// The release gate's decisions about the CARs and indexes of data sets, and about the parts of the catalog.
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/replaced_contents.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/known_damage.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/queue/kept_backups.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr const char* awaits_current_chain = "The node's view of the chain is not current.";

/// The copies that providers have of the best part of a data set's content, including those in progress.
result<std::uint32_t> live_copies_of(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto places, places_of(state, id));
  std::uint32_t live = 0;
  for (const auto& at : places.parts) {
    WEIR_TRY(const auto deals, deals_of_piece(state, at.piece));
    const auto counted = tally(deals_for(id, deals));
    live = std::max(live, counted.good + counted.written_off_deals);
  }
  return live;
}

/// Adds the evidence that each part of a data set's content has that many copies on its own terms.
status confirm_content(const domain& env, const records::reader& state, const content_id& id, std::uint32_t copies,
                       confirmation& found) {
  WEIR_TRY(const auto places, places_of(state, id));
  found.add({.has_enough = copies == 0 || !places.parts.empty()});
  const copy_need need{copies, [&id](const deal& d) { return d.content == id; }};
  for (const auto& at : places.parts) {
    WEIR_TRY(auto of_part, confirmed_copies(env, state, at.piece, need));
    found.add(std::move(of_part));
  }
  return {};
}

/// The evidence that `newer`, and the CARs that were added between the two indexes, have that many copies. Until then
/// the earlier versions of changed files, which only `old` names, are the only ones with providers.
result<confirmation> confirm_index(const domain& env, const records::reader& state, const std::string& dataset_id,
                                   const content& old, const content& newer, std::uint32_t copies) {
  confirmation found;
  WEIR_CHECK(confirm_content(env, state, newer.id, copies, found));
  if (!found.has_enough)
    return found;
  WEIR_TRY(const auto generations, datasets::generations_of(state, dataset_id));
  for (const auto& g : generations) {
    if (!g.value.done() || !found.has_enough)
      continue;
    WEIR_TRY(const auto car, state.find<content>(g.value.content));
    if (car && car->value.created > old.created && car->value.created <= newer.created)
      WEIR_CHECK(confirm_content(env, state, car->value.id, std::min(copies, car->value.copies), found));
  }
  return found;
}

/// The job of a kept backup that was written while `old` may have been the current index. Empty if there is none.
result<std::string> backup_that_names(const records::reader& state, const content& old, revision current_since,
                                      std::span<const content_id> indexes) {
  unix_ms replaced{INT64_MAX};
  for (const auto& other : indexes) {
    WEIR_TRY(const auto newer, state.get<content>(other));
    WEIR_TRY(const auto mark, state.get<dataset_content>(other));
    if (mark.rev > current_since && newer.value.created > old.created)
      replaced = std::min(replaced, newer.value.created);
  }
  WEIR_TRY(const auto backups, queue::kept_backups(state));
  const auto found = std::ranges::find_if(backups, [&](const queue::kept_backup& backup) {
    return old.created <= backup.until && backup.from <= replaced;
  });
  return found == backups.end() ? std::string{} : found->job;
}

} // namespace

// An index's `dataset_content` is written when it becomes the current one, so its revision orders the indexes and tells
// whether a part of the catalog names it. Any later index can stand in, or frequent rescans would keep them all.
result<release_decision> release_gate::replaced_index(const content_id& id, std::span<const content_id> indexes,
                                                      const catalog_evidence& catalog) const {
  constexpr const char* kind = "index";
  WEIR_TRY(const auto old, state_.get<content>(id));
  WEIR_TRY(const auto old_mark, state_.get<dataset_content>(id));
  WEIR_TRY(const auto set, state_.find<dataset>(old_mark.value.dataset));
  if (!set || set->value.index_content == id || old.value.state == content_state::removed
      || old.value.terms.round.empty())
    return keep(kind, id.value);
  WEIR_TRY(const auto live, live_copies_of(state_, id));
  if (live == 0 && !set->value.wait.index) // an index that waits would leave the data set without one at providers
    return allow(kind, id.value, release_reason::replaced);
  if (!env_.is_chain_current())
    return hold(kind, id.value, awaits_current_chain);
  if (is_node_paused(state_))
    return hold(kind, id.value, awaits_resume);
  WEIR_TRY(const auto job, backup_that_names(state_, old.value, old_mark.rev, indexes));
  if (!job.empty())
    return hold(kind, id.value,
                "A backup of the job " + job + " needs this index of " + set->value.name
                    + ", until newer backups replace it.");

  const auto copies = std::min(live, std::max(old.value.copies, 1U));
  const bool may_be_in_catalog = catalog.is_on || (catalog.newest.exists() && old.value.created <= catalog.newest.time);
  bool lacks_copies = true;
  for (const auto& other : indexes) {
    WEIR_TRY(const auto newer, state_.get<content>(other));
    WEIR_TRY(const auto mark, state_.get<dataset_content>(other));
    // A recovery renumbers the revisions, so the times must agree with them.
    const bool is_later =
        other == set->value.index_content || (mark.rev > old_mark.rev && newer.value.created > old.value.created);
    const bool is_in_catalog = !may_be_in_catalog || (catalog.is_current && mark.rev <= catalog.newest.through);
    if (!is_later || newer.value.copies == 0 || (!is_in_catalog && !lacks_copies))
      continue;
    WEIR_TRY(auto found, confirm_index(env_, state_, set->value.id, old.value, newer.value, copies));
    if (found.has_enough && is_in_catalog)
      return allow_confirmed(kind, id.value, release_reason::replaced, std::move(found));
    lacks_copies = lacks_copies && !found.has_enough;
  }
  return hold(kind, id.value,
              lacks_copies ? "The new index of " + set->value.name + " and its new CARs have fewer sound copies."
                           : "A recovery would need this index of " + set->value.name
                                 + ", because no retrievable part of the catalog names a newer one.");
}

// The CAR's `dataset_content` is written again when it is taken out, so its revision tells whether a part of the
// catalog knows that.
result<release_decision> release_gate::pruned_car(const content_id& id, std::span<const content_id> indexes,
                                                  const catalog_evidence& catalog) const {
  constexpr const char* kind = "content";
  WEIR_TRY(const auto car, state_.get<content>(id));
  WEIR_TRY(const auto mark, state_.get<dataset_content>(id));
  WEIR_TRY(const auto set, state_.find<dataset>(mark.value.dataset));
  WEIR_TRY(const bool is_pruned, datasets::is_replaced_content(state_, car.value));
  if (!set || !is_pruned || car.value.state == content_state::removed)
    return keep(kind, id.value);
  const auto& name = set->value.name;
  WEIR_TRY(const auto live, live_copies_of(state_, id));
  if (car.value.terms.round.empty())
    return allow(kind, id.value, release_reason::unwanted);
  if (set->value.state != dataset_state::completed) // the scan may give the same CAR again
    return hold(kind, id.value, "The data set " + name + " is being scanned.");
  if (!env_.is_chain_current())
    return hold(kind, id.value, awaits_current_chain);
  if (is_node_paused(state_))
    return hold(kind, id.value, awaits_resume);
  WEIR_TRY(const auto options, datasets::options_of(state_, set->value.id));
  confirmation successor{.has_enough = live == 0};
  for (const auto& other : indexes) {
    WEIR_TRY(const auto index, state_.get<content>(other));
    if (index.value.terms.round.empty())
      continue;
    if (std::ranges::count(options.indexes_before_prune, other) > 0)
      return hold(kind, id.value, "An earlier index of " + name + " that is still replicated may need this CAR.");
    const auto copies = std::min({live, std::max(car.value.copies, 1U), std::max(index.value.copies, 1U)});
    if (!successor.has_enough) {
      WEIR_TRY(successor, confirm_index(env_, state_, set->value.id, car.value, index.value, copies));
    }
  }
  if (!successor.has_enough)
    return hold(kind, id.value, "The index of " + name + " and its newer CARs have fewer sound copies.");
  const bool may_be_in_catalog = catalog.is_on || (catalog.newest.exists() && car.value.created <= catalog.newest.time);
  if (may_be_in_catalog && !(catalog.is_current && mark.rev <= catalog.newest.through))
    return hold(kind, id.value,
                "A recovery would expect this CAR of " + name + ", until the catalog has a newer part.");
  return allow_confirmed(kind, id.value, release_reason::unwanted, std::move(successor));
}

result<release_decision> release_gate::unreplicated_car(const content_id& id) const {
  WEIR_TRY(const auto car, state_.get<content>(id));
  return car.value.terms.round.empty() ? unless_damaged(env_, release_permit{release_reason::unwanted})
                                       : release_decision{};
}

result<release_decision> release_gate::replaced_marker(const content_id& id, bool is_obsolete,
                                                       std::span<const cid> replacements) const {
  constexpr const char* kind = "catalog-part";
  if (!is_obsolete)
    return keep(kind, id.value);
  WEIR_TRY(const auto at, state_.find<placement>({id, 0}));
  if (!at)
    return allow(kind, id.value, release_reason::unwanted);
  WEIR_TRY(const auto deals, deals_of_piece(state_, at->value.piece));
  const auto old = tally(deals);
  if (old.good + old.written_off_deals == 0)
    return allow(kind, id.value, release_reason::unwanted);
  if (!env_.is_chain_current())
    return hold(kind, id.value, awaits_current_chain);
  if (is_node_paused(state_))
    return hold(kind, id.value, awaits_resume);
  if (replacements.empty())
    return hold(kind, id.value, "No newer part of the catalog is retrievable.");
  for (const auto& piece_id : replacements) {
    WEIR_TRY(const auto p, state_.get<piece>(piece_id));
    if (p.value.state == piece_state::retired)
      return hold(kind, id.value, "The part of the catalog in piece " + piece_id.text() + " is no longer renewed.");
  }
  WEIR_TRY(auto copies, confirm_catalog(replacements, old.sound));
  if (!copies.has_enough)
    return hold(kind, id.value, "The newer parts of the catalog have fewer sound copies.");
  return allow_confirmed(kind, id.value, release_reason::replaced, std::move(copies));
}

result<confirmation> release_gate::confirm_catalog(std::span<const cid> replacements, std::uint32_t old_copies) const {
  confirmation found;
  for (const auto& piece_id : replacements) {
    WEIR_TRY(const auto p, state_.get<piece>(piece_id));
    WEIR_TRY(auto of_piece,
             confirmed_copies(env_, state_, piece_id, {std::max(std::min(old_copies, p.value.copies), 1U)}));
    found.add(std::move(of_piece));
  }
  return found;
}

result<release_decision> release_gate::lost_car(const std::string& dataset_id, const cid& piece_id, bool is_forced,
                                                bool is_damaged) const {
  WEIR_TRY(const auto p, state_.get<piece>(piece_id));
  WEIR_TRY(const bool lacks_deals, is_with_nobody(state_, piece_id));
  WEIR_TRY(const auto exported, state_.find<exported_car>({dataset_id, piece_id}));
  if (!lacks_deals || (p.value.local && !is_damaged) || (exported && !is_forced))
    return release_decision{};
  return unless_damaged(env_, release_permit{is_forced ? release_reason::forced : release_reason::replaced});
}

result<release_decision> release_gate::replaced_changes(const content_id& id) const {
  WEIR_TRY(const auto c, state_.get<content>(id));
  WEIR_TRY(const auto live, live_copies_of(state_, id));
  if (!c.value.terms.round.empty() || live != 0) // an equal one was bought earlier
    return release_decision{};
  return unless_damaged(env_, release_permit{release_reason::replaced});
}

result<release_decision> release_gate::generated_car(const std::string& dataset_id, bool is_empty) const {
  if (is_empty)
    return release_decision{release_permit{release_reason::unwanted}};
  WEIR_TRY(const auto publication, state_.find<dataset_publication>(dataset_id));
  if (!publication || !publication->value.no_store)
    return release_decision{};
  return unless_damaged(env_, release_permit{release_reason::forced});
}

result<release_decision> release_gate::removed_dataset(const std::string& id) const {
  WEIR_TRY(const auto set, state_.find<dataset>(id));
  WEIR_TRY(const auto files, state_.find<replication>(id));
  if (files) {
    auto decision = ended_replication(files->value);
    return decision.permit ? unless_damaged(env_, *decision.permit) : decision;
  }
  if (set && set->value.state != dataset_state::removed)
    return release_decision{};
  return unless_damaged(env_, release_permit{release_reason::unwanted});
}

release_decision release_gate::ended_replication(const replication& r) {
  const bool has_ended =
      r.state == replication_state::removed || (r.single_deal && r.state == replication_state::failed);
  return has_ended && r.dataset.empty() ? release_decision{release_permit{release_reason::unwanted}}
                                        : release_decision{};
}

} // namespace weir
