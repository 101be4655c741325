#pragma once
// The service that owns the cluster's policy. It changes the policy on request, records the values that this member was
// started with, and stores the first policy of a cluster that was founded by an earlier release.
#include "actors/support/schema/type.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id cluster_policy{"cluster_policy"};
} // namespace weir::service_ids

namespace weir::cluster {

struct policy_override {
  std::string member, value;
  void describe(schema::builder& f) {
    f("member", member, "Its name.");
    f("value", value);
  }
};

struct policy_setting_view {
  std::string name, value;
  std::vector<policy_override> overrides{};
  void describe(schema::builder& f) {
    f.named("PolicySetting");
    f("name", name);
    f("value", value, "As in a configuration file. Null if the setting has its default.").nullable();
    f("overrides", overrides, "The members that were started with another value.");
  }
};

struct policy_view {
  std::vector<policy_setting_view> items;
  bool is_stored = false;
  void describe(schema::builder& f) {
    f("items", items);
    f("stored", is_stored, "False until every member has recorded its values.");
  }
};

struct get_policy_request {
  static constexpr auto service = service_ids::cluster_policy;
  using response = policy_view;
  static void describe(schema::builder& /*f*/) {}
};

struct clear_policy_request {
  static constexpr auto service = service_ids::cluster_policy;
  using response = policy_setting_view;
  std::string name;
  void describe(schema::builder& f) { f("name", name, "The setting, such as budget."); }
};

struct set_policy_request : clear_policy_request {
  std::string value;
  void describe(schema::builder& f) {
    clear_policy_request::describe(f);
    f("value", value, "As in a configuration file, such as 10FIL/30d.").required();
  }
};

/// On a node that is alone, every request fails with errc::precondition.
std::shared_ptr<service> make_policy_service();

} // namespace weir::cluster
