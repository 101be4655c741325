#include "actors/encryption/archive_records.hpp"
#include "actors/recovery/catalog/catalog_service.hpp"
#include "actors/recovery/format/catalog_hooks.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// The configured limits, and the inherited ones that these do not replace.
std::vector<stored_limit> limits_in_force(std::vector<stored_limit> limits, const archive_options& given) {
  std::erase_if(limits, [&given](const stored_limit& l) { return !l.is_inherited || given.limits.contains(l.name); });
  for (const auto& [name, value] : given.limits)
    limits.push_back({name, value});
  std::ranges::sort(limits, {}, &stored_limit::name);
  return limits;
}

result<transaction_builder> store_catalog_options(const records::reader& state, const archive_context& archive) {
  const auto& given = archive.options;
  transaction_builder t;
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  const auto before = found ? found->value : archive_settings{};
  auto after = before;
  after.catalog = given.catalog.value_or(before.catalog);
  if (given.catalog_interval > 0)
    after.catalog_interval = given.catalog_interval;
  WEIR_TRY(const bool can_store_limits, has_history_fields(state, archive));
  if (can_store_limits && (after.catalog || !before.limits.empty()))
    after.limits = limits_in_force(before.limits, given);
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
        [archive = env().archive](const records::reader& state) { return store_catalog_options(state, *archive); });
  }
};

} // namespace

std::shared_ptr<service> make_catalog_settings_service() {
  return std::make_shared<catalog_settings_service>();
}

} // namespace weir::recovery
