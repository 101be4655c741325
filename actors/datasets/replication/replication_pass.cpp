#include "actors/datasets/replication/replication_pass.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/datasets/replaced_contents.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "storage/records/codec.hpp"

#include <algorithm>

namespace weir::datasets {

namespace replicating {

constexpr std::size_t contents_per_pass = 500;
constexpr std::uint32_t car_counts::*all_counts[] = {&car_counts::total, &car_counts::completed,
                                                     &car_counts::in_progress, &car_counts::active_deals,
                                                     &car_counts::pending_deals};

/// Gives the names of this machine one spelling.
std::string comparable_url(std::string url) {
  for (const std::string_view name : {"//localhost:", "//0.0.0.0:", "//[::1]:", "//[::]:"})
    if (const auto at = url.find(name); at != std::string::npos)
      url.replace(at, name.size(), "//127.0.0.1:");
  return url.substr(0, url.find_last_not_of('/') + 1);
}

struct replication_pass : pass_context {
  replication_memory& memory;
  replication after{};
  std::optional<stored<dataset>> set{};
  transaction_builder t{};
  std::size_t changed = 0;
  std::set<content_id> collected{}; ///< whose purchase waits

  bool is_running() const {
    return after.state == replication_state::active
           || (after.state == replication_state::completed && !after.single_deal);
  }

  /// Everything that concerns all CARs alike.
  result<std::string> settings() const {
    auto r = after;
    r.state = is_running() ? replication_state::active : r.state;
    r.problem = {};
    r.inspected = false;
    r.total = r.completed = r.in_progress = r.active_deals = r.pending_deals = 0;
    WEIR_TRY(const auto limits, state.find_raw(table_id::replication_limits, records::encode_key(r.id)));
    std::string held;
    for (const auto& id : collected)
      held += " " + id.value;
    return records::encode(r) + std::to_string(limits ? limits->rev.value : 0) + held
           + (set ? " " + std::to_string(set->value.scan) + " " + std::to_string(set->value.path_list_scan) + " "
                        + set->value.index_content.value
                  : "");
  }

  /// Ends the data set's wait if it is due. The same transaction then sets the terms.
  status read_wait() {
    if (!set || !set->value.wait.is_open() || set->value.state == dataset_state::removed)
      return {};
    if (after.state == replication_state::removed
        || (set->value.wait.is_due(now, time) && !is_scan_ending_wait(set->value))) {
      auto ended = set->value;
      ended.wait = {};
      update_dataset(*set, ended, event_kind::dataset_progress, t);
      return {};
    }
    WEIR_TRY(const auto cars, waiting_cars(state, set->value));
    for (const auto& car : cars)
      collected.insert(car.content);
    if (set->value.wait.index)
      collected.insert(set->value.index_content);
    return {};
  }

  void add_content_use(const content_id& id) {
    ++memory.contents[id].uses;
    memory.marked.insert(id);
  }

  /// Reads the rows that are new, until `expected` are known.
  template <class Row, class Number>
  status read_rows(const std::string& prefix, Number Row::*number, std::size_t expected) {
    bool complete = true;
    const auto add = [&](const stored<Row>& row) {
      complete = complete && !row.value.content.value.empty(); // a generation that is only planned has none
      if (complete)
        memory.complete_until = records::table_of<Row>::encoded_key(row.value);
      if (!row.value.content.value.empty() && memory.rows.insert(row.value.*number).second)
        add_content_use(row.value.content);
      return memory.rows.size() != expected;
    };
    if (memory.rows.size() == expected)
      return {};
    return state.each<Row>(add, {records::encode_prefix(prefix), memory.complete_until});
  }

  /// An index that a rescan has replaced follows the settings until it is retired, but is not counted. So does a pruned
  /// CAR.
  status read_earlier_indexes() {
    if (!set || set->value.scan == 1)
      return {};
    WEIR_TRY(auto indexes, indexes_of(state, set->value.id));
    WEIR_TRY(const auto pruned, pruned_cars_of(state, set->value.id));
    indexes.insert(indexes.end(), pruned.begin(), pruned.end());
    for (const auto& index : indexes)
      if (!index.terms.round.empty() && memory.contents.try_emplace(index.id).second) {
        memory.marked.insert(index.id);
        memory.has_earlier_indexes = true;
      }
    return {};
  }

  status read_new_cars() {
    WEIR_TRY(auto current, settings());
    if (current != memory.settings) {
      memory = {};
      WEIR_TRY(memory.limits, limits_of(state, after.id));
      memory.unseen_pieces = {memory.limits.pieces.begin(), memory.limits.pieces.end()};
      WEIR_TRY(const auto index, set ? index_replicas(state, set->value) : std::vector<replica>{});
      for (const auto& car : index)
        if (car.place.part == 0)
          add_content_use(car.place.content);
      WEIR_CHECK(read_earlier_indexes());
      memory.settings = std::move(current);
    }
    if (set)
      return read_rows(after.dataset, &generation::index, set->value.generated);
    return read_rows(after.id, &replication_car::number, SIZE_MAX);
  }

  /// A deal must not point at a server that does not have the CAR yet.
  result<bool> is_hosted(const std::vector<placement>& parts) const {
    if (!backends.export_car || !is_hosted_elsewhere(after) || after.dataset.empty())
      return true;
    for (const auto& at : parts) {
      WEIR_TRY(const auto exported, state.find<exported_car>({after.dataset, at.piece}));
      if (!exported)
        return false;
    }
    return true;
  }

  bool is_allowed(const std::vector<placement>& parts) {
    bool listed = memory.limits.pieces.empty();
    for (const auto& at : parts) {
      listed = listed || std::ranges::binary_search(memory.limits.pieces, at.piece);
      memory.unseen_pieces.erase(at.piece);
    }
    return listed;
  }

  /// Returns whether the content had to be changed.
  result<bool> set_terms(const stored<content>& before, bool allowed, bool hosted) {
    auto c = before.value;
    const auto round = std::string{replication_round} + after.id;
    if (c.state == content_state::removed || (c.terms.round.empty() && collected.contains(c.id)))
      return false;
    if (after.state == replication_state::removed || (after.single_deal && after.state == replication_state::failed)) {
      if (const auto permit = release_gate::ended_replication(after).permit) {
        WEIR_CHECK(drop_content(*permit, state, c.id, now, time, t));
        return true;
      }
      if (c.terms.round != round) // a newer replication has taken over
        return false;
      c.copies = 0;
      c.terms = {.own = true};
    } else {
      c.copies = after.state == replication_state::failed || !allowed ? 0 : after.min_replicas;
      c.terms = {.own = true,
                 .open =
                     is_running() && allowed && hosted && !after.auction && (backends.replication || after.single_deal),
                 .round = round,
                 .client = after.client,
                 .verified = after.verified,
                 .duration = after.duration,
                 .start_offset = after.start_delay,
                 .renew_before = policy.renew_before,
                 .warm = after.storage == storage_choice::warm};
    }
    if (records::encode(c) == records::encode(before.value))
      return false;
    t.update(before, c).say(event_kind::content_wanted, c.id.value, c.owner, {records::fact("cid", c.cid)});
    return true;
  }

  /// The problem that keeps a CAR from its deals.
  result<problem> problem_of(const placement& car) {
    if (after.auction) {
      WEIR_TRY(const auto job, state.find<auction_job>({after.id, car.piece}));
      return job ? job->value.problem : problem{};
    }
    WEIR_TRY(auto loss, loss_by_source(state, car.content, car.piece));
    if (loss.any()) {
      WEIR_TRY(const auto c, state.find<content>(car.content));
      if (c && c->value.lost)
        return loss;
    }
    WEIR_TRY(const auto chosen, state.find<content_selection>(car.content));
    if (!chosen || replication_of(chosen->value.round) != after.id)
      return problem{};
    if (after.single_deal)
      t.must_be_unchanged(*chosen); // a deal is not intended after the request has failed
    return chosen->value.problem;
  }

  /// A single deal ends with the provider's answer, or with the first reason why it cannot be proposed.
  status settle_single_deal() {
    WEIR_TRY(const auto cars, replicas_of(state, after));
    WEIR_TRY(const auto deals, deals_of(state, cars.at(0)));
    if (!deals.empty()) {
      after.problem = deals[0].problem;
      if (deals[0].state != deal_state::intended)
        after.state = is_good(deals[0].state) ? replication_state::completed : replication_state::failed;
      return {};
    }
    WEIR_TRY(after.problem, problem_of(cars[0].place));
    if (after.problem.any() && after.problem.code != errc::overloaded)
      after.state = replication_state::failed;
    return {};
  }

  status count_car(const placement& car, car_counts& into) {
    WEIR_TRY(const auto deals, deals_of(state, {0, false, car}));
    const auto have = tally(deals);
    into.add({.total = 1,
              .completed = have.active >= after.min_replicas ? 1U : 0U,
              .in_progress = have.active < after.min_replicas && have.good > 0 ? 1U : 0U,
              .active_deals = have.active,
              .pending_deals = have.good - have.active});
    content wanted;
    wanted.copies = after.min_replicas;
    wanted.terms = {.own = true, .open = true, .renew_before = policy.renew_before};
    if (plan_deals(wanted, deals, policy, now).wanted == 0) // a renewal can be blocked too
      return {};
    WEIR_TRY(const auto why, problem_of(car));
    if (why.code == errc::overloaded) {
      WEIR_TRY(const auto chosen, state.find<content_selection>(car.content));
      memory.waiting[car.content] = {chosen ? chosen->rev : revision{}, why};
    } else if (why.any()) {
      memory.blocked[car.content] = why;
    }
    return {};
  }

  /// Returns whether the content had to be changed.
  result<bool> visit(const content_id& id, replication_memory::known_content& known) {
    WEIR_TRY(const auto c, state.get<content>(id));
    WEIR_TRY(const auto places, places_of(state, id));
    const bool allowed = is_allowed(places.parts);
    WEIR_TRY(const bool hosted, is_hosted(places.parts));
    memory.blocked.erase(id);
    memory.waiting.erase(id);
    memory.unhosted.erase(id);
    if (known.uses == 0 && c.value.terms.round.empty()) // a retired index
      return false;
    if (allowed && !hosted && known.uses != 0)
      memory.unhosted.insert(id);
    car_counts one;
    for (const auto& car : places.parts)
      if (allowed && !after.single_deal && known.uses != 0)
        WEIR_CHECK(count_car(car, one));
    memory.counts.subtract(std::exchange(known.counts, {}));
    for (std::uint32_t i = 0; i < known.uses; ++i)
      known.counts.add(one);
    memory.counts.add(known.counts);
    return changed < contents_per_pass ? set_terms(c, allowed, hosted) : true;
  }

  status visit_marked() {
    for (auto at = memory.marked.begin(); at != memory.marked.end();) {
      const auto known = memory.contents.find(*at);
      const bool counted = known != memory.contents.end() && known->second.counts.total != 0;
      if (changed >= contents_per_pass && counted) {
        ++at;
        continue;
      }
      WEIR_TRY(const bool again, known == memory.contents.end() ? false : visit(*at, known->second));
      changed += again ? 1 : 0;
      at = again ? std::next(at) : memory.marked.erase(at);
    }
    return {};
  }

  result<problem> current_problem(bool is_final) const {
    if (!backends.replication)
      return problem{errc::precondition, "[replication_service] is disabled in the node's configuration."};
    if (after.auction && !backends.submit_auction)
      return problem{errc::precondition, "The node has no auctioneer. Set `auctioneer` in [replication_service]."};
    if (url_problem.any() && memory.counts.pending_deals + memory.blocked.size() + memory.waiting.size() != 0)
      return url_problem;
    if (!memory.blocked.empty())
      return memory.blocked.begin()->second;
    if (set && set->value.state == dataset_state::failed)
      return problem{set->value.problem.code, "The preparation has failed. " + set->value.problem.message};
    if (set && set->value.state == dataset_state::paused)
      return problem{errc::precondition, "The preparation is paused. Resume it with `weir prep resume`."};
    WEIR_TRY(const auto publication, state.find<dataset_publication>(after.dataset));
    if (const auto why = publication ? publication->value.problem : problem{}; why.any() && !memory.unhosted.empty())
      return problem{why.code, "The deals wait until their CARs are exported. " + why.message};
    if (is_final && !memory.unseen_pieces.empty())
      return problem{errc::not_found, "No CAR has the allowed piece " + memory.unseen_pieces.begin()->text() + "."};
    const auto newest = std::ranges::max_element(memory.waiting, {}, [](const auto& car) { return car.second.first; });
    if (newest != memory.waiting.end())
      return newest->second.second;
    if (set && set->value.state == dataset_state::active && set->value.problem.code == errc::disk_full)
      return problem{errc::disk_full, "The preparation waits. " + set->value.problem.message};
    return problem{};
  }

  status sum_up() {
    const auto& sum = memory.counts;
    after.total = sum.total + (set ? set->value.generations - set->value.generated : 0);
    after.completed = sum.completed;
    after.in_progress = sum.in_progress;
    after.active_deals = sum.active_deals;
    after.pending_deals = sum.pending_deals;
    if (!is_running())
      return {};
    const bool is_final = set ? set->value.state == dataset_state::completed : after.inspected;
    after.state = is_final && after.completed == after.total && memory.unseen_pieces.empty()
                      ? replication_state::completed
                      : replication_state::active;
    WEIR_TRY(after.problem, current_problem(is_final));
    return {};
  }

  template <class Row>
  status erase_rows() {
    return state.each<Row>([this](const stored<Row>& row) { t.erase(row.value); },
                           {records::encode_prefix(after.id), {}});
  }

  status run(const std::string& id) {
    WEIR_TRY(const auto before, state.find<replication>(id));
    if (!before)
      return {};
    after = before->value;
    WEIR_TRY(set, state.find<dataset>(after.dataset));
    if (!after.dataset.empty() && (!set || set->value.state == dataset_state::removed))
      after.state = replication_state::removed;
    // Singularity's configuration names the built-in server here. This node's own URLs have the deal's token.
    if (!after.url_prefix.empty() && comparable_url(after.url_prefix) == comparable_url(backends.pieces_url))
      after.url_prefix.clear();
    if (!after.url_prefix.empty() && is_own_prefix)
      after.own_url = std::exchange(after.url_prefix, {});
    if (after.single_deal && after.state == replication_state::active)
      WEIR_CHECK(settle_single_deal());
    WEIR_CHECK(read_wait());
    WEIR_CHECK(read_new_cars());
    WEIR_CHECK(visit_marked());
    if (!after.single_deal)
      WEIR_CHECK(sum_up());

    if (after.state != before->value.state && after.state == replication_state::removed) {
      update_replication(*before, after, event_kind::replication_removed, t);
    } else if (after.state == replication_state::removed && changed == 0) {
      WEIR_CHECK(erase_rows<replication_car>());
      WEIR_CHECK(erase_rows<provider_usage>());
      WEIR_CHECK(erase_rows<auction_job>());
      WEIR_CHECK(erase_rows<skipped_path>());
      WEIR_CHECK(set_limits(state, {id}, t));
      t.remove(*before);
    } else if (changed > 0 || records::encode(after) != records::encode(before->value)) {
      update_replication(*before, after, event_kind::replication_progress, t); // the event causes the next pass
    }
    return {};
  }
};

} // namespace replicating

void car_counts::add(const car_counts& other) {
  for (const auto member : replicating::all_counts)
    this->*member += other.*member;
}

void car_counts::subtract(const car_counts& other) {
  for (const auto member : replicating::all_counts)
    this->*member -= other.*member;
}

result<transaction_builder> run_replication_pass(const pass_context& context, const std::string& id,
                                                 replication_memory& memory) {
  replicating::replication_pass pass{context, memory};
  WEIR_CHECK(pass.run(id));
  return std::move(pass.t);
}

} // namespace weir::datasets
