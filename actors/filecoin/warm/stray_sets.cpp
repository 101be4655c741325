#include "actors/filecoin/warm/stray_sets.hpp"

#include "actors/filecoin/warm/set_chooser.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/providers/domains.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/model/warm/set_ranking.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// Both copies are rented until the new one is final, proven and checked, and the old one is removed.
constexpr epoch_delta drain_overlap = 4 * epochs_per_day;

class drain_planner {
public:
  drain_planner(const records::reader& state, const planning_facts& facts, set_chooser sets)
      : state_{state}, facts_{facts}, sets_{std::move(sets)} {}

  result<std::vector<deal>> run() {
    WEIR_CHECK(state_.each<deal>([this](const records::stored<deal>& d) {
      if (d.value.is_warm() && is_good(d.value.state))
        copies_[d.value.warm.set].push_back(d.value.uuid);
    }));
    for (auto rank = sets_.open_sets().size(); rank-- > 1;) {
      const auto planned = moves_.size();
      WEIR_TRY(const bool can_end, move_copies(rank));
      if (!can_end || !is_worthwhile(planned))
        moves_.resize(planned);
    }
    return std::move(moves_);
  }

private:
  /// Returns false if a copy has to stay.
  result<bool> move_copies(std::size_t rank) {
    const auto& stray = sets_.open_sets()[rank];
    const auto is_target = [&stray](const deal& d) { return d.warm.set == stray.id; };
    if (stray.unknown_pieces != 0 || std::ranges::any_of(moves_, is_target))
      return false;
    for (const auto& id : copies_[stray.id]) {
      WEIR_TRY(const auto copy, state_.get<deal>(id));
      // The repair rule decides about a doubtful copy.
      if (!grade(copy.value, facts_.now).counts(copy_stage::active, doubt::no_recent_check)
          || facts_.now - copy.value.created_at < min_stray_time)
        return false;
      WEIR_TRY(const bool can_go, move_copy(copy.value, rank));
      if (!can_go)
        return false;
    }
    return true;
  }

  result<bool> move_copy(const deal& old, std::size_t rank) {
    WEIR_TRY(auto present, deals_of_piece(state_, old.piece));
    std::ranges::copy_if(moves_, std::back_inserter(present), [&old](const deal& d) { return d.piece == old.piece; });
    const auto staying = staying_copies(old, present);
    std::set<address> holders;
    for (const auto& d : staying)
      holders.insert(d.provider);
    WEIR_TRY(const auto needed, copies_needed(state_, old));
    if (holders.size() >= needed)
      return true;
    WEIR_TRY(const auto p, state_.get<piece>(old.piece));
    WEIR_TRY(const bool is_indexed, sets_.may_be_indexed(p.value));
    WEIR_TRY(auto wanted, request_for(old, p.value, rank, is_indexed));
    wanted.holders.assign(holders.begin(), holders.end());
    for (const auto& d : deals_for(old.content, present))
      if (is_good(d.state) && d.uuid != old.uuid)
        wanted.exclude.push_back(d.provider);
    for (const auto& d : present)
      if (grade(d).has(doubt::wrong_bytes)) // the provider would add its damaged file again
        wanted.exclude.push_back(d.provider);
    const auto chosen = sets_.choose(wanted, is_indexed).chosen;
    if (chosen.empty() || shares_domain(chosen[0], holders, old.provider))
      return false;
    WEIR_TRY(auto successor,
             sets_.make_intent(p.value, old.content, old.round, *sets_.find_set(chosen[0].id, is_indexed), present));
    successor.replaces = old.uuid;
    moves_.push_back(std::move(successor));
    return true;
  }

  /// The other copies on the same terms that are not leaving themselves.
  static std::vector<deal> staying_copies(const deal& old, const std::vector<deal>& present) {
    auto staying = deals_for(old.content, present);
    std::erase_if(staying, [&](const deal& d) {
      const auto succeeds = [&d](const deal& other) { return other.replaces == d.uuid && grade(other).is_kept(); };
      return d.uuid == old.uuid || !grade(d).is_kept() || std::ranges::any_of(present, succeeds);
    });
    return staying;
  }

  /// Asks for one provider on the copy's terms, among those that have a better set.
  result<selection_request> request_for(const deal& old, const piece& p, std::size_t rank, bool is_indexed) const {
    selection_request wanted{p.cid, p.padded_size, 1, {}, false, terms_for(p.providers)};
    if (!old.content.value.empty()) {
      WEIR_TRY(const auto own, state_.get<content>(old.content));
      wanted.terms = own.value.terms;
    }
    // The criteria of a replication are not in its terms. A provider that has one of its copies has met them.
    const bool has_criteria = !datasets::replication_of(old.round).empty();
    for (const auto& candidate : sets_.providers()) {
      const auto* set = sets_.find_set(candidate.id, is_indexed);
      const bool is_better = set != nullptr && set < &sets_.open_sets()[rank] && set->data_set != 0;
      if (!is_better || (has_criteria && !has_round(*set, old.round)))
        wanted.exclude.push_back(candidate.id);
    }
    return wanted;
  }

  bool has_round(const set_record& set, const std::string& round) const {
    const auto found = copies_.find(set.id);
    return found != copies_.end() && std::ranges::any_of(found->second, [&](const deal_uuid& id) {
             const auto d = state_.get<deal>(id);
             return d && d->value.round == round;
           });
  }

  /// Whether the copies would be in fewer domains than they are now.
  bool shares_domain(const provider& target, const std::set<address>& holders, const address& leaving) const {
    std::vector<provider> before, after{target};
    for (const auto& p : sets_.providers()) {
      if (holders.contains(p.id) || p.id == leaving)
        before.push_back(p);
      if (holders.contains(p.id))
        after.push_back(p);
    }
    return count_domains(after) < count_domains(before);
  }

  /// For the moves from `first` on, which empty one set. Like new data, all moves leave the funds of upkeep.
  bool is_worthwhile(std::size_t first) const {
    const auto& prices = facts_.prices;
    set_additions all, own;
    for (std::size_t i = 0; i < moves_.size(); ++i)
      for (auto* additions : {&all, i >= first ? &own : nullptr})
        if (additions != nullptr) {
          ++(*additions)[moves_[i].warm.set].pieces;
          (*additions)[moves_[i].warm.set].size += moves_[i].warm.size;
        }
    auto cost = prices.termination_fee + removal_fees(prices, moves_.size() - first);
    for (const auto& [set, added] : own)
      cost = cost + addition_fees(prices, added.pieces) + rent_for(prices, added.size, drain_overlap);
    return cost < prices.per_set_month * token_amount{12} && check_additions(facts_, all, facts_.now, upkeep_funds{});
  }

  const records::reader& state_;
  const planning_facts& facts_;
  set_chooser sets_;
  std::map<std::string, std::vector<deal_uuid>> copies_; ///< by set
  std::vector<deal> moves_;
};

/// Whether the copy's set is in use, is being drained, or was chosen by the owner. `better` counts the providers of
/// fuller sets.
result<bool> explains_its_set(const records::reader& state, const deal& copy, std::size_t better, epoch now) {
  WEIR_TRY(const auto needed, copies_needed(state, copy));
  // The drain is planned once a day.
  if (needed > better || now - copy.created_at < min_stray_time + 2 * epochs_per_day
      || !grade(copy, now).counts(copy_stage::active, doubt::no_recent_check))
    return true;
  WEIR_TRY(const auto p, state.get<piece>(copy.piece));
  WEIR_TRY(const auto own, state.find<content>(copy.content));
  WEIR_TRY(const auto deals, deals_of_piece(state, copy.piece));
  const auto& named = own ? own->value.terms.only : p.value.providers.only;
  return !named.empty() || !datasets::replication_of(copy.round).empty()
         || std::ranges::any_of(deals,
                                [&copy](const deal& d) { return d.replaces == copy.uuid && grade(d).is_kept(); });
}

} // namespace

result<std::vector<set_record>> find_undrained_sets(const records::reader& state, epoch now) {
  WEIR_TRY(auto sets, ranked_sets(state));
  std::map<std::pair<address, bool>, std::set<address>> providers; // by payer and kind of set
  std::map<std::string, std::size_t> candidates; // with the number of providers that have a better set
  for (const auto& set : sets) {
    auto& better = providers[{set.payer, set.indexed}];
    if (!set.takes_pieces())
      continue;
    if (!better.empty() && set.pieces != 0 && set.unknown_pieces == 0) // unknown pieces have their own condition
      candidates[set.id] = better.size();
    better.insert(set.provider);
  }
  std::set<std::string> with_copies;
  result<bool> is_explained = false;
  WEIR_CHECK(state.each<deal>([&](const records::stored<deal>& d) {
    const auto set = candidates.find(d.value.warm.set);
    if (set != candidates.end() && is_good(d.value.state)) {
      with_copies.insert(set->first);
      is_explained = explains_its_set(state, d.value, set->second, now);
      if (is_explained && *is_explained)
        candidates.erase(set);
    }
    return is_explained.ok() && !candidates.empty();
  }));
  if (!is_explained)
    return is_explained.error();
  std::erase_if(sets,
                [&](const set_record& set) { return !candidates.contains(set.id) || !with_copies.contains(set.id); });
  return sets;
}

result<std::vector<deal>> plan_drain(const records::reader& state, const planning_facts& facts) {
  WEIR_TRY(auto sets, set_chooser::load(state, facts));
  if (sets.open_sets().size() < 2 || facts.account.problem.code == errc::insufficient_funds)
    return std::vector<deal>{};
  return drain_planner{state, facts, std::move(sets)}.run();
}

result<transaction_builder> intend_successor(const records::reader& state, const deal& successor) {
  transaction_builder t;
  WEIR_TRY(const auto known, state.find<deal>(successor.uuid));
  WEIR_TRY(const bool is_needed, is_wanted(state, successor, {}, successor.created_at));
  if (known || !is_needed)
    return t;
  WEIR_TRY(const auto p, state.get<piece>(successor.piece));
  t.update(p, p.value); // so that a release conflicts
  t.create(successor);
  WEIR_CHECK(say_deal(state, t, event_kind::deal_intended, successor));
  WEIR_TRY(const bool is_current, claim_sets(state, {&successor, 1}, {}, t));
  return is_current ? std::move(t) : transaction_builder{};
}

} // namespace weir::warm
