#pragma once
// Parses the settings of the catalog and of warm storage.
#include "actors/model/warm/storage_rules.hpp"
#include "messages/types/units.hpp"
#include "node/config/options.hpp"

namespace weir {

inline status into_catalog_interval(node_options& o, const std::string& t) {
  WEIR_TRY(const auto interval, parse_duration(t));
  if (interval <= 0 || interval > 365 * epochs_per_day)
    return fail(errc::invalid_argument, "The interval must be above zero and at most 365d.", t);
  o.archive.catalog_interval = interval;
  return {};
}

inline status into_warm_wait(node_options& o, const std::string& t) {
  WEIR_TRY(o.archive.warm_wait, parse_duration(t));
  if (o.archive.warm_wait < warm::bucket_delay || o.archive.warm_wait > epochs_per_day)
    return fail(errc::invalid_argument, "The wait must be between 5m and 1d.", t);
  return {};
}

inline status into_storage(storage_choice& choice, const std::string& t) {
  if (t != "market" && t != "warm")
    return fail(errc::invalid_argument, "The kind of storage must be market or warm.", t);
  choice = t == "warm" ? storage_choice::warm : storage_choice::market;
  return {};
}

inline std::string storage_text(storage_choice choice) {
  if (choice == storage_choice::inherit)
    return {};
  return choice == storage_choice::warm ? "warm" : "market";
}

} // namespace weir
