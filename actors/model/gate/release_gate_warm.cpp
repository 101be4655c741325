// The gate's rules for warm storage. A market deal runs out by itself, but rent runs until its piece is removed.
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/known_damage.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "actors/model/warm/leaving.hpp"
#include "actors/model/warm/set_ranking.hpp"
#include "actors/model/warm/tables.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

/// What the contents of a piece need of the deals that were made on the same terms.
struct warm_need {
  std::uint32_t copies = 0;
  std::string keeps_all;               ///< why no copy may go; empty if some may
  bool has_offloaded = false;          ///< a content is only with providers
  std::vector<content_set> unpromised; ///< live contents that will be left with their local copy alone
};
using warm_needs = std::map<content_id, warm_need>;

/// Whether a content that wants no copies has given up those that exist. That is so for an FFS config without cold
/// storage and for a removed replication. It is not so for a content that a recovery found without a record, nor for a
/// CAR that a replication leaves out.
bool has_given_up_copies(const content& c) {
  return c.terms.own ? datasets::replication_of(c.terms.round).empty() : !ffs::instance_of(c.owner).value.empty();
}

const char* why_all_copies_stay(const content& c, std::uint32_t part) {
  if (part == old_part)
    return "A content is being repacked, and its new copies are not yet as safe and as recoverable as these.";
  if (c.unverified)
    return "A content was imported and never read.";
  if (c.state == content_state::failed)
    return "A content has failed, and these may be its last copies.";
  return c.copies == 0 && !has_given_up_copies(c) ? "A content has no replication target, and was not removed."
                                                  : nullptr;
}

result<warm_needs> warm_needs_of(const records::reader& state, const piece& p, bool has_read_local_copy,
                                 surplus_copies& found) {
  warm_needs needs;
  const auto add = [&](const content_set& set, std::uint32_t part) -> result<bool> {
    const auto& value = set.sample;
    if (value.state == content_state::removed) {
      WEIR_TRY(const bool is_held, collections::has_held_deletion(state, value.id));
      if (is_held)
        needs[value.terms.own ? value.id : content_id{}].keeps_all = "The deletion of a content is held back.";
      return true;
    }
    auto& need = needs[value.terms.own ? value.id : content_id{}];
    if (part != old_part) // the piece's own target covers a content that has left
      need.copies = std::max(need.copies, value.copies);
    WEIR_TRY(const auto old, state.find<placement>({value.id, old_part}));
    if (old && old->value.piece == p.cid) // it may have been packed into the same piece again
      part = old_part;
    found.is_waiting = found.is_waiting || part == old_part;
    need.has_offloaded = need.has_offloaded || (!value.local && !p.local && !has_read_local_copy);
    if (const auto* const why = why_all_copies_stay(value, part)) {
      need.keeps_all = why;
    } else if (value.copies == 0 && !has_read_local_copy) {
      need.keeps_all = "They are the only copies that can be read. They go when the data is removed, or when its local "
                       "copy or its source can be read again.";
      found.needs_local_copy = true;
    } else if (value.copies == 0) {
      need.unpromised.push_back(set);
    }
    return true;
  };
  WEIR_CHECK(each_placed_set(state, p.cid, add));
  return needs;
}

/// Admits these deals alone.
std::function<bool(const deal&)> one_of(const std::vector<deal>& deals) {
  return [&deals](const deal& d) { return std::ranges::contains(deals, d.uuid, &deal::uuid); };
}

/// The deals that stay: the best `copies` of the sound ones, at distinct providers. Empty if there are fewer.
std::vector<deal> copies_to_keep(std::vector<deal> deals, const provider_filter& filter, std::uint32_t copies,
                                 std::span<const warm::set_record> ranked) {
  std::erase_if(deals, [&](const deal& d) { return !admits(filter, d.provider); });
  std::set<deal_uuid> replaced;
  for (const auto& d : deals)
    replaced.insert(d.replaces);
  // A market deal is paid for already, so it comes first.
  std::ranges::sort(deals, {}, [&](const deal& d) {
    const auto rank = std::ranges::find(ranked, d.warm.set, &warm::set_record::id) - ranked.begin();
    return std::tuple{d.is_warm(), replaced.contains(d.uuid), rank, d.created, d.uuid};
  });
  std::set<address> providers;
  std::erase_if(deals,
                [&](const deal& d) { return providers.size() == copies || !providers.insert(d.provider).second; });
  return deals.size() == copies ? deals : std::vector<deal>{};
}

/// A content may be readable only through the deals of other terms, so those stay until it has a confirmed copy.
result<confirmation> confirm_offloaded(const domain& env, const records::reader& state, const cid& piece_id,
                                       const warm_needs& needs, const std::vector<deal>& deals) {
  confirmation found;
  for (const auto& [own, need] : needs) {
    if (!need.has_offloaded)
      continue;
    const auto its_deals = deals_for(own, deals);
    WEIR_TRY(auto of_terms, confirmed_copies(env, state, piece_id, {1, one_of(its_deals)}));
    found.add(std::move(of_terms));
  }
  return found;
}

bool is_releasable_copy(const deal& d) {
  return d.is_warm() && (d.state == deal_state::activated || d.state == deal_state::active);
}

status require_evidence(const records::reader& state, const std::vector<deal>& kept, const warm_need& need,
                        transaction_builder& t) {
  for (const auto& d : kept) {
    WEIR_TRY(const auto present, state.get<deal>(d.uuid));
    t.must_be_unchanged(present);
  }
  if (need.copies == 0) // so that an offload which has counted these copies conflicts
    for (const auto& set : need.unpromised)
      records::update_set(t, set, set.sample);
  return {};
}

/// Returns why the surplus among the deals of one need must stay, or nothing.
std::string why_surplus_stays(const warm_need& need, std::size_t kept, bool carries_catalog, bool is_relied_on) {
  if (!need.keeps_all.empty())
    return need.keeps_all;
  if (need.copies == 0 && carries_catalog)
    return "A recovery needs the part of the catalog that the piece carries.";
  if (need.copies == 0 && is_relied_on)
    return "Another content can be read only from these copies.";
  return kept < need.copies ? "Too few of the other copies are sound." : "";
}

} // namespace

result<surplus_copies> release_gate::warm_copies(const cid& piece_id, const warm_evidence& evidence,
                                                 transaction_builder& t) const {
  surplus_copies found;
  const auto now = env_.clock->now();
  WEIR_TRY(const auto p, state_.get<piece>(piece_id));
  WEIR_TRY(auto deals, deals_of_piece(state_, piece_id));
  // A market deal that is about to be renewed stands in for no warm copy.
  std::erase_if(deals, [now](const deal& d) { return !d.is_warm() && d.end - deal_policy{}.renew_before <= now; });
  WEIR_TRY(const bool is_in_vaults, needs_vault(state_));
  if (is_in_vaults)
    return warm_copies_left_for_vault(p.value, deals);
  // Since it was read, the file may have been released because of these very copies. The next pass tries the source.
  const bool is_file_released = evidence.intact == local_copy::file && !p.value.local;
  found.is_waiting = is_file_released;
  WEIR_TRY(auto needs, warm_needs_of(state_, p.value, evidence.intact != local_copy::none && !is_file_released, found));
  WEIR_TRY(auto without_any, confirm_offloaded(env_, state_, piece_id, needs, deals));
  const bool is_relied_on = !without_any.has_enough;
  WEIR_TRY(auto of_catalog, confirm_catalog(evidence.catalog_replacements, tally(deals).sound));
  const bool carries_catalog = evidence.carries_catalog || !of_catalog.has_enough;
  without_any.add(std::move(of_catalog));
  std::set<content_id> terms;
  for (const auto& d : deals)
    if (is_releasable_copy(d))
      terms.insert(d.content);
  std::string held;
  for (const auto& own : terms) {
    auto& need = needs[own];
    // The piece's record follows its contents a moment later, and leads them while its bucket is being completed.
    if (own.value.empty() && p.value.state != piece_state::retired && p.value.copies > need.copies) {
      need.copies = p.value.copies;
      found.is_waiting = true;
    }
    auto surplus = deals_for(own, deals);
    std::erase_if(surplus,
                  [](const deal& d) { return d.state != deal_state::activated && d.state != deal_state::active; });
    if (surplus.size() <= need.copies)
      continue;
    WEIR_TRY(const auto ranked, warm::ranked_sets(state_));
    WEIR_TRY(auto candidates, confirmed_copies(env_, state_, piece_id, {need.copies, one_of(surplus)}));
    const auto kept = copies_to_keep(std::move(candidates.sound),
                                     own.value.empty() ? p.value.providers : provider_filter{}, need.copies, ranked);
    // The successor of a copy in a stray set is no surplus while it awaits its proof and its check.
    const auto awaits_its_turn = [&kept](const deal& d) {
      return grade(d).is_kept() && std::ranges::find(kept, d.replaces, &deal::uuid) != kept.end();
    };
    found.is_waiting = std::erase_if(surplus, awaits_its_turn) > 0 || found.is_waiting;
    auto why = why_surplus_stays(need, kept.size(), carries_catalog, is_relied_on);
    if (why.empty())
      why = held_by_damage(env_);
    if (why.empty() && need.copies > 0 && !env_.is_chain_current())
      why = "The node has no current view of the chain, so its other copies are no evidence.";
    std::erase_if(surplus, [is_kept = one_of(kept)](const deal& d) { return !d.is_warm() || is_kept(d); });
    if (why.empty() && !surplus.empty()) {
      WEIR_TRY(auto staying, need.copies == 0 ? result<confirmation>{without_any}
                                              : confirmed_copies(env_, state_, piece_id, {need.copies, one_of(kept)}));
      if (!staying.to_check.empty())
        why = await_checks(std::move(staying.to_check)).held_because;
    }
    if (!why.empty()) {
      found.is_waiting = found.is_waiting || need.keeps_all.empty();
      held = std::move(why);
      continue;
    }
    for (const auto& d : surplus)
      found.permits.emplace_back(
          d.uuid, release_permit{need.copies == 0 ? release_reason::unwanted : release_reason::redundant});
    if (!surplus.empty())
      WEIR_CHECK(require_evidence(state_, kept, need, t));
  }
  hold("warm-copy", piece_id.text(), std::move(held));
  if (!found.permits.empty()) // so that a content which joins the piece, or the dropping of its file, conflicts
    t.update(p, p.value);
  return found;
}

result<release_decision> release_gate::rented_piece(const deal& ended) const {
  const auto& name = ended.uuid.value;
  WEIR_TRY(const auto p, state_.find<piece>(ended.piece));
  if (!p || p->value.local)
    return allow("warm-copy", name, release_reason::redundant);
  const auto can_do_without = [](const content_set& set, std::uint32_t) {
    return set.sample.state == content_state::removed || set.sample.copies == 0 || set.sample.local;
  };
  WEIR_TRY(const bool is_unwanted, each_placed_set(state_, ended.piece, can_do_without));
  WEIR_TRY(const bool is_accounted_for,
           is_unwanted ? are_contents_accounted_for(state_, p->value) : result<bool>{false});
  if (is_accounted_for)
    return allow("warm-copy", name, release_reason::unwanted);
  WEIR_TRY(auto copies, confirmed_copies(env_, state_, ended.piece, {.allows_same_disk = true}));
  if (!copies.has_enough)
    return hold("warm-copy", name, "The deal has ended, but piece " + ended.piece.text() + " has no other sound copy.");
  return allow_confirmed("warm-copy", name, release_reason::redundant, std::move(copies));
}

result<release_decision> release_gate::ended_catalog() const {
  WEIR_TRY(const auto settings, effective_archive_settings(state_, nullptr));
  if (!settings.is_rent_ended)
    return keep("catalog-part", "all");
  const auto checked = warm::check_rent_can_end(state_);
  if (!checked && checked.error().code != errc::precondition)
    return checked.error();
  return checked ? allow("catalog-part", "all", release_reason::unwanted)
                 : hold("catalog-part", "all", checked.error().message);
}

result<release_decision> release_gate::warm_set(const warm::set_record& set, const std::vector<deal>& deals) const {
  if (set.unknown_pieces != 0 && set.is_open())
    return release_decision{};
  for (const auto& d : deals) {
    if (is_good(d.state))
      return release_decision{};
    if (!d.warm.rented)
      continue;
    WEIR_TRY(auto decision, rented_piece(d));
    if (!decision.permit)
      return decision;
  }
  return unless_damaged(env_, release_permit{release_reason::unwanted});
}

} // namespace weir
