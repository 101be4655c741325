// Object lock: the default retention of a bucket, and the retention and legal hold of a version.
#include "actors/collections/version_changes.hpp"
#include "actors/model/collections/append_only.hpp"
#include "messages/types/text.hpp"
#include "node/api/s3/settings.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

/// `none` for any other text.
lock_mode lock_mode_named(std::string_view name) {
  return name == "GOVERNANCE" ? lock_mode::governance : name == "COMPLIANCE" ? lock_mode::compliance : lock_mode::none;
}

const char* s3_name_of(lock_mode mode) {
  return mode == lock_mode::governance ? "GOVERNANCE" : "COMPLIANCE";
}

/// Earlier releases accepted years of more than four digits, which clients cannot parse.
std::string retain_until_text(const collections::version_lock& lock) {
  const unix_ms end_of_9999{253'402'300'799'000};
  return iso_time(std::min(lock.until, end_of_9999));
}

/// The service refuses a lock too, but with the code of a failed If-Match.
status require_object_lock(const s3_call& c, const collection_id& id) {
  WEIR_TRY(const auto policy, collections::policy_of(*c.newest(), id));
  if (!policy.object_lock)
    return c.refuse_as(errors::invalid_request, "The bucket has no object lock configuration.");
  return {};
}

result<collection_entry> find_lockable_object(const s3_call& c) {
  WEIR_TRY(const auto bucket, c.find_bucket());
  WEIR_CHECK(require_object_lock(c, bucket.id));
  WEIR_TRY(auto found, find_object(c));
  return std::move(found.entry);
}

result<collections::policy_change> parse_lock_configuration(const s3_call& c, const pugi::xml_node& root) {
  collections::policy_change change;
  change.object_lock = true;
  const auto retention = root.child("Rule").child("DefaultRetention");
  change.default_lock = lock_mode_named(retention.child_value("Mode"));
  if (std::string_view{root.child_value("ObjectLockEnabled")} != "Enabled")
    return c.refuse_as(errors::malformed_xml, "ObjectLockEnabled must be Enabled.");
  if (!root.child("Rule"))
    return change;
  const auto days = retention.child("Days"), years = retention.child("Years");
  if (change.default_lock == lock_mode::none || days.empty() == years.empty())
    return c.refuse_as(errors::malformed_xml,
                       "DefaultRetention must have the Mode GOVERNANCE or COMPLIANCE, and either Days or Years.");
  const auto period = parse_unsigned(trim_spaces((days ? days : years).child_value())).value_or(0);
  if (period == 0 || period > (days ? 36'500U : 100U))
    return c.refuse_as(errors::invalid_retention_period, "The default retention must be between 1 day and 100 years.");
  (days ? change.lock_days : change.lock_years) = static_cast<std::uint32_t>(period);
  return change;
}

} // namespace

bool bypasses_governance(const s3_call& c) {
  return http::same_name(c.request().header("x-amz-bypass-governance-retention").value_or(""), "true");
}

result<collections::version_lock> requested_lock(const s3_call& c, const collection_id& into) {
  const auto& r = c.request();
  const auto mode = r.header("x-amz-object-lock-mode"), until = r.header("x-amz-object-lock-retain-until-date");
  const auto hold = r.header("x-amz-object-lock-legal-hold").value_or("OFF");
  if (!mode && !until && hold == "OFF")
    return collections::version_lock{};
  const auto time = parse_iso_time(until.value_or(""));
  const collections::version_lock lock{lock_mode_named(mode.value_or("")), time.value_or(unix_ms{}), hold == "ON"};
  if ((mode || until) && (lock.mode == lock_mode::none || !time))
    return fail(errc::invalid_argument, "A retention needs x-amz-object-lock-mode, which is GOVERNANCE or COMPLIANCE, "
                                        "and x-amz-object-lock-retain-until-date, such as 2030-01-01T00:00:00Z.");
  if (time && *time <= c.now())
    return fail(errc::invalid_argument, "x-amz-object-lock-retain-until-date must be in the future.");
  if (hold != "ON" && hold != "OFF")
    return fail(errc::invalid_argument, "x-amz-object-lock-legal-hold must be ON or OFF.");
  WEIR_CHECK(require_object_lock(c, into));
  WEIR_CHECK(collections::check_may_lock(c.who, *c.newest(), into, lock, c.now()));
  WEIR_CHECK(collections::check_lock_limits(*c.newest(), c.who.owner, lock, c.now()));
  return lock;
}

void add_lock_headers(const collection_entry& entry, http::headers& fields) {
  const auto lock = collections::lock_of(entry.headers);
  if (lock.mode != lock_mode::none) {
    fields.add("x-amz-object-lock-mode", s3_name_of(lock.mode));
    fields.add("x-amz-object-lock-retain-until-date", retain_until_text(lock));
  }
  if (lock.legal_hold)
    fields.add("x-amz-object-lock-legal-hold", "ON");
}

task<nothing> get_lock_configuration(const s3_call& c) {
  WEIR_TRY(const auto found, find_settings(c));
  const auto& policy = found.policy;
  if (!policy.object_lock)
    return not_configured(c, "ObjectLockConfigurationNotFoundError", "object lock");
  xml_writer out{"ObjectLockConfiguration"};
  out.text("ObjectLockEnabled", "Enabled");
  if (policy.default_lock != lock_mode::none) {
    out.open("Rule").open("DefaultRetention").text("Mode", s3_name_of(policy.default_lock));
    out.number(policy.lock_days != 0 ? "Days" : "Years", policy.lock_days + policy.lock_years);
  }
  return c.respond(out);
}

task<nothing> put_lock_configuration(const s3_call& c) {
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("ObjectLockConfiguration", true, body));
  WEIR_CO_TRY(const auto found, find_settings(c));
  WEIR_CO_TRY(auto change, parse_lock_configuration(c, body.document_element()));
  if (found.policy.versioning != versioning_state::on)
    co_return c.refuse_as(errors::invalid_bucket_state, "Object lock needs versioning. Enable that first.");
  WEIR_AWAIT_CHECK(change_settings(c, found.id, std::move(change)));
  co_return c.respond(200);
}

task<nothing> get_retention(const s3_call& c) {
  WEIR_TRY(const auto entry, find_lockable_object(c));
  const auto lock = collections::lock_of(entry.headers);
  if (lock.mode == lock_mode::none)
    return c.refuse_as({"NoSuchObjectLockConfiguration", 404}, "The object has no retention.");
  xml_writer out{"Retention"};
  return c.respond(out.text("Mode", s3_name_of(lock.mode)).text("RetainUntilDate", retain_until_text(lock)));
}

task<nothing> put_retention(const s3_call& c) {
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("Retention", true, body));
  WEIR_CO_CHECK(find_lockable_object(c));
  const auto mode = body.document_element().child("Mode"), until = body.document_element().child("RetainUntilDate");
  const auto time = parse_iso_time(trim_spaces(until.child_value()));
  collections::change_version_request change;
  change.lock = lock_mode_named(mode.child_value());
  change.locked_until = time.value_or(unix_ms{});
  change.bypass_governance = bypasses_governance(c);
  if ((mode || until) && (change.lock == lock_mode::none || !time))
    co_return c.refuse_as(errors::malformed_xml,
                          "A retention must have the Mode GOVERNANCE or COMPLIANCE and a RetainUntilDate, or neither.");
  WEIR_AWAIT_CHECK(change_version(c, std::move(change), 200));
  co_return nothing{};
}

task<nothing> get_legal_hold(const s3_call& c) {
  WEIR_TRY(const auto entry, find_lockable_object(c));
  xml_writer out{"LegalHold"};
  return c.respond(out.text("Status", collections::lock_of(entry.headers).legal_hold ? "ON" : "OFF"));
}

task<nothing> put_legal_hold(const s3_call& c) {
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("LegalHold", true, body));
  WEIR_CO_CHECK(find_lockable_object(c));
  const std::string_view wanted = body.document_element().child_value("Status");
  if (wanted != "ON" && wanted != "OFF")
    co_return c.refuse_as(errors::malformed_xml, "Status must be ON or OFF.");
  collections::change_version_request change;
  change.legal_hold = wanted == "ON";
  WEIR_AWAIT_CHECK(change_version(c, std::move(change), 200));
  co_return nothing{};
}

} // namespace weir::api::s3
