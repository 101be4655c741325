#include "actors/cluster/members/policy_service.hpp"

#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::cluster {

namespace policy_changes {

constexpr const char* claim_item = "token-maker";
constexpr const char* event_subject = "policy";
constexpr const char* records_item = "records";
constexpr const char* token_item = "admin-token";
/// It is a record of its own, also on a single node, and no member can override it.
constexpr const char* warm_budget_name = "warm-budget";

/// Also writes the fence. So no deal of the old policy can be committed afterwards, and the leader-only actors start
/// again with the new one.
status announce_change(const records::reader& state, transaction_builder& t) {
  WEIR_TRY(const auto fence, state.find<leader>(records::table_of<leader>::key()));
  if (fence)
    t.must_be_unchanged(*fence).put(fence->value);
  t.say(event_kind::archive_changed, event_subject);
  return {};
}

/// The limits that came back with a recovery, and that no configuration has replaced.
result<policy_values> recovered_values(const records::reader& state, const policy_rules& rules) {
  policy_values values;
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  for (const auto& limit : settings.limits)
    if (const auto value = rules.parse(limit.name, limit.value); value && limit.is_inherited)
      values.push_back(*value);
  return values;
}

/// Changes nothing until every member has recorded its values.
result<transaction_builder> store_strictest(const records::reader& state, const policy_rules& rules,
                                            std::vector<stored<member>> members) {
  transaction_builder t;
  std::vector<policy_values> given(1);
  WEIR_TRY(given[0], recovered_values(state, rules));
  std::ranges::stable_sort(members, {}, [](const stored<member>& m) { return m.value.joined; });
  for (const auto& m : members) {
    WEIR_TRY(const auto own, state.find<policy_record>(m.value.id));
    if (!own)
      return t;
    given.push_back(own->value.values);
  }
  WEIR_TRY(const auto values, rules.strictest(given));
  t.create(policy_record{policy_record::cluster_key, values});
  if (values.empty())
    t.say(event_kind::archive_changed, event_subject);
  else
    WEIR_CHECK(announce_change(state, t));
  return t;
}

/// The next step: this member's own record, the first policy, or the deletion of the records of removed members.
result<transaction_builder> update_records(const records::reader& state, const policy_rules& rules,
                                           const member_id& self) {
  transaction_builder t;
  WEIR_TRY(const auto described, state.find<member>(self));
  if (!described)
    return t;
  WEIR_TRY(const auto policy, stored_policy(state));
  WEIR_TRY(const auto own, state.find<policy_record>(self));
  if (own ? own->value.values != rules.own : !policy || !rules.own.empty()) {
    t.must_be_unchanged(*described).put(policy_record{self, rules.own});
    t.say(event_kind::member_changed, self, {}, {records::fact("name", described->value.name)});
    return t;
  }
  WEIR_TRY(const auto members, state.list<member>());
  if (!policy)
    return store_strictest(state, rules, members);
  WEIR_TRY(const auto all, state.list<policy_record>());
  for (const auto& record : all)
    if (const auto& key = record.value.key;
        key != policy_record::cluster_key
        && std::ranges::none_of(members, [&key](const stored<member>& m) { return m.value.id == key; }))
      t.remove(record);
  return t;
}

/// A default is not stored, so it clears the setting.
result<transaction_builder> store_value(const records::reader& state, const policy_value& value) {
  WEIR_TRY(const auto before, state.find<policy_record>(policy_record::cluster_key));
  if (!before)
    return fail(errc::no_quorum, "The policy is stored once every member has started. Start all members, or remove "
                                 "those that are gone. Nothing was written.");
  auto after = before->value;
  std::erase_if(after.values, [&value](const policy_value& v) { return v.name == value.name; });
  if (is_kept_in_policy(value))
    after.values.push_back(value);
  std::ranges::sort(after.values, {}, &policy_value::name);
  transaction_builder t;
  if (std::ranges::is_permutation(after.values, before->value.values))
    return t;
  t.update(*before, after);
  WEIR_CHECK(announce_change(state, t));
  return t;
}

result<policy_view> view_of(const records::reader& state, const policy_rules& rules) {
  WEIR_TRY(const auto policy, stored_policy(state));
  WEIR_TRY(const auto differences, policy_differences(state));
  const auto values = policy.value_or(policy_values{});
  policy_view view{{}, policy.has_value()};
  for (const auto& name : rules.names) {
    const auto* found = find_value(values, name);
    view.items.push_back({name, found != nullptr ? found->value : ""});
    for (const auto& difference : differences)
      if (difference.setting == name)
        view.items.back().overrides.push_back({difference.member_name, difference.own});
  }
  WEIR_TRY(const auto rent, state.find<warm::rent_budget>(warm::node_budget_key));
  view.items.push_back({warm_budget_name, rent ? warm::usdfc_text(rent->value.limit) : ""});
  return view;
}

result<build_transaction> warm_budget_change(const std::string& amount) {
  std::optional<token_amount> limit;
  if (amount != "none") {
    if (!ascii_lower(amount).ends_with("usdfc"))
      return fail(errc::invalid_argument, "warm-budget must be an amount for a month, such as 5USDFC, or none.",
                  amount);
    WEIR_TRY(limit, warm::parse_usdfc(amount));
  }
  return build_transaction{[limit](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(warm::set_rent_limit(state, {}, limit, t));
    return t;
  }};
}

/// Without a value, it clears the setting.
result<build_transaction> change_of(const policy_rules& rules, const std::string& name,
                                    const std::optional<std::string>& text) {
  if (name == warm_budget_name)
    return warm_budget_change(text.value_or("none"));
  if (name == "budget" && text && ascii_lower(*text).find("usdfc") != std::string::npos)
    return fail(errc::invalid_argument, "budget is in FIL, for market deals. For USDFC, set warm-budget.", *text);
  policy_value value{name, {}, {}};
  if (text || std::ranges::count(rules.names, name) == 0) {
    WEIR_TRY(value, rules.parse(name, text.value_or("")));
  }
  return build_transaction{[value](const records::reader& state) { return store_value(state, value); }};
}

class policy_service final : public service {
public:
  policy_service()
      : service{{.events = {event_kind::member_changed, event_kind::member_removed, event_kind::archive_changed},
                 .parallel = 2}} {
    serve(&policy_service::on_get);
    serve(&policy_service::on_set);
    serve(&policy_service::on_clear);
  }

private:
  /// Null on a node that is alone.
  std::shared_ptr<const policy_rules> rules() const { return env().archive->policy; }

  status require_cluster() const {
    if (rules())
      return {};
    return fail(errc::precondition, "This node is not in a cluster, so its configuration has its limits. Change them "
                                    "there, and restart the node.");
  }

  status start(const records::reader& /*state*/) override {
    if (rules())
      when_caught_up(self(), env(), [this] {
        mark(records_item);
        mark(token_item);
        mark(claim_item);
      });
    return {};
  }

  void on_event(const event& e) override {
    if (!rules() || !env().cluster->caught_up)
      return;
    if (e.kind != event_kind::archive_changed) {
      mark(records_item);
      mark(claim_item);
    } else if (e.subject == event_subject) {
      mark(token_item);
    }
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key != records_item)
      return run_blocking(pool_lane::file, [given = rules(), key] {
        return to_result(key == token_item ? given->ensure_admin_token() : given->claim_admin_token());
      });
    return commit([given = rules(), id = env().cluster->self](const records::reader& state) {
      return update_records(state, *given, id);
    });
  }

  task<policy_view> on_get(const request_context& c, const get_policy_request& /*q*/) {
    WEIR_CHECK(require_cluster());
    return view_of(*c.newest(), *rules());
  }

  task<policy_setting_view> on_set(const request_context& c, const set_policy_request& q) {
    return change(c, q.name, q.value);
  }

  task<policy_setting_view> on_clear(const request_context& c, const clear_policy_request& q) {
    return change(c, q.name, std::nullopt);
  }

  /// The caller's next command may need this member's admin token, so the answer waits for it.
  task<policy_setting_view> change(const request_context& c, std::string name, std::optional<std::string> text) {
    WEIR_CO_CHECK(require_cluster());
    WEIR_CO_TRY(const auto build, change_of(*rules(), name, text));
    WEIR_AWAIT_CHECK(c.commit(build));
    WEIR_AWAIT_CHECK(await_pass(token_item));
    WEIR_CO_TRY(const auto view, view_of(*c.newest(), *rules()));
    co_return *std::ranges::find(view.items, name, &policy_setting_view::name);
  }
};

} // namespace policy_changes

std::shared_ptr<service> make_policy_service() {
  return std::make_shared<policy_changes::policy_service>();
}

} // namespace weir::cluster
