// The transaction that moves a piece and its contents along their life lines.
#include "actors/model/lifecycle/rollup_records.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/datasets/replaced_contents.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "messages/types/ffs.hpp"

namespace weir {

using records::fact;

namespace {

/// Whether a piece's problem is a failure, and not a wait for money, an approval or the network.
bool is_refused(const problem& p) {
  return p.any() && p.code != errc::insufficient_funds && p.code != errc::overloaded && p.code != errc::needs_approval
         && p.code != errc::over_budget && p.code != errc::no_network && p.code != errc::no_vault;
}

/// A content fails after months of this. With any other problem, such as a pause, no provider was tried.
bool has_found_no_provider(const problem& p) {
  return p.code == errc::no_providers || p.code == errc::too_large;
}

/// Its piece file is damaged, and no provider has the piece.
bool is_damaged(const content& c) {
  return c.state == content_state::packed && c.problem.code == errc::corrupt;
}

/// Why no vault makes a content safe. `in` is one of its pieces.
result<problem> find_unprotected_cause(const records::reader& state, const piece& in, bool is_on_same_disk) {
  const auto cause = [](const std::string& text) {
    return problem{errc::no_vault, "Nothing protects the data: " + text};
  };
  WEIR_TRY(const auto all, state.list<vaults::vault>());
  const auto sharing = std::ranges::find_if(all, [](const auto& row) { return !row.value.shares_disk.empty(); });
  if (is_on_same_disk && sharing != all.end())
    return cause("the vault " + sharing->value.name + " is on the same disk as " + sharing->value.shares_disk
                 + ", so one failure can take both. Add a vault on another disk.");
  WEIR_TRY(const bool is_of_dataset, datasets::is_unindexed_piece(state, in.cid));
  if (is_of_dataset)
    return cause("vaults leave the CARs of data sets out. `weir prep export` writes them.");
  if (!in.encrypted && std::ranges::none_of(all, [](const auto& row) { return row.value.allows_plain; }))
    return cause("it is not encrypted, and no vault was added with --allow-plain.");
  return problem{};
}

struct rolling {
  const records::reader& state;
  epoch now;
  unix_ms time;
  bool is_in_vaults; ///< see `needs_vault`
  transaction_builder made;
  std::map<std::pair<cid, content_id>, deal_tally> tallies; ///< a content is named where it has terms of its own
  std::map<cid, bool> with_copy, keeps_moved;

  result<deal_tally> tally_of(const cid& piece_id, const content_id& own) {
    auto known = tallies.find({piece_id, own});
    if (known != tallies.end())
      return known->second;
    WEIR_TRY(auto deals, copies_of_piece(state, piece_id));
    return tallies[{piece_id, own}] = tally(deals_for(own, deals));
  }

  /// Of what is packed anew the deals of the old piece count beside those of the new one.
  result<deal_tally> tally_with(const cid& piece_id, const cid& old) {
    WEIR_TRY(auto deals, copies_of_piece(state, piece_id));
    WEIR_TRY(auto more, copies_of_piece(state, old));
    deals.insert(deals.end(), more.begin(), more.end());
    return tally(deals_for({}, deals));
  }

  result<std::vector<deal_tally>> tallies_of(const content& c, const content_places& places) {
    auto own = c.terms.own ? c.id : content_id{};
    std::vector<deal_tally> parts;
    for (auto& at : places.readable()) {
      WEIR_TRY(auto t, has_old_place(places, at) ? tally_with(at.piece, places.old->piece) : tally_of(at.piece, own));
      parts.push_back(t);
    }
    return parts;
  }

  /// Whether the old piece has nothing left to keep the content with. Otherwise the release gate ends the claim.
  result<bool> has_lost_old_place(const content_places& places) {
    if (!places.old || places.parts.empty())
      return false;
    const auto& id = places.old->piece;
    if (!keeps_moved.contains(id)) {
      WEIR_TRY(const auto p, state.get<piece>(id));
      WEIR_TRY(const auto needs, piece_needs::of(state, p.value));
      keeps_moved[id] = needs.can_keep_moved();
    }
    return !keeps_moved[id];
  }

  status move_piece(const stored<piece>& before, const piece_needs& needs, const release_gate& gate) {
    auto after = needs.applied_to(before.value);
    const records::facts details{fact("active", needs.deals().active), fact("copies", after.copies)};
    if (!needs.is_needed() && after.state != piece_state::retired) {
      WEIR_TRY(const auto decision, gate.unneeded_piece(before.value, needs));
      if (!decision.permit)
        return {};
      retire_piece(*decision.permit, after, made, details);
    } else if (after.state == piece_state::built && before.value.state == piece_state::retired) {
      made.say(event_kind::piece_built, after.cid.text(), {}, {fact("bucket", after.bucket), fact("again", true)});
    } else if (after.state != before.value.state) {
      made.say(after.state == piece_state::placed ? event_kind::piece_placed : event_kind::piece_degraded,
               after.cid.text(), {}, details);
    }
    bool failing = after.state == piece_state::degraded || is_refused(after.problem);
    after.failing_since = !failing ? no_epoch : after.failing_since == no_epoch ? now : after.failing_since;
    if (after.state != before.value.state || after.copies != before.value.copies
        || after.failing_since != before.value.failing_since || after.contents != before.value.contents)
      made.update(before, after);
    return {};
  }

  /// A replicated CAR that was never here is lost only if its deals have ended and it has no source.
  result<bool> is_elsewhere(const content& c, const cid& piece_id) const {
    if (datasets::replication_of(c.terms.round).empty())
      return false;
    return c.state != content_state::degraded ? true : datasets::has_working_source(state, piece_id);
  }

  /// Deals that its instance did not want renewed were the last copy: nobody else would say so.
  result<problem> loss(const content& c, const piece& p, std::span<const deal_tally> parts) const {
    bool held =
        c.state != content_state::degraded || c.local || p.local
        || std::all_of(parts.begin(), parts.end(), [](auto& t) { return t.published + t.written_off_deals > 0; });
    WEIR_TRY(const bool is_held, held ? true : is_elsewhere(c, p.cid));
    if (is_held)
      return problem{};
    WEIR_TRY(const auto entry, state.find<ffs::cid_entry>({ffs::instance_of(c.owner), c.cid}));
    if (entry && entry->value.hot.enabled)
      return problem{};
    return problem{errc::not_found, "The content's deals have ended, and there is no local copy. Add it again."};
  }

  /// Whether the piece is here or with a provider, under any tenant's deal.
  result<bool> has_copy(const cid& piece_id) {
    if (auto known = with_copy.find(piece_id); known != with_copy.end())
      return known->second;
    WEIR_TRY(auto p, state.get<piece>(piece_id));
    WEIR_TRY(auto deals, copies_of_piece(state, piece_id));
    auto t = tally(deals);
    // Without a deal, the intact contents of a damaged piece are packed again, and so leave it.
    const bool is_here = p.value.local && p.value.problem.code != errc::corrupt;
    WEIR_TRY(const bool is_sent, std::ranges::any_of(deals, datasets::has_downloaded)
                                     ? datasets::is_generated_car(state, piece_id)
                                     : false);
    return with_copy[piece_id] = is_here || is_sent || t.published > 0 || (t.written_off_deals > 0 && !is_in_vaults);
  }

  /// A data set's CAR that cannot be generated again can be lost even before it has a replication.
  result<bool> is_only_in_piece(const content& c, const content_places& places) const {
    WEIR_TRY(const auto mark, datasets::managed_content(state, c.id));
    if (!mark || places.parts.empty())
      return false;
    WEIR_TRY(const auto set, state.find<dataset>(mark->dataset));
    WEIR_TRY(const bool has_source, datasets::has_working_source(state, places.parts[0].piece));
    if (!set || has_source)
      return false;
    WEIR_TRY(const bool is_replaced, datasets::is_replaced_content(state, c));
    return !is_replaced;
  }

  /// Vaults count only if `with_vaults` is set.
  result<bool> is_lost(const content& c, const content_places& places, bool with_vaults) {
    const auto has_source = [&](const cid& id) -> result<bool> {
      WEIR_TRY(const bool held, has_copy(id));
      if (held || !with_vaults)
        return held;
      return is_in_vaults ? vaults::is_intact_in_vault(state, id) : vaults::is_in_vault(state, id);
    };
    WEIR_TRY(const bool only_in_piece, c.local ? result<bool>{false} : is_only_in_piece(c, places));
    const bool is_here = c.local && !(c.state == content_state::degraded && c.problem.code == errc::corrupt);
    if (is_here || (c.copies == 0 && !only_in_piece))
      return false;
    bool missing = false;
    for (auto& at : places.readable()) {
      WEIR_TRY(const bool held, has_source(at.piece));
      WEIR_TRY(const bool is_in_old, !held && has_old_place(places, at) ? has_source(places.old->piece) : false);
      WEIR_TRY(const bool counts_as_held, !held ? is_elsewhere(c, at.piece) : false);
      missing = missing || (!held && !is_in_old && (only_in_piece || !counts_as_held));
    }
    if (!missing)
      return false;
    WEIR_TRY(auto entry, state.find<ffs::cid_entry>({ffs::instance_of(c.owner), c.cid}));
    return !entry || !entry->value.hot.enabled;
  }

  /// What keeps it from its next station; an old piece says nothing of that.
  result<problem> problem_of(const content& c, const piece& p, bool is_old, std::span<const deal_tally> parts) const {
    if (c.state == content_state::active || c.copies == 0)
      return problem{};
    if (is_old)
      return c.problem;
    return c.terms.own ? loss(c, p, parts) : p.problem;
  }

  /// A split content shows the worst problem of its pieces, whichever of them is being rolled up.
  status add_problems_of_parts(content& c, const content_places& places) const {
    const bool moves_whole = places.old && places.old->parts == 1;
    if (places.parts.size() < 2 || moves_whole || c.terms.own || c.state == content_state::active || c.copies == 0)
      return {};
    c.problem = {};
    for (const auto& at : places.parts) {
      WEIR_TRY(const auto in, state.get<piece>(at.piece));
      if (!c.problem.any() || (in.value.problem.code == errc::corrupt && c.problem.code != errc::corrupt))
        c.problem = in.value.problem;
    }
    return {};
  }

  /// Deals are still sought for a failed content that has its bytes. It is `packed` again once that has an effect.
  status resume_if_taken(content& c, const piece& p) {
    if (c.state != content_state::failed || !c.local || c.terms.own || p.state == piece_state::retired)
      return {};
    WEIR_TRY(const auto deals, tally_of(p.cid, {}));
    if (deals.proposed > 0 || !has_found_no_provider(p.problem)) {
      reach(c, content_state::packed, now, time);
      c.failing_since = no_epoch;
    }
    return {};
  }

  /// Whether a vault has kept the content, and the node no longer goes by vaults. It then awaits its first copies
  /// again.
  result<bool> has_changed_holders(const content& c, const content_places& places) const {
    if (c.state != content_state::active || c.terms.own || is_in_vaults || places.old)
      return false;
    for (const auto& at : places.parts) {
      WEIR_TRY(const auto deals, state.keys<records::piece_deals>(at.piece));
      WEIR_TRY(const bool has_source, deals.empty() ? vaults::is_intact_in_vault(state, at.piece) : false);
      if (!has_source)
        return false;
    }
    return true;
  }

  /// Without a network, a content can be beyond the help of any vault.
  status add_problem_of_vaults(content& c, const piece& p, bool lacks_sound_copy) const {
    if (!is_in_vaults || c.copies == 0 || (c.problem.any() && !is_unprotected_cause(c.problem)))
      return {};
    const bool is_in_doubt = c.state == content_state::packed || (c.state == content_state::active && lacks_sound_copy);
    WEIR_TRY(c.problem, is_in_doubt ? find_unprotected_cause(state, p, c.state == content_state::active) : problem{});
    if (c.state == content_state::degraded)
      c.problem = {errc::precondition, "No vault has an intact file of its piece. `weir vault ls` shows why."};
    return {};
  }

  /// True when it changed.
  result<bool> move_set(const content_set& before, const piece& p, content& after) {
    WEIR_TRY(auto places, places_of(state, after.id));
    bool is_old = places.old && places.old->piece == p.cid;
    WEIR_TRY(bool arrived, has_lost_old_place(places));
    if (arrived) {
      WEIR_TRY(auto old, state.get<placement>({after.id, old_part}));
      made.remove(old);
      places.old.reset();
    }
    WEIR_TRY(auto parts, tallies_of(after, places));
    WEIR_TRY(const bool starts_again, has_changed_holders(after, places));
    auto s = station(starts_again ? content_state::packed : after.state, after.copies, parts);
    if (s != after.state)
      reach(after, s, now, time);
    WEIR_TRY(after.problem, problem_of(after, p, is_old, parts));
    WEIR_CHECK(add_problems_of_parts(after, places));
    const bool lacks_sound_copy =
        std::ranges::any_of(parts, [&](const deal_tally& t) { return t.sound < t.needed(after.copies); });
    WEIR_CHECK(add_problem_of_vaults(after, p, lacks_sound_copy));
    bool failing = !after.terms.own && (s == content_state::degraded || has_found_no_provider(after.problem));
    after.failing_since = !failing || is_in_vaults          ? no_epoch
                          : after.failing_since == no_epoch ? now
                                                            : after.failing_since;
    WEIR_TRY(const bool has_no_copy, is_lost(after, places, false));
    WEIR_TRY(after.lost, has_no_copy ? is_lost(after, places, true) : result<bool>{false});
    const bool is_only_in_vault = has_no_copy && !after.lost && !is_in_vaults;
    if (is_only_in_vault && !after.problem.any())
      after.problem = {errc::not_found, "Only a vault has the content. Attach it, so that the node can place the "
                                        "content again, or run `weir restore`."};
    WEIR_TRY(auto loss, after.lost ? datasets::loss_by_source(state, after.id, p.cid) : problem{});
    if (loss.any())
      after.problem = std::move(loss);
    after.at_risk =
        is_only_in_vault || (s == content_state::active && lacks_sound_copy && !is_unprotected_cause(after.problem));
    bool other_health = after.lost != before.sample.lost || after.at_risk != before.sample.at_risk;
    bool moved = after.state != before.sample.state;
    bool other_problem = after.problem.message != before.sample.problem.message;
    if (!moved && !arrived && !other_problem && !other_health && after.failing_since == before.sample.failing_since)
      return false;
    records::update_set(made, before, after);
    say_station(before, after, p, moved, arrived);
    if ((after.lost || is_damaged(after)) && !before.sample.lost && !is_damaged(before.sample))
      records::say_for_set(made, before, event_kind::content_lost, {fact("name", after.name), fact("cid", after.cid)});
    if (other_problem)
      records::say_for_set(made, before, event_kind::content_problem, {fact("message", after.problem.message)});
    return true;
  }

  /// Where no copy is promised any more, no promise is kept or broken.
  void say_station(const content_set& before, const content& c, const piece& p, bool moved, bool arrived) {
    if (c.copies != 0 && (moved || (arrived && c.state == content_state::active)))
      records::say_for_set(made, before, event_of(c.state), {fact("piece", p.cid), fact("cid", c.cid)});
    else if (moved)
      records::say_for_set(made, before, event_kind::content_changed, {fact("name", c.name), fact("copies", c.copies)});
  }
};

} // namespace

result<transaction_builder> roll_up(const records::reader& state, const cid& piece_id, epoch now, unix_ms time,
                                    std::size_t limit, content_id& after, const domain& env) {
  // The piece moves only in a call that has read all its sets. That also finds contents that were regrouped meanwhile.
  const content_id from_start{"*"};
  const auto from = std::exchange(after, {});
  const bool reads_all = from.value.empty() || from == from_start;
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  rolling r{state, now, time, is_in_vaults, {}, {}, {}, {}};
  WEIR_TRY(auto p, state.find<piece>(piece_id));
  if (!p)
    return std::move(r.made);
  WEIR_TRY(auto needs, piece_needs::of(state, p->value));
  std::size_t moved_sets = 0, moved_contents = 0;
  auto last = from_start;
  const auto visit = [&](const content_set& set, std::uint32_t part) -> result<bool> {
    if (moved_sets >= limit || moved_contents >= records::max_contents_per_transaction)
      return false;
    auto value = set.sample;
    WEIR_CHECK(r.resume_if_taken(value, p->value));
    if (value.state >= content_state::packed && value.state != content_state::removed
        && value.state != content_state::failed) {
      WEIR_TRY(const bool changed, r.move_set(set, p->value, value));
      moved_sets += changed;
      moved_contents += changed ? set.count : 0;
    }
    WEIR_CHECK(collections::stand_in_for_held_deletion(state, piece_id, now, value));
    if (!set.is_group())
      last = value.id;
    part == old_part ? needs.add_moved(std::move(value)) : needs.add(std::move(value), set.count);
    return true;
  };
  WEIR_TRY(const bool has_ended,
           reads_all ? each_placed_set(state, piece_id, visit) : each_loose_content(state, piece_id, from, visit));
  if (has_ended && reads_all) {
    WEIR_CHECK(r.move_piece(*p, needs, release_gate(env, state)));
  } else {
    after = has_ended ? from_start : last;
  }
  return std::move(r.made);
}

} // namespace weir
