#include "actors/model/encryption/archive_records.hpp"

namespace weir {

void add_default_settings(archive_settings& settings, const archive_context& archive) {
  const auto& given = archive.options;
  if (archive.has_safe_defaults) {
    settings.encrypt = settings.encrypt || (!settings.no_encrypt && given.encrypt.value_or(true));
    settings.catalog = settings.catalog || (!settings.no_catalog && given.catalog.value_or(true));
  }
  const bool is_warm = first_choice(given.storage, settings.storage) == storage_choice::warm;
  if (settings.warm_wait == 0 && given.warm_wait == 0 && (archive.has_safe_defaults || is_warm))
    settings.warm_wait = default_warm_wait;
}

result<archive_settings> effective_archive_settings(const records::reader& state, const archive_context* archive) {
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  auto settings = found ? found->value : archive_settings{};
  if (archive != nullptr) {
    settings.encrypt = settings.encrypt || archive->options.encrypt.value_or(false);
    settings.catalog = settings.catalog || archive->options.catalog.value_or(false);
    settings.data_reduction = settings.data_reduction || archive->options.data_reduction.value_or(false);
    settings.storage = first_choice(settings.storage, archive->options.storage);
    settings.catalog_storage = first_choice(settings.catalog_storage, archive->options.catalog_storage);
    if (settings.warm_wait == 0)
      settings.warm_wait = archive->options.warm_wait;
    add_default_settings(settings, *archive);
  }
  settings.catalog = settings.catalog && !settings.is_rent_ended && !settings.needs_vault;
  return settings;
}

} // namespace weir
