#include "actors/recovery/catalog/limit_recorder.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/policy/policy.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// Stores the cluster's policy and the configured limits that it lacks. Keeps the inherited ones that these do not
/// replace. The policy has taken over all those of its settings, also if it has cleared them since.
result<transaction_builder> record_limits(const records::reader& state, const archive_context& archive) {
  transaction_builder t;
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  if (!found || (!found->value.catalog && !archive.has_safe_defaults && found->value.limits.empty()))
    return t;
  auto after = found->value;
  auto given = archive.options.limits;
  WEIR_TRY(const auto policy, cluster::stored_policy(state));
  // Members differ in their own settings, so those of the node that founded the cluster stay.
  const auto is_of_member = [&archive](const std::string& name) {
    return archive.policy && !name.starts_with("schedulers.") && std::ranges::count(archive.policy->names, name) == 0;
  };
  std::erase_if(given, [&](const auto& setting) { return is_of_member(setting.first); });
  for (const auto& value : policy.value_or(cluster::policy_values{}))
    given[value.name] = value.value;
  std::erase_if(after.limits, [&](const stored_limit& l) {
    if (is_of_member(l.name))
      return false;
    return !l.is_inherited || given.contains(l.name)
           || (policy && archive.policy && std::ranges::count(archive.policy->names, l.name) > 0);
  });
  for (const auto& [name, value] : given)
    after.limits.push_back({name, value});
  std::ranges::sort(after.limits, {}, &stored_limit::name);
  if (after == found->value)
    return t;
  t.update(*found, after);
  t.say(event_kind::archive_changed, "limits");
  return t;
}

class limit_recorder final : public service {
public:
  limit_recorder() : service{{.events = {event_kind::archive_changed}}} {}

private:
  status start(const records::reader&) override {
    mark("limits");
    return {};
  }

  void on_event(const event&) override { mark("limits"); }

  task<nothing> reconcile(const std::string& /* key */) override {
    return commit([this](const records::reader& state) { return record_limits(state, *env().archive); });
  }
};

} // namespace

std::shared_ptr<service> make_limit_recorder() {
  return std::make_shared<limit_recorder>();
}

} // namespace weir::recovery
