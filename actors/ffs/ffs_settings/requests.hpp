#pragma once
// The requests of the service `ffs_settings`, which owns FFS instances with their default configs, default addresses
// and webhooks. A request without an instance id is for the instance of its origin.
#include "actors/support/schema/records.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/support/service/service_id.hpp"
#include "storage/records/reader.hpp"

namespace weir::service_ids {
inline constexpr service_id ffs_settings{"ffs_settings"};
} // namespace weir::service_ids

namespace weir::ffs {

/// Returns the changed value. It runs again after each conflict, so concurrent changes of other members are kept.
template <class T>
using patch_function = std::function<result<T>(const T& current)>;

struct instance_view : instance {
  owner_id owner;

  static instance_view of(const instance& i) { return {i, owner_of(i.id)}; }
  void describe(schema::builder& f) {
    f.named("Instance");
    f("id", id);
    f("name", name);
    f("owner", owner, "The owner of its contents.");
    f("scheduler", scheduler);
    f("movedFrom", moved_from, "A scheduler that is still handing its CIDs over.");
    f("deleting", deleting);
    f("created", created);
    f("wallet", wallet, "Its default address.");
    f("limits", limits, "0 means no limit.");
  }
};

struct created_instance : instance_view {
  std::string token;
  unix_ms token_expires{};
  void describe(schema::builder& f) {
    instance_view::describe(f);
    f.named("MadeInstance");
    f("token", token);
    f("tokenExpires", token_expires, "When the token expires; 0 is never.");
  }
};

struct create_instance {
  static constexpr auto service = service_ids::ffs_settings;
  using response = created_instance;
  std::string name, scheduler;
  void describe(schema::builder& f) {
    f("name", name, "A unique name. The default is the instance's id.");
    f("scheduler", scheduler, "The name of a scheduler. The default is `default`.");
  }
};

struct change_instance {
  static constexpr auto service = service_ids::ffs_settings;
  using response = instance_view;
  instance_id id;
  std::optional<std::string> name, scheduler;
  patch_function<quota> limits; ///< may be null
};

struct delete_instance {
  static constexpr auto service = service_ids::ffs_settings;
  static constexpr std::chrono::hours timeout{49}; ///< longer than `deletion_time`
  using response = nothing;
  instance_id id;
  void describe(schema::builder& f) { f("instance", id, "Instance id."); }
};

/// Changes the config that new instances start with.
struct change_node_config {
  static constexpr auto service = service_ids::ffs_settings;
  using response = cid_config;
  patch_function<cid_config> patch;
};

struct change_instance_config {
  static constexpr auto service = service_ids::ffs_settings;
  using response = cid_config;
  patch_function<cid_config> patch;
};

struct instance_address : wallet_address {
  bool preferred = false;
  void describe(schema::builder& f) {
    f.named("InstanceAddress");
    f.record<wallet_address>(*this);
    f("default", preferred, "This address pays for the instance's deals.");
  }
};

struct add_instance_address {
  static constexpr auto service = service_ids::ffs_settings;
  using response = instance_address;
  std::string name;
  bool preferred = false;
  void describe(schema::builder& f) {
    f("name", name, "A label for the address.").required();
    f("default", preferred, "Make it the instance's default. Its first address always is.");
  }
};

/// Makes an address the default of its instance.
struct set_instance_address {
  static constexpr auto service = service_ids::ffs_settings;
  using response = instance_address;
  schema::typed_address addr;
  void describe(schema::builder& f) { f("addr", addr, "An address whose key the node holds.").required(); }
};

/// errc::not_found also for an address of the node or of another instance.
result<wallet_address> find_address(const records::reader& state, const instance_id& of,
                                    const schema::typed_address& addr);

/// The sender of these two requests has parsed the URL.
struct add_instance_webhook {
  static constexpr auto service = service_ids::ffs_settings;
  using response = webhook;
  std::string url, secret;
  std::vector<std::string> events;
};

struct change_instance_webhook {
  static constexpr auto service = service_ids::ffs_settings;
  using response = webhook;
  std::string id;
  webhook_change change;
};

struct remove_instance_webhook {
  static constexpr auto service = service_ids::ffs_settings;
  using response = nothing;
  std::string id;
  void describe(schema::builder& f) { f("hook", id, "Webhook id."); }
};

} // namespace weir::ffs
