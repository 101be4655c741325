// The default storage configs of the node and of each instance.
#include "node/operations/ffs/configs.hpp"

#include "actors/ffs/ffs_settings/requests.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/ffs/push_rules.hpp"
#include "actors/model/warm/ffs_configs.hpp"
#include "node/config/schedulers.hpp"
#include "node/operations/core/operation.hpp"
#include "node/operations/ffs/powergate_config.hpp"
#include "node/operations/schema/json.hpp"

namespace weir::api {

result<ffs::cid_config> patched_config(const ffs::cid_config& base, config_patch change) {
  if (!change.whole && !change.members.is_null()) {
    WEIR_TRY(change.members, json::from_powergate_shape(change.members));
  }
  WEIR_TRY(auto config, schema::patched(base, change));
  constexpr epoch_delta default_renew_threshold = 14 * epochs_per_day;
  if (config.cold.renew && config.cold.renew_threshold == 0)
    config.cold.renew_threshold = default_renew_threshold;
  return config;
}

namespace ffs_config_ops {

struct config_request {
  config_patch config;
  void describe(schema::builder& f) {
    f("config", config, "The settings to change. The others keep their value.").whole_body().required();
  }
};

result<ffs::cid_config> get_node(const context& c, const no_request&) {
  return ffs::node_default(*c.newest());
}

task<ffs::cid_config> set_node(const context& c, const config_request& q) {
  return c.ask(ffs::change_node_config{[q](const ffs::cid_config& base) { return patched_config(base, q.config); }});
}

result<ffs::cid_config> get(const context& c, const no_request&) {
  WEIR_TRY(auto found, ffs::find(*c.newest(), c.instance));
  return std::move(found.defaults);
}

task<ffs::cid_config> set(const context& c, const config_request& q) {
  return c.ask(
      ffs::change_instance_config{[q](const ffs::cid_config& base) { return patched_config(base, q.config); }});
}

result<nothing> validate(const context& c, const config_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto of, ffs::find(*state, c.instance));
  WEIR_TRY(const auto config, patched_config(of.defaults, q.config));
  WEIR_CHECK(ffs::check_push(*state, c.instance, config, c.node->config_limits));
  for (const auto& scheduler : schedulers_of(c.node->options.schedulers, c.node->options.hot_layer))
    if (scheduler.name == of.scheduler)
      WEIR_CHECK(ffs::check_warm_config(*state, c.node->actors.archive.get(), config.cold, scheduler.max_price));
  return nothing{};
}

operations table() {
  return {
      define<get_node>("ffs.defaults.get", "GET /ffs/config", allow::admin,
                       "Show the storage config that new instances start with."),
      define<set_node>("ffs.defaults.set", "PUT /ffs/config", allow::admin,
                       "Change the storage config that new instances start with."),
      define<get>("ffs.config.get", "GET /ffs/instances/{instance}/config", allow::tenant_reader,
                  "Show the default storage config of an instance."),
      define<set>("ffs.config.set", "PUT /ffs/instances/{instance}/config", allow::tenant_admin,
                  "Change the default storage config of an instance."),
      define<validate>("ffs.config.validate", "POST /ffs/instances/{instance}/config/validate", allow::tenant_reader,
                       "Check whether a push would accept a storage config.")
          .local(),
  };
}

} // namespace ffs_config_ops

} // namespace weir::api
