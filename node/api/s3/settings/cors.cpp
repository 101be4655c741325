// The CORS configuration of a bucket, and its effect on responses.
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/grants.hpp"
#include "node/api/s3/settings.hpp"
#include "node/api/s3/settings/cors_rules.hpp"

#include <set>

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

constexpr const char* cors_document = "cors";
constexpr const char* cors_vary = "Origin, Access-Control-Request-Headers, Access-Control-Request-Method";
constexpr std::size_t max_keys_in_preflight = 10'000;

/// The rules of the bucket that has this name for the key. A bucket that the key does not reach has none.
result<std::vector<cors_rule>> cors_rules_for(const records::reader& state, const s3_key& key,
                                              const std::string& bucket) {
  const auto who = credentials::caller_with_grant(key, state);
  const auto found = who ? find_collection(*who, state, bucket) : who.error();
  WEIR_TRY(const auto text, found ? document_of(state, found->id, cors_document) : std::string{});
  return stored_cors_rules(text);
}

/// Several owners can have a bucket of one name, and only the preflight of a presigned URL names a key. Any other is
/// allowed if one of those buckets allows it. The request that follows is signed, and gets the rules of its own bucket.
result<http::headers> preflight_headers(const records::reader& state, const std::string& access_key,
                                        const std::string& bucket, const cors_request& request) {
  if (!access_key.empty()) {
    WEIR_TRY(const auto key, state.find<s3_key>(access_key));
    if (!key)
      return http::headers{};
    WEIR_TRY(const auto rules, cors_rules_for(state, key->value, bucket));
    return cors_headers(rules, request);
  }
  result<http::headers> fields = http::headers{};
  std::set<owner_id> tried;
  std::size_t keys = 0;
  auto try_owner = [&](const stored<s3_key>& key) {
    if ((key.value.bucket.empty() || key.value.bucket == bucket) && tried.insert(key.value.owner).second) {
      const auto rules = cors_rules_for(state, key.value, bucket);
      fields = rules ? result<http::headers>{cors_headers(*rules, request)} : rules.error();
    }
    return fields && fields->empty() && ++keys < max_keys_in_preflight;
  };
  WEIR_CHECK(state.each<s3_key>(try_owner, {}));
  return fields;
}

task<nothing> store_cors(const s3_call& c, std::string text, int code) {
  WEIR_TRY(const auto found, c.find_bucket());
  return call(c, collections::set_document_request{{found.id.value}, cors_document, std::move(text)})
      .map([&c, code](nothing) { return c.respond(code); });
}

} // namespace

task<nothing> get_cors(const s3_call& c) {
  WEIR_TRY(const auto found, c.find_bucket());
  WEIR_TRY(const auto text, document_of(*c.newest(), found.id, cors_document));
  const auto rules = stored_cors_rules(text);
  if (rules.empty())
    return not_configured(c, "NoSuchCORSConfiguration", "CORS");
  auto out = write_cors_rules(rules);
  return c.respond(out);
}

task<nothing> put_cors(const s3_call& c) {
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("CORSConfiguration", true, body));
  WEIR_CO_TRY(const auto rules, parse_cors_rules(body.document_element(), c.refuse_as));
  WEIR_AWAIT_CHECK(store_cors(c, write_cors_rules(rules).take(), 200));
  co_return nothing{};
}

task<nothing> delete_cors(const s3_call& c) {
  return store_cors(c, {}, 204);
}

task<nothing> answer_preflight(const s3_call& c) {
  const auto& sent = c.request().fields;
  const cors_request request{sent.joined("origin"), sent.joined("access-control-request-method"),
                             sent.joined("access-control-request-headers")};
  if (request.origin.empty() || request.method.empty())
    return c.refuse_as({"BadRequest", 400}, "OPTIONS must have the headers Origin and Access-Control-Request-Method.");
  const auto credential = c.parameter(c.request().params.has("AWSAccessKeyId") ? "AWSAccessKeyId" : "X-Amz-Credential");
  auto search = [state = c.newest(), access_key = credential.substr(0, credential.find('/')), bucket = c.bucket,
                 request] { return preflight_headers(*state, access_key, bucket, request); };
  c.response_fields.add("Vary", cors_vary);
  return c.run_blocking(pool_lane::read, std::move(search)).map([&c](http::headers fields) -> result<nothing> {
    if (fields.empty())
      return c.refuse_as({"AccessForbidden", 403},
                         "No CORS rule of the bucket allows this origin, method and headers.");
    return c.respond(200, std::move(fields));
  });
}

status add_cors_headers(const s3_call& c, const records::reader& state, const s3_key& key) {
  const auto origin = c.request().fields.joined("origin");
  if (origin.empty() || c.bucket.empty())
    return {};
  WEIR_TRY(const auto rules, cors_rules_for(state, key, c.bucket));
  c.response_fields = cors_headers(rules, {origin, c.request().verb_name});
  c.response_fields.add("Vary", cors_vary);
  return {};
}

} // namespace weir::api::s3
