#include "node/api/s3/signature.hpp"

#include "adapters/http/guard.hpp"
#include "adapters/http/retry_after.hpp"
#include "adapters/s3/sigv4.hpp"
#include "messages/types/base64.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "storage/hash/hmac.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

namespace weir::api::s3 {

namespace {

constexpr std::int64_t max_clock_skew = 900;
constexpr std::uint64_t max_presigned_seconds = 604'800;

/// The query parameters that version 2 signs. Each one that selects an action must be here, or the holder of a
/// presigned URL could add it.
constexpr std::string_view v2_subresources =
    "acl,attributes,cors,delete,lifecycle,location,logging,notification,partNumber,policy,requestPayment,"
    "response-cache-control,response-content-disposition,response-content-encoding,response-content-language,"
    "response-content-type,response-expires,tagging,torrent,uploadId,uploads,versionId,versioning,versions,website,"
    "accelerate,encryption,legal-hold,object-lock,ownershipControls,policyStatus,publicAccessBlock,replication,"
    "restore,retention";

std::optional<std::int64_t> parse_v4_time(const std::string& text) {
  const auto seconds = parse_utc(text, clients::sigv4_time_format);
  return text.size() == 16 && seconds && clients::amz_time(*seconds) == text ? seconds : std::nullopt;
}

/// Sets the validity of a signature in the Authorization header, and returns the request's time.
result<std::int64_t> read_request_time(const http::request& r, claimed_signature& claimed) {
  const std::string text{r.header("x-amz-date").value_or(r.header("date").value_or(""))};
  auto seconds = parse_v4_time(text);
  if (!seconds)
    seconds = http::parse_http_date(text);
  if (!seconds)
    return fail(errc::forbidden, "The request must have a valid Date or x-amz-date header.");
  claimed.valid_from = *seconds - max_clock_skew;
  claimed.valid_until = *seconds + max_clock_skew;
  return *seconds;
}

/// Checks what the two forms of version 4 share.
result<claimed_signature> with_credential(claimed_signature claimed, std::string_view credential, refusal& refuse_as) {
  const auto code = claimed.presigned ? errors::malformed_auth_query : errors::malformed_auth_header;
  const auto parts = split_views(credential, '/');
  if (parts.size() != 5 || parts[1] != claimed.time.substr(0, 8) || parts[3] != "s3" || parts[4] != "aws4_request")
    return refuse_as(code, "The credential must be KEY/DATE/REGION/s3/aws4_request, with the date of the request.");
  if (claimed.signature.empty() || std::ranges::count(split_views(claimed.signed_headers, ';'), "host") != 1)
    return refuse_as(code, "The request must have a signature and signed headers that include `host`.");
  claimed.access_key = parts[0];
  claimed.scope = credential.substr(parts[0].size() + 1);
  return claimed;
}

result<claimed_signature> parse_v4_header(const http::request& r, std::string_view fields, refusal& refuse_as) {
  claimed_signature claimed;
  std::string_view credential;
  for (const auto item : split_views(fields, ',')) {
    const auto field = http::trimmed(item);
    const auto value = field.substr(std::min(field.find('='), field.size() - 1) + 1);
    if (field.starts_with("Credential="))
      credential = value;
    else if (field.starts_with("SignedHeaders="))
      claimed.signed_headers = value;
    else if (field.starts_with("Signature="))
      claimed.signature = value;
  }
  WEIR_TRY(const auto seconds, read_request_time(r, claimed));
  claimed.time = clients::amz_time(seconds);
  claimed.payload_hash = r.header("x-amz-content-sha256").value_or(r.has_body ? "" : empty_sha256);
  if (claimed.payload_hash.empty())
    return refuse_as(errors::invalid_request, "A request with a body must have the header x-amz-content-sha256.");
  return with_credential(std::move(claimed), credential, refuse_as);
}

result<claimed_signature> parse_v4_query(const http::request& r, refusal& refuse_as) {
  auto parameter = [&](std::string_view name) { return r.params.get(name).value_or(""); };
  claimed_signature claimed;
  claimed.presigned = true;
  claimed.time = parameter("X-Amz-Date");
  claimed.signature = parameter("X-Amz-Signature");
  claimed.signed_headers = parameter("X-Amz-SignedHeaders");
  claimed.payload_hash = r.params.get("X-Amz-Content-Sha256").value_or(unsigned_payload);
  const auto seconds = parse_v4_time(claimed.time);
  const auto lifetime = parse_unsigned(parameter("X-Amz-Expires"));
  if (parameter("X-Amz-Algorithm") != clients::sigv4_algorithm || !seconds || !lifetime
      || *lifetime > max_presigned_seconds)
    return refuse_as(
        errors::malformed_auth_query,
        "A presigned URL must have X-Amz-Algorithm=AWS4-HMAC-SHA256, a valid X-Amz-Date, and X-Amz-Expires "
        "of at most 604800 seconds.");
  claimed.valid_from = *seconds - max_clock_skew;
  claimed.valid_until = *seconds + static_cast<std::int64_t>(*lifetime);
  return with_credential(std::move(claimed), parameter("X-Amz-Credential"), refuse_as);
}

result<claimed_signature> parse_v2(const http::request& r, std::string_view header) {
  claimed_signature claimed;
  claimed.version_2 = true;
  claimed.presigned = header.empty();
  claimed.payload_hash = unsigned_payload;
  if (claimed.presigned) {
    claimed.access_key = r.params.get("AWSAccessKeyId").value_or("");
    claimed.signature = r.params.get("Signature").value_or("");
    claimed.time = r.params.get("Expires").value_or("");
    claimed.valid_until =
        static_cast<std::int64_t>(std::min<std::uint64_t>(parse_unsigned(claimed.time).value_or(0), INT64_MAX));
    return claimed;
  }
  const auto colon = header.find(':');
  if (colon == std::string_view::npos)
    return fail(errc::invalid_argument, "The Authorization header must be `AWS KEY:SIGNATURE`.");
  claimed.access_key = header.substr(0, colon);
  claimed.signature = header.substr(colon + 1);
  claimed.time = r.fields.has("x-amz-date") ? "" : r.header("date").value_or("");
  WEIR_CHECK(read_request_time(r, claimed));
  return claimed;
}

/// The values of each header by its lower-case name, joined by commas.
std::map<std::string, std::string, std::less<>> joined_headers(const http::request& r) {
  std::map<std::string, std::string, std::less<>> joined;
  for (const auto& field : r.fields) {
    const auto [entry, is_first] = joined.try_emplace(ascii_lower(field.name));
    entry->second.append(is_first ? "" : ",").append(http::trimmed(field.value));
  }
  return joined;
}

bool matches_v2(const http::request& r, const claimed_signature& claimed, std::string_view secret,
                std::string_view host_bucket) {
  auto text = r.verb_name + "\n" + r.fields.joined("content-md5") + "\n" + r.fields.joined("content-type") + "\n"
              + claimed.time + "\n";
  for (const auto& [name, value] : joined_headers(r))
    if (name.starts_with("x-amz-"))
      text.append(name).append(":").append(value).append("\n");
  text.append(host_bucket.empty() ? "" : "/").append(host_bucket).append(r.raw_path);
  std::string resource;
  for (const auto& [name, value] : std::multiset(r.params.begin(), r.params.end()))
    if (http::has_token(v2_subresources, name))
      resource.append(resource.empty() ? "?" : "&").append(name).append(value.empty() ? "" : "=").append(value);
  auto matches = [&](const std::string& signed_text) {
    return equal_in_constant_time(base64_encode(keyed_sha1(as_bytes(secret), signed_text)), claimed.signature);
  };
  // Clients sign the path of a bucket with or without a final slash.
  return matches(text + resource)
         || (r.raw_path.rfind('/') == 0 && host_bucket.empty() && matches(text + "/" + resource));
}

/// The parts of the request that its signature covers.
result<clients::signed_request> signed_parts(const http::request& r, const claimed_signature& claimed) {
  clients::signed_request parts{r.verb_name, r.raw_path, {}, {}, claimed.payload_hash};
  for (const auto& [name, value] : r.params)
    if (!claimed.presigned || name != "X-Amz-Signature")
      parts.query.emplace_back(name, value);
  auto headers = joined_headers(r);
  for (const auto name : split_views(claimed.signed_headers, ';')) {
    auto header = headers.extract(std::string{name});
    parts.fields.add(std::string{name}, header ? std::move(header.mapped()) : std::string{});
  }
  for (const auto& [name, value] : headers)
    if (name.starts_with("x-amz-") && name != "x-amz-content-sha256" && r.params.get(name) != value)
      return fail(errc::forbidden, "Every x-amz- header must be signed, but " + name + " is not.");
  return parts;
}

/// The signature covers the Host header, and the node cannot see which one the client has sent.
std::string mismatch_text(const http::request& r) {
  const std::string start = "The signature does not match the request. ";
  if (!http::came_through_proxy(r))
    return start + "Check the secret key, and that the endpoint's host is " + r.host + ", as the node received it.";
  return start + "It came through a proxy, with the Host header " + r.host
         + ". If that is not the endpoint's host and port, make the proxy pass Host unchanged (in nginx: "
           "`proxy_set_header Host $http_host`). Otherwise check the secret key.";
}

} // namespace

std::optional<std::uint64_t> parse_unsigned(std::string_view text, int base) {
  std::uint64_t number = 0;
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return problem == std::errc{} && end == text.data() + text.size() ? std::optional{number} : std::nullopt;
}

std::optional<unix_ms> parse_iso_time(std::string_view text) {
  if (text.size() < 20 || text[4] != '-' || text[10] != 'T')
    return std::nullopt;
  const auto time = parse_time(text, 0);
  return time ? std::optional{unix_ms{*time}} : std::nullopt;
}

std::string iso_time(unix_ms time) {
  return format_time(time.value / 1000, "%Y-%m-%dT%H:%M:%S.") + std::to_string(1000 + time.value % 1000).substr(1)
         + "Z";
}

std::string http_time(unix_ms time) {
  return format_time(time.value / 1000, "%a, %d %b %Y %H:%M:%S GMT");
}

std::string format_time(std::int64_t seconds, const char* format) {
  return format_utc(seconds, format);
}

bool signature_chain::verify_next(std::string_view kind, std::string_view hashes, std::string_view signature) {
  auto text = std::string{clients::sigv4_algorithm}.append("-").append(kind);
  text.append("\n").append(time).append("\n").append(scope).append("\n").append(previous).append("\n").append(hashes);
  previous = to_hex(keyed_sha256(key, text));
  return equal_in_constant_time(previous, signature);
}

result<claimed_signature> parse_signature(http::request& r, refusal& refuse_as) {
  const auto authorization = r.fields.joined("authorization");
  const bool v4_url = r.params.has("X-Amz-Algorithm"), v2_url = r.params.has("AWSAccessKeyId");
  if ((v4_url || v2_url) && !authorization.empty())
    return fail(errc::invalid_argument, "A request must not have both an Authorization header and a presigned URL.");
  if (v4_url || v2_url) {
    // Some SDKs put the checksum of an empty body into every URL that they presign.
    for (const auto& [name, value] : r.params) {
      if (!name.starts_with("x-amz-") || (!v2_url && name.find("checksum") != std::string::npos))
        continue;
      if (!http::is_valid_field(name, value))
        return fail(errc::invalid_argument, "An x-amz- parameter must be a valid header without control characters.");
      r.fields.set(name, value);
    }
    return v4_url ? parse_v4_query(r, refuse_as) : parse_v2(r, {});
  }
  if (authorization.starts_with(std::string{clients::sigv4_algorithm} + " "))
    return parse_v4_header(r, std::string_view{authorization}.substr(clients::sigv4_algorithm.size()), refuse_as);
  if (authorization.starts_with("AWS ") && authorization.size() > 4)
    return parse_v2(r, std::string_view{authorization}.substr(4));
  if (authorization.empty())
    return fail(errc::forbidden, "The request must be signed. Create credentials with `weir s3 key new`.");
  return fail(errc::invalid_argument, "The Authorization header must use AWS4-HMAC-SHA256.");
}

result<signature_chain> verify_signature(const http::request& r, const claimed_signature& claimed,
                                         std::string_view secret, std::int64_t now, std::string_view host_bucket,
                                         refusal& refuse_as) {
  if (now < claimed.valid_from || now >= claimed.valid_until) // `now` is rounded down
    return claimed.presigned ? fail(errc::forbidden, "The presigned URL has expired or is not valid yet.")
                             : refuse_as(errors::request_time_too_skewed,
                                         "The request's time differs from the node's by more than 15 minutes.");
  auto mismatch = [&r] { return fail(errc::signature, mismatch_text(r)); };
  signature_chain chain{{}, claimed.time, claimed.scope, claimed.signature};
  if (claimed.version_2)
    return matches_v2(r, claimed, secret, host_bucket) ? result<signature_chain>{chain} : mismatch();

  chain.key = clients::signing_key(secret, claimed.scope);
  WEIR_TRY(auto parts, signed_parts(r, claimed));
  auto matches = [&](std::string path) {
    parts.path = std::move(path);
    return equal_in_constant_time(clients::signature_of(parts, chain.key, claimed.time, claimed.scope),
                                  claimed.signature);
  };
  // A browser or a proxy may have changed which characters of the path are percent-encoded.
  if (matches(r.raw_path) || matches(http::percent_encode(r.path, true)))
    return chain;
  return mismatch();
}

} // namespace weir::api::s3
