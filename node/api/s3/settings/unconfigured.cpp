// The settings that no bucket has. Clients read them to describe a bucket, and take an error 501 for a fault.
#include "node/api/s3/settings.hpp"

namespace weir::api::s3 {

namespace {

struct absent_setting {
  std::string_view subresource;
  std::string_view error_name;                 ///< of the 404; empty if S3 answers with a document
  std::string_view root{}, element{}, value{}; ///< of that document
};

constexpr auto absent_settings = std::to_array<absent_setting>({
    {"policy", "NoSuchBucketPolicy"},
    {"website", "NoSuchWebsiteConfiguration"},
    {"replication", "ReplicationConfigurationNotFoundError"},
    {"encryption", "ServerSideEncryptionConfigurationNotFoundError"},
    {"publicAccessBlock", "NoSuchPublicAccessBlockConfiguration"},
    {"ownershipControls", "OwnershipControlsNotFoundError"},
    {"policyStatus", "", "PolicyStatus", "IsPublic", "false"},
    {"requestPayment", "", "RequestPaymentConfiguration", "Payer", "BucketOwner"},
    {"logging", "", "BucketLoggingStatus"},
    {"notification", "", "NotificationConfiguration"},
    {"accelerate", "", "AccelerateConfiguration"},
});

} // namespace

error not_configured(const s3_call& c, std::string_view code, std::string_view setting) {
  return c.refuse_as({code, 404}, "The bucket has no " + std::string{setting} + " configuration.");
}

task<nothing> get_absent_setting(const s3_call& c) {
  WEIR_CHECK(c.find_bucket());
  for (const auto& setting : absent_settings) {
    if (!c.request().params.has(setting.subresource))
      continue;
    if (setting.root.empty())
      return not_configured(c, setting.error_name, setting.subresource);
    xml_writer out{setting.root};
    return c.respond(out.optional(setting.element, setting.value));
  }
  return fail(errc::unsupported, "Weir does not know this setting of a bucket.");
}

task<nothing> delete_absent_setting(const s3_call& c) {
  WEIR_CHECK(c.find_bucket());
  return c.respond(204);
}

} // namespace weir::api::s3
