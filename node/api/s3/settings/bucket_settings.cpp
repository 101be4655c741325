// Versioning and lifecycle rules, and the steps that all settings share.
#include "node/api/s3/settings.hpp"
#include "node/api/s3/settings/lifecycle_rules.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

/// This document exists while the rules are to be shown in the form with plain prefixes.
constexpr const char* lifecycle_form_document = "lifecycle-form";

task<nothing> store_lifecycle(const s3_call& c, lifecycle_configuration configuration) {
  WEIR_CO_TRY(const auto found, c.find_bucket());
  collections::policy_change change;
  change.lifecycle = std::move(configuration.rules);
  WEIR_AWAIT_CHECK(change_settings(c, found.id, std::move(change)));
  const collections::set_document_request form{
      {found.id.value}, lifecycle_form_document, configuration.plain_prefixes ? "prefix" : ""};
  WEIR_CO_TRY(const auto before, document_of(*c.newest(), found.id, form.name));
  if (before != form.text)
    WEIR_AWAIT_CHECK(call(c, form));
  co_return nothing{};
}

} // namespace

result<bucket_settings> find_settings(const s3_call& c) {
  const auto r = c.newest();
  WEIR_TRY(const auto found, c.find_bucket(*r, c.bucket));
  WEIR_TRY(auto policy, collections::policy_of(*r, found.id));
  return bucket_settings{found.id, std::move(policy)};
}

task<nothing> change_settings(const s3_call& c, const collection_id& id, collections::policy_change change) {
  collections::change_request request;
  request.id = id.value;
  request.policy = std::move(change);
  return call(c, std::move(request)).map([](const collection_view&) { return nothing{}; });
}

result<std::string> document_of(const records::reader& state, const collection_id& id, const std::string& name) {
  WEIR_TRY(auto found, state.find<collection_document>({id, name}));
  return found ? std::move(found->value.text) : std::string{};
}

task<nothing> get_bucket_versioning(const s3_call& c) {
  WEIR_TRY(const auto found, find_settings(c));
  xml_writer out{"VersioningConfiguration"};
  if (found.policy.versioning != versioning_state::off)
    out.text("Status", found.policy.versioning == versioning_state::on ? "Enabled" : "Suspended");
  return c.respond(out);
}

task<nothing> put_bucket_versioning(const s3_call& c) {
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("VersioningConfiguration", true, body));
  WEIR_CO_TRY(const auto found, c.find_bucket());
  const std::string_view wanted = body.document_element().child_value("Status");
  if (wanted != "Enabled" && wanted != "Suspended")
    co_return c.refuse_as(errors::malformed_xml, "Status must be Enabled or Suspended.");
  if (std::string_view{body.document_element().child_value("MfaDelete")} == "Enabled")
    co_return fail(errc::unsupported, "Weir does not have MFA delete. Use object lock.");
  collections::policy_change change;
  change.versions = wanted == "Enabled";
  change.suspend = true;
  WEIR_AWAIT_RESULT(const auto changed, change_settings(c, found.id, std::move(change)));
  if (changed)
    co_return c.respond(200);
  co_return changed.error().code == errc::precondition
      ? c.refuse_as(errors::invalid_bucket_state, changed.error().message)
      : changed.error();
}

task<nothing> get_lifecycle(const s3_call& c) {
  WEIR_TRY(auto found, find_settings(c));
  if (found.policy.lifecycle.empty())
    return not_configured(c, "NoSuchLifecycleConfiguration", "lifecycle");
  WEIR_TRY(const auto form, document_of(*c.newest(), found.id, lifecycle_form_document));
  auto out = write_lifecycle({std::move(found.policy.lifecycle), !form.empty()});
  return c.respond(out);
}

task<nothing> put_lifecycle(const s3_call& c) {
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("LifecycleConfiguration", true, body));
  WEIR_CO_TRY(auto configuration, parse_lifecycle(body.document_element(), c.refuse_as));
  WEIR_AWAIT_CHECK(store_lifecycle(c, std::move(configuration)));
  co_return c.respond(200);
}

task<nothing> delete_lifecycle(const s3_call& c) {
  return store_lifecycle(c, {}).map([&c](nothing) { return c.respond(204); });
}

} // namespace weir::api::s3
