#include "actors/model/encryption/stored_settings.hpp"

#include "messages/types/units.hpp"

namespace weir {

namespace stored_values {

constexpr epoch_delta five_minutes = epochs_per_day / 24 / 12;

status parse_storage(storage_choice& into, const std::string& text) {
  if (text != "market" && text != "warm")
    return fail(errc::invalid_argument, "The kind of storage must be market or warm.", text);
  into = text == "warm" ? storage_choice::warm : storage_choice::market;
  return {};
}

std::string format_storage(storage_choice choice) {
  if (choice == storage_choice::inherit)
    return {};
  return choice == storage_choice::warm ? "warm" : "market";
}

status parse_epochs(epoch_delta& into, const std::string& text, epoch_delta min, epoch_delta max, const char* rule) {
  WEIR_TRY(const auto value, parse_duration(text));
  if (value < min || value > max)
    return fail(errc::invalid_argument, rule, text);
  into = value;
  return {};
}

std::string format_epochs(epoch_delta value) {
  return value > 0 ? std::to_string(value) + "epochs" : "";
}

template <auto Field>
status parse_switch(archive_options& into, const std::string& text) {
  into.*Field = text == "true";
  return {};
}

template <auto Field>
std::string format_switch(const archive_options& given) {
  if (!(given.*Field))
    return {};
  return *(given.*Field) ? "true" : "false";
}

constexpr auto all = std::to_array<stored_setting>({
    {.name = "encrypt",
     .help = "encrypt new pieces with a key that derives from the seed; the node keeps this setting",
     .default_text = "the stored setting, which is on at first, and off in a demo",
     .listed_after = "allow-padding",
     .subject = "encrypt",
     .group = "encrypt",
     .parse = parse_switch<&archive_options::encrypt>,
     .format = format_switch<&archive_options::encrypt>,
     .store =
         [](auto& into, const auto& given) {
           into.encrypt = given.encrypt == true;
           into.no_encrypt = !into.encrypt;
         }},
    {.name = "storage",
     .argument = "KIND",
     .help = "market or warm: the kind of new copies; the node keeps this setting",
     .default_text = "the stored setting, which is market at first",
     .listed_after = "encrypt",
     .subject = "storage",
     .group = "storage",
     .parse = [](auto& into, const auto& text) { return parse_storage(into.storage, text); },
     .format = [](const auto& given) { return format_storage(given.storage); },
     .store =
         [](auto& into, const auto& given) {
           if (given.storage != storage_choice::market || into.storage == storage_choice::warm) // the default
             into.storage = given.storage;
         }},
    {.name = "warm-wait",
     .argument = "DURATION",
     .help = "how long warm data waits for more while its fee exceeds a year of its rent; the node keeps this setting",
     .default_text = "the stored setting, which is 1d at first",
     .listed_after = "storage",
     .subject = "storage",
     .group = "warm-wait",
     .parse =
         [](auto& into, const auto& text) {
           return parse_epochs(into.warm_wait, text, five_minutes, epochs_per_day,
                               "The wait must be between 5m and 1d.");
         },
     .format = [](const auto& given) { return format_epochs(given.warm_wait); },
     .store = [](auto& into, const auto& given) { into.warm_wait = given.warm_wait; }},
    {.name = "data-reduction",
     .help = "store fewer bytes in new encrypted warm pieces; the node keeps this setting",
     .default_text = "the stored setting, which is off at first",
     .listed_after = "warm-wait",
     .subject = "storage",
     .group = "data-reduction",
     .parse = parse_switch<&archive_options::data_reduction>,
     .format = format_switch<&archive_options::data_reduction>,
     .store = [](auto& into, const auto& given) { into.data_reduction = given.data_reduction == true; }},
    {.name = "catalog",
     .help = "store the node's records, encrypted, in deals for `weir recover`; the node keeps this setting",
     .default_text = "the stored setting, which is on at first, and off in a demo",
     .listed_after = "keep-within",
     .subject = "catalog",
     .group = "catalog",
     .parse = parse_switch<&archive_options::catalog>,
     .format = format_switch<&archive_options::catalog>,
     .store =
         [](auto& into, const auto& given) {
           into.catalog = given.catalog == true;
           into.no_catalog = !into.catalog;
         }},
    {.name = "catalog-storage",
     .argument = "KIND",
     .help = "market or warm: the kind of the catalog's own pieces; the node keeps this setting",
     .default_text = "the stored setting, which is that of --storage at first",
     .listed_after = "catalog",
     .subject = "storage",
     .group = "storage",
     .parse = [](auto& into, const auto& text) { return parse_storage(into.catalog_storage, text); },
     .format = [](const auto& given) { return format_storage(given.catalog_storage); },
     .store = [](auto& into, const auto& given) { into.catalog_storage = given.catalog_storage; }},
    {.name = "catalog-interval",
     .argument = "DURATION",
     .help = "time after which changes that no piece has carried get a piece of their own; the node keeps this setting",
     .default_text = "the stored setting, which is 7d at first",
     .listed_after = "catalog-storage",
     .subject = "catalog",
     .group = "catalog",
     .parse =
         [](auto& into, const auto& text) {
           return parse_epochs(into.catalog_interval, text, 1, 365 * epochs_per_day,
                               "The interval must be above zero and at most 365d.");
         },
     .format = [](const auto& given) { return format_epochs(given.catalog_interval); },
     .store = [](auto& into, const auto& given) { into.catalog_interval = given.catalog_interval; }},
});

} // namespace stored_values

const std::array<stored_setting, stored_setting_count>& stored_settings() {
  return stored_values::all;
}

} // namespace weir
