#include "actors/model/encryption/archive_records.hpp"
#include "actors/recovery/catalog/catalog_service.hpp"

namespace weir::recovery {

namespace {

result<transaction_builder> store_catalog_options(const records::reader& state, const archive_options& given) {
  transaction_builder t;
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  const auto before = found ? found->value : archive_settings{};
  auto after = before;
  after.catalog = given.catalog.value_or(before.catalog);
  if (given.catalog_interval > 0)
    after.catalog_interval = given.catalog_interval;
  if (after == before)
    return t;
  found ? t.update(*found, after) : t.create(after);
  t.say(event_kind::archive_changed, "catalog");
  return t;
}

class catalog_settings_service final : public service {
  status start(const records::reader&) override {
    mark("settings");
    return {};
  }

  task<nothing> reconcile(const std::string&) override {
    return commit(
        [given = env().archive->options](const records::reader& state) { return store_catalog_options(state, given); });
  }
};

} // namespace

std::shared_ptr<service> make_catalog_settings_service() {
  return std::make_shared<catalog_settings_service>();
}

} // namespace weir::recovery
