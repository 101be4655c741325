#include "actors/collections/version_expiry.hpp"

#include "actors/collections/pruning.hpp"

#include <algorithm>
#include <set>

namespace weir::collections {

namespace {

/// A pass reads the whole collection, so passes begin at full hours, where the periods of the rules end too.
unix_ms full_hour_from(unix_ms time) {
  constexpr std::int64_t hour = 3'600'000;
  return unix_ms{(time.value + hour - 1) / hour * hour};
}

class version_expiry_service final : public service {
public:
  version_expiry_service()
      : service{{.events = {event_kind::collection_created, event_kind::collection_changed,
                            event_kind::collection_removed, event_kind::entry_stored, event_kind::entry_removed},
                 .parallel = 2}} {}

private:
  status start(const records::reader& state) override {
    return state.each<collection_policy>([this](const stored<collection_policy>& policy) {
      if (policy.value.collection != collection_policy::node_default && has_expiry(policy.value))
        mark(policy.value.collection.value);
    });
  }

  void on_event(const event& e) override {
    const bool of_entry = e.kind == event_kind::entry_stored || e.kind == event_kind::entry_removed
                          || std::ranges::any_of(e.fields, [](const auto& field) { return field.first == "path"; });
    if (!of_entry)
      mark(e.subject);
    else if (with_rules_.contains(e.subject))
      mark_at(e.subject, full_hour_from(unix_ms{now().value + 1}));
  }

  task<nothing> reconcile(const std::string& key) override {
    WEIR_CO_TRY(const auto policy, policy_of(*newest(), collection_id{key}));
    if (!has_expiry(policy)) {
      with_rules_.erase(key);
      co_return nothing{};
    }
    with_rules_.insert(key);
    WEIR_AWAIT(const auto outcome, ask(prune_request{{key}}));
    if (outcome.next.value != 0)
      mark_at(key, full_hour_from(outcome.next));
    co_return nothing{};
  }

  std::set<std::string> with_rules_; ///< the ids of the collections that have rules
};

} // namespace

std::shared_ptr<service> make_version_expiry_service() {
  return std::make_shared<version_expiry_service>();
}

} // namespace weir::collections
