#include "actors/filecoin/warm/ending_rent.hpp"

#include "actors/model/budgets/owner_budget_problem.hpp"
#include "actors/model/catalog/part_chain.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/verdict/copy_inspector.hpp"
#include "actors/model/warm/copies.hpp"
#include "storage/records/groups/set_counts.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

class ending_rent_search {
public:
  ending_rent_search(const records::reader& state, const cid& piece_id, const price_list& prices, unix_ms now,
                     const rent_change_test& fits)
      : state_{state}, piece_{piece_id}, prices_{prices}, now_{now}, fits_{fits} {}

  result<bool> run() {
    WEIR_TRY(const auto oldest, collections::oldest_held_deletions(state_));
    WEIR_CHECK(add_repacked_pieces());
    if (!oldest.empty())
      WEIR_CHECK(add_retired_pieces());
    if (ending_.empty() || !fits_(change_before(no_limit, {}))) // the best case, which reads no deletion
      return false;
    for (const auto& deletion : oldest)
      WEIR_CHECK(add_writes(deletion));
    WEIR_CHECK(add_holds());
    std::erase_if(ending_, [](const auto& entry) { return !entry.second.waits_for_piece; });

    collection_set scope;
    for (const auto& [id, time] : own_writes_)
      scope.insert(id);
    WEIR_TRY(const bool fits_alone, search(scope));
    for (const auto& [id, old] : ending_) // a piece may also have deletions of other collections
      scope.insert(old.held_in.begin(), old.held_in.end());
    return fits_alone || scope.size() == own_writes_.size() ? result<bool>{fits_alone} : search(scope);
  }

private:
  using collection_set = std::set<collection_id>;
  static inline const unix_ms no_limit{INT64_MAX};

  struct ending_piece {
    budgets::owner_amounts rent;
    collection_set held_in;
    unix_ms last_deletion;
    bool waits_for_piece = false;
  };

  /// The missing copies of a piece, or of a set that is not packed yet.
  struct missing_copies {
    cid piece;
    token_amount rent;
    bool is_stuck = false; ///< the node's money would not make them
  };

  struct waiting_write {
    collection_id collection;
    owner_id owner;
    unix_ms time;
    missing_copies copies;
  };

  result<std::vector<deal>> good_copies(const cid& id) const {
    WEIR_TRY(auto deals, deals_of_piece(state_, id));
    std::erase_if(deals, [](const deal& d) { return !grade(d).is_kept(); });
    return deals;
  }

  /// Owners are not charged for removed contents, so only a repacked piece has their shares.
  status add_ending_piece(const cid& id, bool is_repacked) {
    WEIR_TRY(auto copies, good_copies(id));
    std::erase_if(copies, [](const deal& d) { return !d.is_warm(); });
    if (copies.empty() || ending_.contains(id))
      return {};
    budgets::piece_shares shares;
    if (is_repacked) {
      WEIR_TRY(shares, budgets::piece_shares::load(state_, id, {}, false));
    }
    auto& old = ending_[id];
    old.waits_for_piece = is_repacked;
    for (std::uint32_t i = 0; i < copies.size(); ++i) {
      const auto rent = monthly_rent(prices_.per_tib_month, copies[i].warm.size);
      auto divided = shares.divide(rent, i + 1);
      divided[{}] = rent;
      for (const auto& [owner, share] : divided)
        old.rent[owner] = old.rent[owner] + share;
    }
    return {};
  }

  status add_repacked_pieces() {
    std::set<cid> sources;
    std::set<content_id> moved;
    WEIR_CHECK(records::each_set_of_piece(state_, piece_, [&](const records::content_set& set) -> result<bool> {
      WEIR_TRY(const auto places, places_of(state_, set.sample.id));
      if (has_old_place(places, piece_) && places.old->piece != piece_) {
        sources.insert(places.old->piece);
        moved.insert(set.sample.id);
      }
      return true;
    }));
    const auto has_left = [&moved](const records::content_set& set, std::uint32_t) {
      return set.sample.state == content_state::removed || moved.contains(set.sample.id);
    };
    for (const auto& id : sources) {
      WEIR_TRY(const bool is_empty, each_placed_set(state_, id, has_left));
      if (is_empty)
        WEIR_CHECK(add_ending_piece(id, true));
    }
    return {};
  }

  status add_retired_pieces() {
    status added;
    WEIR_CHECK(state_.each<piece>([&](const stored<piece>& p) {
      if (p.value.state == weir::piece_state::retired)
        added = add_ending_piece(p.value.cid, false);
      return added.ok();
    }));
    return added;
  }

  result<std::vector<missing_copies>> missing_copies_of(const records::content_set& set) const {
    const auto rent_of = [&](std::uint64_t size, std::size_t present) {
      return monthly_rent(prices_.per_tib_month, size) * token_amount{set.sample.copies - present};
    };
    std::vector<missing_copies> missing;
    WEIR_TRY(const auto places, places_of(state_, set.sample.id));
    if (places.parts.empty())
      missing.push_back({{}, rent_of(set.dag_size, 0)});
    for (const auto& at : places.parts) {
      WEIR_TRY(const auto copies, good_copies(at.piece));
      if (copies.size() >= set.sample.copies)
        continue;
      WEIR_TRY(const auto p, state_.get<piece>(at.piece));
      const auto& why = p.value.problem;
      const bool is_warm = p.value.providers.is_warm();
      const bool needs_money = is_warm && lacks_money(why) && !budgets::is_owner_budget_problem(why);
      missing.push_back({at.piece, rent_of(is_warm ? p.value.payload_size : 0, copies.size()),
                         copies.empty() && blocks_renewal(why) && !needs_money});
    }
    return missing;
  }

  /// The time of the set's first write to the collection, or of any that precedes all its deletions.
  result<unix_ms> first_write_of(const records::content_set& set, const held_deletion& oldest) const {
    auto first = no_limit;
    WEIR_TRY(const auto members, records::member_ids(state_, set));
    for (auto id = members.begin(); id != members.end() && first > oldest.time; ++id) {
      WEIR_TRY(const auto c, state_.get<content>(*id));
      WEIR_TRY(auto entries, collections::entries_of(state_, *id));
      WEIR_TRY(const auto versions, collections::versions_of(state_, *id));
      for (const auto& old : versions)
        entries.push_back(old.entry);
      for (const auto& entry : entries)
        if (entry.collection == oldest.removed.entry.collection)
          first = std::min(first, collections::time_of_write(c.value, entry, now_));
    }
    return first;
  }

  status add_writes(const held_deletion& oldest) {
    const auto& id = oldest.removed.entry.collection;
    return records::each_collection_share(state_, id, [&](const records::collection_share& share) -> result<bool> {
      const auto key = share.group.value.empty() ? share.content.value : records::set_key(share.group);
      WEIR_TRY(const auto set, records::find_set(state_, std::string_view{key}));
      if (set && collections::holds_back_deletions(set->sample))
        WEIR_CHECK(add_writes_of(*set, oldest));
      return true;
    });
  }

  status add_writes_of(const records::content_set& set, const held_deletion& oldest) {
    const auto& id = oldest.removed.entry.collection;
    WEIR_TRY(const auto missing, missing_copies_of(set));
    if (missing.empty())
      return {};
    WEIR_TRY(const auto time, first_write_of(set, oldest));
    for (const auto& copies : missing) {
      if (copies.piece != piece_)
        other_writes_.push_back({id, set.sample.owner, time, copies});
      else if (auto& first = own_writes_.try_emplace(id, time).first->second; time < first)
        first = time;
    }
    return {};
  }

  status add_hold(const held_deletion& deletion) {
    const auto& entry = deletion.removed.entry;
    const auto own = own_writes_.find(entry.collection);
    WEIR_TRY(const auto c, state_.find<content>(entry.content));
    WEIR_TRY(const auto places, collections::places_if_removed(state_, c));
    for (const auto& at : places) {
      if (!ending_.contains(at.piece))
        continue;
      auto& old = ending_[at.piece];
      old.held_in.insert(entry.collection);
      old.last_deletion = std::max(old.last_deletion, deletion.time);
      old.waits_for_piece = old.waits_for_piece || (own != own_writes_.end() && own->second <= deletion.time);
    }
    return {};
  }

  /// The time of the collection's first deletion that a missing write at `time` holds back. That is earlier if a file
  /// was replaced again before it had copies.
  result<unix_ms> first_held_time(const collection_id& id, unix_ms time) const {
    return collections::first_uncounted_time(state_, id, time, [this](const content_id& removed) -> result<bool> {
      WEIR_TRY(const auto places, places_of(state_, removed));
      for (const auto& at : places.parts) {
        WEIR_TRY(const auto copies, good_copies(at.piece));
        if (copies.empty())
          return false;
      }
      return !places.parts.empty();
    });
  }

  status add_holds() {
    for (auto& own : own_writes_) {
      WEIR_TRY(own.second, first_held_time(own.first, own.second));
    }
    status added;
    WEIR_CHECK(state_.each<held_deletion>([&](const stored<held_deletion>& row) {
      added = add_hold(row.value);
      return added.ok();
    }));
    return added;
  }

  /// What changes once these collections' writes before `limit` have copies and their deletions before it count.
  rent_change change_before(unix_ms limit, const collection_set& scope) const {
    rent_change change;
    for (const auto& [id, old] : ending_)
      if (old.last_deletion < limit && std::ranges::includes(scope, old.held_in))
        for (const auto& [owner, rent] : old.rent)
          change.ending[owner] = change.ending[owner] + rent;
    std::set<std::pair<cid, owner_id>> counted;
    for (const auto& write : other_writes_) {
      if (write.time >= limit || !scope.contains(write.collection))
        continue;
      if (write.copies.is_stuck)
        return {};
      for (const auto& owner : {owner_id{}, write.owner})
        if (write.copies.piece.empty() || counted.emplace(write.copies.piece, owner).second)
          change.awaited[owner] = change.awaited[owner] + write.copies.rent;
    }
    return change;
  }

  result<bool> search(const collection_set& scope) const {
    std::set<unix_ms, std::greater<>> limits{no_limit};
    for (const auto& write : other_writes_)
      if (scope.contains(write.collection))
        limits.insert(write.time);
    const auto fits_before = [&](unix_ms limit) {
      const auto change = change_before(limit, scope);
      return !change.ending.empty() && fits_(change);
    };
    for (auto limit : limits) {
      if (!fits_before(limit))
        continue;
      for (const auto& id : scope) {
        WEIR_TRY(limit, first_held_time(id, limit));
      }
      if (fits_before(limit))
        return true;
    }
    return false;
  }

  const records::reader& state_;
  const cid& piece_;
  const price_list& prices_;
  unix_ms now_;
  const rent_change_test& fits_;
  std::map<cid, ending_piece> ending_;
  std::map<collection_id, unix_ms> own_writes_; ///< the first of the piece, in each collection with held deletions
  std::vector<waiting_write> other_writes_;
};

} // namespace

result<bool> fits_after_rent_ends(const records::reader& state, const cid& piece_id, const price_list& prices,
                                  unix_ms now, const rent_change_test& fits) {
  return ending_rent_search{state, piece_id, prices, now, fits}.run();
}

result<bool> has_ending_rent(const records::reader& state) {
  std::set<cid> rented;
  WEIR_CHECK(state.each<deal>([&rented](const stored<deal>& d) {
    if (d.value.is_warm() && is_good(d.value.state))
      rented.insert(d.value.piece);
  }));
  const auto stays = [](const records::content_set&, std::uint32_t part) { return part != old_part; };
  for (const auto& id : rented) {
    WEIR_TRY(const auto p, state.get<piece>(id));
    WEIR_TRY(const bool is_catalog, recovery::holds_only_a_marker(state, p.value));
    WEIR_TRY(const bool is_kept, p.value.state == weir::piece_state::retired
                                     ? result<bool>{false}
                                     : each_loose_content(state, id, {}, stays));
    if (!is_kept && !is_catalog)
      return true;
  }
  return false;
}

} // namespace weir::warm
