#include "actors/health/conditions/stalled_data.hpp"

#include "actors/health/conditions/data_conditions.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::health {

namespace stalls {

const epoch never{INT64_MAX - max_delay};

template <class State>
epoch reached_at(const std::vector<moment>& life, State state) {
  const auto found = std::ranges::find(life, static_cast<std::uint8_t>(state), &moment::state);
  return found == life.end() ? no_epoch : found->at;
}

/// The contents of one set, which wait for their first copies.
struct waiting_set {
  attention_item cause;
  epoch built_at = no_epoch;
  epoch advanced_at = no_epoch;
  bool has_failures = false; ///< a deal has failed since `advanced_at`
  bool is_under_way = false; ///< a provider has a deal, and its start is still ahead
  problem last_failure{};

  bool is_in_line() const { return !cause.problem.any() || cause.problem.code == errc::overloaded; }
};

void add_deals(waiting_set& set, const std::vector<deal>& deals, std::uint32_t copies, epoch head) {
  for (const auto stage : {deal_state::published, deal_state::activated, deal_state::active}) {
    std::vector<epoch> arrivals;
    for (const auto& d : deals)
      if (const auto at = reached_at(d.life, stage); at != no_epoch)
        arrivals.push_back(at);
    std::ranges::sort(arrivals);
    if (const auto counted = std::min<std::size_t>(arrivals.size(), copies); counted > 0)
      set.advanced_at = std::max(set.advanced_at, arrivals[counted - 1]);
  }
  epoch failed_at = no_epoch;
  for (const auto& d : deals) {
    set.is_under_way |= (d.state == deal_state::proposed || d.state == deal_state::published) && d.start > head;
    if (const auto at = reached_at(d.life, d.state); !is_good(d.state) && at >= std::max(failed_at, set.advanced_at)) {
      failed_at = at;
      set.has_failures = true;
      set.last_failure = d.problem;
    }
  }
}

condition stalled(attention_item cause, const problem& last_failure = {}) {
  auto made = waiting_condition(cause);
  const auto why = cause.problem.any()  ? cause.problem.message
                   : last_failure.any() ? "The last deal failed: " + last_failure.message
                                        : "No problem is recorded.";
  cause.problem = {errc::timeout, "It has made no progress for three days of running time. " + why};
  const bool is_users_own = made.is_users_own && !cause.owner.value.empty();
  const auto key = is_users_own ? cause.owner.value : "";
  made = condition::of(condition_code::data_stalled, std::move(cause), key);
  made.is_users_own = is_users_own;
  return made;
}

attention_item cause_of_set(const records::content_set& set, problem why) {
  const auto& c = set.sample;
  return {{"content", c.id.value, c.name, c.owner, std::move(why), "explain"}, set.count};
}

class stall_finder {
public:
  stall_finder(const records::reader& state, const stall_query& query) : state_{state}, query_{query} {}

  result<std::vector<condition>> run() && {
    for (const auto& id : query_.pieces)
      WEIR_CHECK(read_piece(id));
    WEIR_CHECK(judge_pieces());
    if (query_.horizon != no_epoch) {
      WEIR_CHECK(judge_buckets());
      WEIR_CHECK(judge_unassigned());
    }
    std::vector<condition> all;
    all.reserve(found_.size());
    for (auto& [key, each] : found_)
      all.push_back(std::move(each));
    return all;
  }

private:
  /// Keeps one example for each condition and owner.
  void add(condition made) {
    const auto [known, is_new] = found_.try_emplace({made.id, made.owner}, made);
    known->second.count += is_new ? 0 : made.count;
  }

  status read_piece(const cid& id) {
    WEIR_TRY(const auto p, state_.find<piece>(id));
    if (!p)
      return {};
    return records::each_set_of_piece(state_, id, [&](const records::content_set& set) -> result<bool> {
      if (verdict_of(set.sample) == data_verdict::in_progress)
        WEIR_CHECK(read_set(p->value, set));
      return true;
    });
  }

  status read_set(const piece& p, const records::content_set& set) {
    const auto& c = set.sample;
    WEIR_TRY(const auto safety, judge_(c));
    WEIR_TRY(const auto r, state_.find<replication>(datasets::replication_of(c.terms.round)));
    if (safety.verdict != data_verdict::in_progress || (r && r->value.state == replication_state::paused))
      return {};
    waiting_set waiting{cause_of_set(set, safety.problem), p.created_at,
                        std::max(p.created_at, reached_at(c.life, content_state::packed))};
    if (needs_person(safety.problem)) {
      if (c.terms.own && !c.problem.any())
        add(waiting_condition(waiting.cause));
      return {};
    }
    constexpr epoch_delta max_wait_for_vault = 14 * epochs_per_day; // its disk may be attached only now and then
    WEIR_TRY(const bool is_in_vaults, needs_vault(state_));
    if (is_in_vaults && query_.head - p.created_at < max_wait_for_vault)
      return {};
    WEIR_TRY(const auto all, deals_of_piece(state_, p.cid));
    const auto deals = deals_for(c.terms.own ? c.id : content_id{}, all);
    if (c.terms.own && !deals.empty()) // its terms can be much newer than its piece
      waiting.advanced_at = std::max(waiting.advanced_at, std::ranges::min(deals, {}, &deal::created_at).created_at);
    add_deals(waiting, deals, c.copies, query_.head);
    if (c.terms.own && deals.empty())
      waiting.advanced_at = no_epoch;
    waiting_.push_back(std::move(waiting));
    return {};
  }

  /// When the oldest piece was built that has got a first-time copy since the horizon.
  result<epoch> oldest_delivered() const {
    std::set<cid> pieces;
    WEIR_CHECK(state_.each<deal>([&](const stored<deal>& d) {
      if (counts_as_copy(d.value) && d.value.replaces.value.empty()
          && reached_at(d.value.life, deal_state::activated) >= query_.horizon)
        pieces.insert(d.value.piece);
    }));
    auto oldest = never;
    for (const auto& id : pieces) {
      WEIR_TRY(const auto p, state_.find<piece>(id));
      oldest = p ? std::min(oldest, p->value.created_at) : oldest;
    }
    return oldest;
  }

  status judge_pieces() {
    auto oldest_attempted = never;
    std::erase_if(waiting_, [&](const waiting_set& set) {
      const bool advances =
          set.advanced_at != no_epoch && (set.advanced_at >= query_.horizon || (set.is_under_way && !set.has_failures));
      oldest_attempted = advances ? std::min(oldest_attempted, set.built_at) : oldest_attempted;
      return advances;
    });
    WEIR_TRY(const auto delivered, waiting_.empty() || query_.horizon == no_epoch ? never : oldest_delivered());
    for (const auto& set : waiting_) {
      const auto ahead = set.has_failures ? delivered : std::min(delivered, oldest_attempted);
      if (set.is_in_line() && ahead <= set.built_at + max_delay)
        continue;
      auto made = stalled(set.cause, set.last_failure);
      if (set.advanced_at == no_epoch) { // no record says since when it has wanted copies
        made.id += ":no-deals";
        made.is_pending = true;
        made.ageing = ageing::running_time;
      }
      add(std::move(made));
    }
    return {};
  }

  /// Buckets are packed one after another, so they advance while any of the overdue ones is completed.
  status judge_buckets() {
    std::vector<bucket> overdue;
    bool is_packing = false;
    WEIR_CHECK(state_.each<bucket>([&](const stored<bucket>& row) {
      const auto& b = row.value;
      const auto due = b.ready == bucket_ready::open ? b.due_at : b.ready_at;
      if (b.state == bucket_state::complete)
        is_packing |= b.complete_at >= query_.horizon && b.ready_at < query_.horizon;
      else if (b.count > 0 && !b.problem.any() && due != no_epoch && due < query_.horizon)
        overdue.push_back(b);
    }));
    for (const auto& b : is_packing ? std::vector<bucket>{} : overdue)
      add(stalled({{"bucket", b.id.value, b.global() ? "global" : b.name, b.owner, {}, "show"}, 1}));
    return {};
  }

  /// Contents get a bucket at once, so the oldest few show whether that has stopped.
  status judge_unassigned() {
    constexpr std::size_t max_sets = 64;
    std::size_t visited = 0;
    return records::each_set_of_bucket(state_, {}, [&](const records::content_set& set) -> result<bool> {
      const auto& c = set.sample;
      if (c.state == content_state::stored && verdict_of(c) == data_verdict::in_progress && !c.problem.any()
          && !c.terms.own && c.created_at != no_epoch && c.created_at + bucket_max_age < query_.horizon)
        add(stalled(cause_of_set(set, {})));
      return ++visited < max_sets;
    });
  }

  const records::reader& state_;
  const stall_query& query_;
  assessor judge_{state_};
  std::vector<waiting_set> waiting_;
  std::map<std::pair<std::string, owner_id>, condition> found_;
};

} // namespace stalls

result<std::vector<condition>> find_stalled_data(const records::reader& state, const stall_query& query) {
  return stalls::stall_finder{state, query}.run();
}

} // namespace weir::health
