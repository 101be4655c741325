#include "actors/model/warm/storage_rules.hpp"

#include "actors/model/encryption/archive_records.hpp"

namespace weir::warm {

result<bool> resolves_to_warm(const records::reader& state, const archive_context* archive, storage_choice choice) {
  if (choice != storage_choice::inherit)
    return choice == storage_choice::warm;
  WEIR_TRY(const auto settings, effective_archive_settings(state, archive));
  return settings.storage == storage_choice::warm;
}

void make_warm(provider_filter& filter, std::uint32_t& copies) {
  if (!filter.is_warm() && copies == default_copies)
    copies = default_warm_copies;
  filter.storage = storage_choice::warm;
}

void inherit_storage(storage_choice of_collection, provider_filter& filter, std::uint32_t& copies) {
  if (filter.storage != storage_choice::inherit)
    return;
  if (of_collection == storage_choice::warm)
    make_warm(filter, copies);
  filter.storage = of_collection;
}

result<storage_choice> choice_of_bucket(const records::reader& state, const owner_id& owner, const std::string& name) {
  auto choice = storage_choice::inherit;
  if (name.empty())
    return choice;
  WEIR_CHECK(state.each<bucket>([&](const records::stored<bucket>& b) {
    if (b.value.owner == owner && b.value.name == name && b.value.ready == bucket_ready::open)
      choice = b.value.providers.storage;
  }));
  return choice;
}

} // namespace weir::warm
