// The default storage configs of the node and of each instance.
#include "node/operations/ffs/configs.hpp"

#include "actors/ffs/instances/instances.hpp"
#include "actors/ffs/instances/push_rules.hpp"
#include "node/operations/core/operation.hpp"
#include "node/operations/ffs/powergate_config.hpp"
#include "node/operations/schema/json.hpp"

namespace weir::api {

result<ffs::cid_config> patched_config(const ffs::cid_config& base, config_patch change) {
  if (!change.members.is_null()) {
    WEIR_TRY(change.members, json::from_powergate_shape(change.members));
  }
  return schema::patched(base, change);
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

status set_node(const context& c, const config_request& q, const reply<ffs::cid_config>& done) {
  return c.commit(done,
                  [q, limits = c.node->config_limits](const records::reader& newest,
                                                      ffs::cid_config& changed) -> result<transaction_builder> {
                    WEIR_TRY(const auto before, ffs::node_default(newest));
                    WEIR_TRY(changed, patched_config(before, q.config));
                    WEIR_CHECK(ffs::check(changed, limits));
                    transaction_builder t;
                    if (changed != before)
                      t.put(ffs::node_defaults{changed}).say(event_kind::instance_changed, "default");
                    return t;
                  });
}

result<ffs::cid_config> get(const context& c, const no_request&) {
  WEIR_TRY(auto found, ffs::find(*c.newest(), c.instance));
  return std::move(found.defaults);
}

status set(const context& c, const config_request& q, const reply<ffs::cid_config>& done) {
  return c.commit(done,
                  [q, id = c.instance, limits = c.node->config_limits](
                      const records::reader& newest, ffs::cid_config& changed) -> result<transaction_builder> {
                    WEIR_TRY(const auto before, newest.get<ffs::instance>(id));
                    WEIR_TRY(changed, patched_config(before.value.defaults, q.config));
                    WEIR_CHECK(ffs::check(changed, limits));
                    transaction_builder t;
                    if (auto after = before.value; std::exchange(after.defaults, changed) != changed)
                      t.update(before, after).say(event_kind::instance_changed, id.value, ffs::owner_of(id));
                    return t;
                  });
}

result<nothing> validate(const context& c, const config_request& q) {
  WEIR_TRY(const auto defaults, get(c, {}));
  WEIR_TRY(const auto config, patched_config(defaults, q.config));
  WEIR_CHECK(ffs::check_push(*c.newest(), c.instance, config, c.node->config_limits));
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
