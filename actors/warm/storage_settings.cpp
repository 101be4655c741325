#include "actors/member_copies/cluster_waits.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/support/service/service.hpp"
#include "actors/warm/warm_services.hpp"

namespace weir::warm {

namespace {

class storage_settings_service : public service {
  status start(const records::reader& /* state */) override {
    cluster::when_caught_up(self(), env(), [this] {
      mark("storage");
      mark("warm-wait");
    });
    return {};
  }

  /// A cluster refuses the commit until all its members know the setting, so the newer one has its own item.
  task<nothing> reconcile(const std::string& key) override {
    return commit([key, given = env().archive->options](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto stored_settings, state.find<archive_settings>(archive_settings::key));
      const auto before = stored_settings ? stored_settings->value : archive_settings{};
      auto after = before;
      if (given.storage != storage_choice::market || before.storage == storage_choice::warm)
        after.storage = first_choice(given.storage, before.storage);
      after.catalog_storage = first_choice(given.catalog_storage, before.catalog_storage);
      if (key == "warm-wait" && given.warm_wait > 0)
        after.warm_wait = given.warm_wait;
      if (after == before)
        return t;
      stored_settings ? t.update(*stored_settings, after) : t.create(after);
      t.say(event_kind::archive_changed, "storage");
      return t;
    });
  }
};

} // namespace

std::shared_ptr<service> make_settings_service() {
  return std::make_shared<storage_settings_service>();
}

} // namespace weir::warm
