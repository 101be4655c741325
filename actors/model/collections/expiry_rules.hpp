#pragma once
// When the retention rule and the lifecycle rules of a collection remove something. Pure functions; none of them
// considers locks.
#include "actors/model/contents/entry_attributes.hpp"

namespace weir::collections {

/// When the rule stops keeping a version that was current from `written` until `replaced`, apart from `rule.last`.
unix_ms retention_end(const retention_rule& rule, unix_ms written, unix_ms replaced);

/// errc::invalid_argument for a duration with a bare "m", which other backup programs read as months.
status check_within_text(std::string_view text);

struct lifecycle_expiry {
  unix_ms time;
  std::string rule; ///< its id
};
/// When a lifecycle rule deletes a current entry.
std::optional<lifecycle_expiry> expiry_of(const collection_policy& policy, const collection_entry& entry);
/// When a lifecycle rule removes an old version, of whose path `newer` old versions are newer.
std::optional<unix_ms> noncurrent_expiry(const collection_policy& policy, const entry_version& old, std::size_t newer);
/// The files of a path that are newer than one of its versions. Delete markers do not count.
struct newer_files {
  std::size_t all = 0;
  std::size_t old = 0; ///< without the current one

  void add(bool is_current) {
    ++all;
    old += is_current ? 0 : 1;
  }
};
/// When the retention rule or a lifecycle rule ends an old version. Nothing if they keep it.
std::optional<unix_ms> removal_time(const collection_policy& policy, const entry_version& old, const newer_files& newer,
                                    const clock_reading& now);
/// When a lifecycle rule removes a delete marker that is the only version of its path.
std::optional<unix_ms> marker_expiry(const collection_policy& policy, const collection_entry& marker);
/// When a lifecycle rule aborts a multipart upload.
std::optional<lifecycle_expiry> upload_expiry(const collection_policy& policy, const std::string& path,
                                              unix_ms created);

} // namespace weir::collections
