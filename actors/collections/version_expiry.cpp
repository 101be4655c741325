#include "actors/collections/version_expiry.hpp"

#include "actors/collections/pruning.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/support/subscription.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::collections {

namespace {

/// A pass reads the whole collection, so passes begin at full hours, where the periods of the rules end too.
unix_ms full_hour_from(unix_ms time) {
  constexpr std::int64_t hour = 3'600'000;
  return unix_ms{(time.value + hour - 1) / hour * hour};
}

/// What the held versions of a collection wait for.
struct held_versions {
  unix_ms head;        ///< a time on the chain; 0 if none waits for one
  bool copies = false; ///< a newer version that is as safe
  /// From an event to the next pass. It grows with the duration of a pass, so that events cannot keep one running.
  std::int64_t delay_ms = 0;
};

constexpr const char* expiry_pass_table = "expiry-passes";

/// The last pass over a collection that held nothing back. It spares a start the reading of every version.
struct expiry_pass {
  static constexpr std::uint32_t version = 1;
  revision changed; ///< the last change of the collection or its policy before the pass
  unix_ms next;     ///< when something is due; 0 is never

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("changed", s.changed);
    v("next", s.next);
  }
};

/// Each change of an entry or a version writes its collection.
result<revision> last_collection_change(const records::reader& state, const collection_id& id) {
  WEIR_TRY(const auto parent, state.find<collection>(id));
  WEIR_TRY(const auto policy, state.find<collection_policy>(id));
  return parent && policy ? std::max(parent->rev, policy->rev) : state.at();
}

class version_expiry_service final : public service {
public:
  version_expiry_service()
      : service{
          {.events = {event_kind::collection_created, event_kind::collection_changed, event_kind::collection_removed,
                      event_kind::entry_stored, event_kind::entry_removed, event_kind::deal_active,
                      event_kind::deal_checked, event_kind::piece_placed, event_kind::piece_restored,
                      event_kind::content_active, event_kind::content_restored, event_kind::store_repaired,
                      event_kind::chain_back, event_kind::payments_resumed, event_kind::warm_set_changed},
           .parallel = 2,
           .contents = content_events::per_set}} {}

private:
  status start(const records::reader& state) override {
    return state.each<collection_policy>([this](const stored<collection_policy>& policy) {
      if (policy.value.collection != collection_policy::node_default && has_expiry(policy.value))
        mark(policy.value.collection.value);
    });
  }

  void on_event(const event& e) override {
    if (!fact_of(e, "run").empty()) // the record of a sync changes no version
      return;
    const bool of_collection = e.kind == event_kind::collection_created || e.kind == event_kind::collection_changed
                               || e.kind == event_kind::collection_removed;
    if (of_collection && std::ranges::none_of(e.fields, [](const auto& field) { return field.first == "path"; })) {
      mark(e.subject);
    } else if (of_collection || e.kind == event_kind::entry_stored || e.kind == event_kind::entry_removed) {
      if (with_rules_.contains(e.subject))
        mark_at(e.subject, full_hour_from(unix_ms{now().value + 1}));
      if (const auto held = held_.find(e.subject); held != held_.end())
        retry(held->first, held->second);
    } else {
      ++copy_events_;
      for (const auto& [key, held] : held_)
        if (held.copies || e.kind == event_kind::payments_resumed)
          retry(key, held);
    }
  }

  void on_tick(epoch /* now */) override {
    const auto head = env().chain_time();
    for (const auto& [key, held] : held_)
      if (head && held.head.value != 0 && held.head <= *head)
        retry(key, held);
  }

  void retry(const std::string& key, const held_versions& held) { mark_at(key, unix_ms{now().value + held.delay_ms}); }

  task<nothing> reconcile(const std::string& key) override {
    WEIR_CO_TRY(const auto policy, policy_of(*newest(), collection_id{key}));
    if (!has_expiry(policy)) {
      if (with_rules_.erase(key) != 0)
        save_pass(key, std::nullopt);
      note_held(key, {}, now());
      co_return nothing{};
    }
    WEIR_CO_TRY(const auto changed, last_collection_change(*newest(), collection_id{key}));
    if (with_rules_.insert(key).second && resume_saved_pass(key, changed))
      co_return nothing{};
    const auto began = now();
    const auto events_before = copy_events_;
    WEIR_AWAIT(const auto outcome, ask(prune_request{{key}}));
    if (outcome.next.value != 0)
      mark_at(key, full_hour_from(outcome.next));
    note_held(key, outcome, began);
    save_pass(key,
              outcome.held == 0 ? std::optional{records::encode(expiry_pass{changed, outcome.next})} : std::nullopt);
    if (outcome.held != 0 && copy_events_ != events_before)
      retry(key, held_[key]);
    else if (outcome.waits_for_copies) // a verdict also changes as time passes
      mark_at(key, full_hour_from(unix_ms{now().value + 1}));
    on_tick(current_epoch()); // the head may have arrived during the pass
    co_return nothing{};
  }

  /// Schedules the next pass as the last one did, if nothing has changed or become due since.
  bool resume_saved_pass(const std::string& key, revision changed) {
    const auto row = env().records().local_find(expiry_pass_table, key).value_or({});
    const auto last = records::decode<expiry_pass>(row.value_or(""));
    if (!last || last->changed != changed || (last->next.value != 0 && last->next <= now()))
      return false;
    if (last->next.value != 0)
      mark_at(key, full_hour_from(last->next));
    return true;
  }

  void save_pass(const std::string& key, std::optional<std::string> pass) {
    const records::local_mutation row{expiry_pass_table, key, std::move(pass)};
    std::ignore = env().records().local_write({&row, 1}, records::durability::lazy); // else a start repeats the pass
  }

  void note_held(const std::string& key, const prune_outcome& outcome, unix_ms began) {
    constexpr std::int64_t min_delay_ms = 500, delay_per_pass = 20;
    const auto state = newest();
    std::string reason;
    if (outcome.held == 0) {
      held_.erase(key);
    } else {
      held_[key] = {outcome.next_head, outcome.waits_for_copies,
                    std::max(min_delay_ms, delay_per_pass * (now().value - began.value))};
      reason = outcome.held_because + " Versions that wait in this collection: " + std::to_string(outcome.held) + ".";
    }
    release_gate{env(), *state}.list_held_versions(key, std::move(reason));
  }

  std::set<std::string> with_rules_;          ///< the ids of the collections that have rules
  std::map<std::string, held_versions> held_; ///< by the id of the collection
  std::uint64_t copy_events_ = 0;
};

} // namespace

std::shared_ptr<service> make_version_expiry_service() {
  return std::make_shared<version_expiry_service>();
}

} // namespace weir::collections
