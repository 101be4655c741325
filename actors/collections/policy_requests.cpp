#include "actors/collections/policy_requests.hpp"

#include "actors/model/collections/expiry_rules.hpp"
#include "actors/model/contents/options.hpp"

namespace weir::schema {

namespace {

type retention_span_type() {
  using span = collections::retention_span;
  return {.is = type::kind::integer,
          .get = [](const void* p) { return static_cast<std::int64_t>(static_cast<const span*>(p)->seconds); },
          .set = [](void* p, std::int64_t number) { *static_cast<span*>(p) = {static_cast<std::uint64_t>(number)}; },
          .parse = [](void* /* p */, std::string_view text) { return collections::check_within_text(text); }};
}

type arrival_rhythm_type() {
  return {.is = type::kind::text,
          .text = [](const void* p, std::string& buffer) -> std::string_view {
            return buffer = static_cast<const arrival_rhythm*>(p)->text();
          },
          .parse = [](void* p, std::string_view text) -> status {
            WEIR_TRY(*static_cast<arrival_rhythm*>(p), arrival_rhythm::parse(text.empty() ? "auto" : text));
            return {};
          }};
}

} // namespace

WEIR_DEFINE_SCHEMA_TYPE(arrival_rhythm, arrival_rhythm_type())
WEIR_DEFINE_SCHEMA_TYPE(collections::retention_span, retention_span_type())
WEIR_DEFINE_SCHEMA_TYPE(versioning_state, enumeration("off on suspended", "Versioning"))
WEIR_DEFINE_SCHEMA_TYPE(lock_mode, enumeration("none governance compliance", "LockMode"))

void describe(builder& f, entry_tag& tag) {
  f.named("Tag");
  f("name", tag.name, "1 to 128 characters.");
  f("value", tag.value, "At most 256 characters.");
}

void describe(builder& f, lifecycle_rule& rule) {
  f.named("LifecycleRule");
  f("id", rule.id, "A name for the rule.");
  f("enabled", rule.enabled, "Whether the rule applies.");
  f("prefix", rule.prefix, "Only paths that start with this text.");
  f("tags", rule.tags, "Only files that have all of these tags.");
  f("largerThan", rule.larger_than, "Only files of more bytes.").in(unit::bytes);
  f("smallerThan", rule.smaller_than, "Only files of fewer bytes.").in(unit::bytes);
  f("expireDays", rule.expire_days, "Delete a file so many days after it was stored.");
  f("expireDate", rule.expire_date, "Delete every file from this time on.").in(unit::time_ms);
  f("expireMarkers", rule.expire_markers, "Remove a delete marker that is the only version of its path.");
  f("noncurrentDays", rule.noncurrent_days, "Remove an old version so many days after it was replaced.");
  f("newerNoncurrent", rule.newer_noncurrent, "Spare so many of the newest old versions of each path.");
  f("abortUploadDays", rule.abort_upload_days, "Abort a multipart upload so many days after it began.");
}

} // namespace weir::schema

namespace weir::collections {

void policy_change::describe(schema::builder& f) {
  constexpr std::int64_t max = retention_rule::max_count;
  f("versions", versions, "Keep replaced and deleted files. False suspends this, and the kept versions stay.");
  f("keepLast", keep_last, "Keep the newest N versions of each path.").range(0, max);
  f("keepHourly", keep_hourly, "Keep the state at the end of each of the last N hours.").range(0, max);
  f("keepDaily", keep_daily, "Keep the state at the end of each of the last N days.").range(0, max);
  f("keepWeekly", keep_weekly, "Keep the state at the end of each of the last N weeks.").range(0, max);
  f("keepMonthly", keep_monthly, "Keep the state at the end of each of the last N months.").range(0, max);
  f("keepYearly", keep_yearly, "Keep the state at the end of each of the last N years.").range(0, max);
  f("keepWithin", keep_within, "Keep every version for this long after it was replaced, such as 30d.")
      .in(schema::unit::seconds)
      .range(0, retention_rule::max_within_s);
  f("copies", copies, "The number of copies of the files that are uploaded into it. 0 is the default.")
      .range(0, content_options{}.max_copies);
  f("providers", providers, "Store new uploads only with these providers.");
  f("excludeProviders", exclude_providers, "Never store new uploads with these providers.");
  f("objectLock", object_lock, "Allow locks on versions. This turns versions on, and cannot be undone.");
  f("lockMode", default_lock, "Lock every new version in this mode.");
  f("lockDays", lock_days, "How many days that lock lasts.");
  f("lockYears", lock_years, "How many years that lock lasts.");
  f("lifecycle", lifecycle, "Rules that delete files by their age. They replace the earlier rules.");
  f("tags", tags, "Tags of the collection. They replace the earlier tags.");
  f("expectEvery", expect_every, expect_every_help);
}

void prune_outcome::describe(schema::builder& f) {
  f("versions", versions, "The number of old versions and delete markers that were removed.");
  f("size", size, "The sum of their sizes.");
  f("expired", expired, "The number of current files that lifecycle rules deleted.");
  f("next", next, "When the rules will remove more; 0 if they will not.");
  f("held", held, "The number of versions that are due and held back. They go when the reason has ended.");
  f("heldBecause", held_because, "The path of the first of them, and the reason.").omit_empty();
}

void describe_policy(schema::builder& f, collection_policy& policy) {
  f("versioning", policy.versioning, "Whether replaced and deleted files are kept.");
  f("keepLast", policy.keep.last, "If this and the other `keep` fields are 0, every version is kept.");
  f("keepHourly", policy.keep.hourly);
  f("keepDaily", policy.keep.daily);
  f("keepWeekly", policy.keep.weekly);
  f("keepMonthly", policy.keep.monthly);
  f("keepYearly", policy.keep.yearly);
  f("keepWithin", policy.keep.within_s, "In seconds.");
  f("copies", policy.copies, "0 is the default.");
  f("providers", policy.providers.only);
  f("excludeProviders", policy.providers.excluded);
  f("objectLock", policy.object_lock);
  f("lockMode", policy.default_lock, "The retention of new versions.");
  f("lockDays", policy.lock_days);
  f("lockYears", policy.lock_years);
  f("lifecycle", policy.lifecycle);
  f("tags", policy.tags);
  f("expectEvery", policy.expect_every, "How often data is expected: a duration, `never` or `auto`.");
}

} // namespace weir::collections
