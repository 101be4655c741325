#include "adapters/s3/sigv4.hpp"

#include "adapters/http/url.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "storage/hash/hmac.hpp"

#include <algorithm>
#include <set>

namespace weir::clients {

namespace {

std::string signed_header_names(const http::headers& fields) {
  std::string names;
  for (const auto& field : fields)
    names.append(field.name).append(";");
  return names.substr(0, names.size() - 1);
}

} // namespace

std::string canonical_query(const s3_query& query) {
  std::multiset<std::pair<std::string, std::string>> sorted;
  for (const auto& [name, value] : query)
    sorted.emplace(http::percent_encode(name), http::percent_encode(value));
  std::string text;
  for (const auto& [name, value] : sorted)
    text.append(text.empty() ? "" : "&").append(name).append("=").append(value);
  return text;
}

sha256_digest signing_key(std::string_view secret, std::string_view scope) {
  const auto steps = split_views(scope, '/');
  auto key = keyed_sha256(as_bytes("AWS4" + std::string{secret}), steps[0]);
  for (std::size_t i = 1; i < steps.size(); ++i)
    key = keyed_sha256(key, steps[i]);
  return key;
}

std::string signature_of(const signed_request& what, const sha256_digest& key, const std::string& time,
                         const std::string& scope) {
  auto canonical = what.verb + "\n" + what.path + "\n" + canonical_query(what.query) + "\n";
  for (const auto& field : what.fields) {
    canonical.append(field.name).append(":");
    std::ranges::unique_copy(http::trimmed(field.value), std::back_inserter(canonical),
                             [](char a, char b) { return a == ' ' && b == ' '; });
    canonical += '\n';
  }
  canonical += "\n" + signed_header_names(what.fields) + "\n" + what.payload_hash;
  const auto hash = to_hex(sha2_256(as_bytes(canonical)));
  return to_hex(keyed_sha256(key, std::string{sigv4_algorithm} + "\n" + time + "\n" + scope + "\n" + hash));
}

std::string sign(signed_request what, const signing& how) {
  std::multiset<std::pair<std::string, std::string>> sorted;
  for (const auto& field : what.fields)
    sorted.emplace(ascii_lower(field.name), field.value);
  what.fields.clear();
  for (const auto& [name, value] : sorted)
    what.fields.add(name, value);
  const auto scope = how.time.substr(0, 8) + "/" + how.region + "/" + how.service + "/aws4_request";
  return std::string{sigv4_algorithm} + " Credential=" + how.who.access_key + "/" + scope
         + ",SignedHeaders=" + signed_header_names(what.fields)
         + ",Signature=" + signature_of(what, signing_key(how.who.secret_key, scope), how.time, scope);
}

std::string amz_time(std::int64_t unix_seconds) {
  return format_utc(unix_seconds, sigv4_time_format);
}

} // namespace weir::clients
