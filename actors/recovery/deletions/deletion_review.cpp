#include "actors/recovery/deletions/deletion_review.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/entry_content.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/known_damage.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "actors/recovery/catalog/name_coverage.hpp"
#include "storage/records/groups/set_counts.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// Searches one collection for its earliest write that a recovery would not bring back.
class missing_write_search {
public:
  /// `coverage` is null without a catalog. A write then has to be safe.
  missing_write_search(const domain& env, const records::reader& state, name_coverage* coverage,
                       const held_deletion& oldest)
      : state_{state}, coverage_{coverage}, oldest_{oldest}, id_{oldest.removed.entry.collection},
        assess_{state, evidence_of(env.world)}, now_{env.world.wall()}, epoch_{env.clock->now()} {}

  /// Stops at a write that precedes all deletions. The sets without copies come first, because they usually have one,
  /// and a set that has lost a member since the last part of the catalog has to be read file by file.
  status run() {
    WEIR_TRY(const auto parent, state_.find<collection>(id_));
    if (!parent)
      return {};
    for (const bool with_copies : {false, true}) {
      const auto search = [&](const records::collection_share& share) -> result<bool> {
        WEIR_CHECK(search_share(share, parent->rev, with_copies));
        return !is_done();
      };
      if (!is_done() && (!with_copies || coverage_ != nullptr))
        WEIR_CHECK(records::each_collection_share(state_, id_, search));
    }
    return {};
  }

  /// For a write that a held deletion has removed.
  result<bool> comes_back(const content_id& id) {
    WEIR_TRY(const auto found, state_.find<content>(id));
    if (!found)
      return false;
    WEIR_TRY(const bool has_copies, has_sound_copies(id, coverage_ != nullptr ? 1 : found->value.copies));
    return has_copies && coverage_ != nullptr ? coverage_->covers_content(id) : result<bool>{has_copies};
  }

  unix_ms first{INT64_MAX};
  std::string waits_for;

private:
  bool is_done() const { return first <= oldest_.time; }

  result<bool> has_sound_copies(const content_id& id, std::uint32_t copies) {
    WEIR_TRY(const auto places, places_of(state_, id));
    WEIR_TRY(const bool has_all, has_every_part(places, [&](const cid& piece_id) -> result<bool> {
               WEIR_TRY(const auto sound, sound_copies_of(piece_id));
               return sound >= copies;
             }));
    return has_all || copies == 0;
  }

  result<std::uint32_t> sound_copies_of(const cid& piece_id) {
    if (const auto known = sound_.find(piece_id); known != sound_.end())
      return known->second;
    WEIR_TRY(const auto deals, copies_of_piece(state_, piece_id));
    return sound_[piece_id] = count_holders(deals, epoch_, doubt::no_recent_check | doubt::of_vault_place);
  }

  result<bool> is_stored(const content& c) {
    if (coverage_ != nullptr)
      return has_sound_copies(c.id, 1);
    WEIR_TRY(const auto found, assess_(c));
    return found.verdict == data_verdict::safe;
  }

  result<std::optional<records::content_set>> set_of(const records::collection_share& share) const {
    if (!share.group.value.empty())
      return records::find_set(state_, share.group);
    WEIR_TRY(auto record, content_of_entry(state_, share.content));
    return std::optional{records::loose_set({std::move(record), share.rev})};
  }

  status search_share(const records::collection_share& share, revision changed, bool with_copies) {
    constexpr std::size_t page = 256;
    WEIR_TRY(const auto set, set_of(share));
    if (!set || !collections::holds_back_deletions(set->sample))
      return {};
    WEIR_TRY(const bool has_copies, is_stored(set->sample));
    if (has_copies != with_copies)
      return {};
    bool is_covered = false;
    if (has_copies && set->is_group()) {
      WEIR_TRY(is_covered, coverage_->covers_group(set->sample.id, std::min(share.rev, changed), share.rev));
    }
    for (content_id after; !is_covered && !is_done();) {
      WEIR_TRY(const auto members, records::member_ids(state_, *set, page, after));
      for (auto member = members.begin(); member != members.end() && !is_done(); ++member)
        WEIR_CHECK(search_content(*member, has_copies));
      if (members.size() < page)
        break;
      after = members.back();
    }
    return {};
  }

  status search_content(const content_id& member, bool has_copies) {
    WEIR_TRY(const auto c, state_.get<content>(member));
    WEIR_TRY(const auto entries, collections::entries_of(state_, member));
    for (const auto& entry : entries)
      WEIR_CHECK(consider(c.value, entry, has_copies, true));
    WEIR_TRY(const auto versions, collections::versions_of(state_, member));
    for (const auto& old : versions)
      WEIR_CHECK(consider(c.value, old.entry, has_copies, false));
    return {};
  }

  status consider(const content& c, const collection_entry& entry, bool has_copies, bool is_current) {
    auto time = collections::time_of_write(c, entry, now_);
    if (entry.collection != id_ || time >= first)
      return {};
    if (has_copies) {
      WEIR_TRY(const bool is_covered,
               is_current ? coverage_->covers_entry(entry, std::nullopt) : coverage_->covers_content(c.id));
      if (is_covered)
        return {};
      // A folder or a file that gets new times each night keeps its content. If that comes back, only the last change
      // of the entry is missing, and it must not hold back the deletions before it.
      WEIR_TRY(const bool has_bytes, is_current ? coverage_->covers_content(c.id) : result<bool>{false});
      if (has_bytes && time.value != 0 && entry.modified <= now_)
        time = entry.modified;
      if (time >= first)
        return {};
    }
    first = time;
    waits_for = "The write of " + entry.path
                + (has_copies ? " is not recoverable from the seed words yet. `weir catalog write` or `weir vault "
                                "sync` speeds that up."
                              : " is not safe yet.");
    return {};
  }

  const records::reader& state_;
  name_coverage* coverage_;
  const held_deletion& oldest_;
  collection_id id_;
  assessor assess_;
  unix_ms now_;
  epoch epoch_;
  std::map<cid, std::uint32_t> sound_;
};

/// Whether the removed content is in a warm piece that nothing else keeps, so that the end of the hold removes it.
result<bool> leaves_its_providers(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto c, state.find<content>(id));
  WEIR_TRY(const auto places, collections::places_if_removed(state, c));
  for (const auto& at : places) {
    WEIR_TRY(const auto p, state.get<piece>(at.piece));
    if (p.value.state != piece_state::retired)
      continue;
    WEIR_TRY(const auto deals, deals_of_piece(state, at.piece));
    if (std::ranges::any_of(deals, [](const deal& d) { return d.is_warm() && is_good(d.state); }))
      return true;
  }
  return false;
}

/// The removal of a warm piece shows in a recovery even if the catalog lacks the deletion. It must not overtake an
/// earlier deletion, or restic's old index would be back without its packs. Returns the time of the earliest deletion
/// that one before `limit` would overtake, or else `limit`.
result<unix_ms> first_overtaken_time(const records::reader& state, const collection_id& id,
                                     const catalog_review& catalog, unix_ms limit) {
  if (catalog.is_up_to_date())
    return limit;
  const auto in_catalog_before = catalog.retrievable.empty() ? unix_ms{} : catalog.retrievable.back().as_of;
  auto first_staying = limit;
  result<bool> is_overtaken{false};
  const auto visit = [&](const stored<held_deletion>& row) {
    const auto time = row.value.time;
    if (time < in_catalog_before || time >= limit)
      return time < limit;
    const auto leaves = leaves_its_providers(state, row.value.removed.entry.content);
    if (!leaves || (*leaves && first_staying < time)) {
      is_overtaken = leaves;
      return false;
    }
    if (!*leaves)
      first_staying = std::min(first_staying, time);
    return true;
  };
  WEIR_CHECK(state.each<held_deletion>(visit, {records::encode_prefix(id), {}}));
  if (!is_overtaken)
    return is_overtaken.error();
  return *is_overtaken ? first_staying : limit;
}

/// Why the records are no evidence now. Empty if they are.
std::string why_no_deletion_counts(const domain& env, const records::reader& state) {
  if (is_node_paused(state))
    return awaits_resume;
  if (env.has_chain() && !has_current_copies(env, state))
    return "The node has no current view of the chain, so the deals of the earlier writes are no evidence.";
  return held_by_damage(env);
}

} // namespace

result<deletion_review> review_deletions(const domain& env, const records::reader& state, const held_deletion& oldest) {
  if (auto why = why_no_deletion_counts(env, state); !why.empty())
    return deletion_review{state.at(), unix_ms{}, std::move(why)};
  WEIR_TRY(const auto settings, effective_archive_settings(state, env.archive.get()));
  catalog_review catalog;
  std::optional<name_coverage> coverage;
  if (settings.has_catalog()) {
    WEIR_TRY(catalog, review_catalog(env.records(), state, *env.archive, *env.stopping));
    coverage.emplace(env.records(), state, catalog, *env.stopping);
  }
  missing_write_search search{env, state, coverage ? &*coverage : nullptr, oldest};
  WEIR_CHECK(search.run());
  auto time = search.first;
  if (time > oldest.time && !search.waits_for.empty()) {
    WEIR_TRY(time,
             collections::first_uncounted_time(state, oldest.removed.entry.collection, time,
                                               [&search](const content_id& id) { return search.comes_back(id); }));
  }
  if (coverage) {
    WEIR_TRY(const auto overtaken, first_overtaken_time(state, oldest.removed.entry.collection, catalog, time));
    if (overtaken < time)
      return deletion_review{state.at(), overtaken,
                             "The catalog does not have these deletions yet. `weir catalog write` speeds that up."};
  }
  return deletion_review{state.at(), time, std::move(search.waits_for)};
}

} // namespace weir::recovery
