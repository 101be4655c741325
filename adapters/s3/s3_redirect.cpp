#include "adapters/s3/s3_redirect.hpp"

#include "adapters/http/url.hpp"
#include "adapters/s3/s3_xml.hpp"

#include <algorithm>

namespace weir::clients {

namespace s3_redirect {

std::string region_in(const http::client_response& answer) {
  std::string region{answer.fields.get("x-amz-bucket-region").value_or("")};
  if (region.empty())
    region = xml_text(answer.body, "Region");
  const bool valid =
      region.size() <= 64 && region.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == region.npos;
  return valid ? region : "";
}

/// The domain of s3.example.com and of s3.REGION.example.com is .example.com. An IP address has none.
std::string domain_of(const std::string& host, const std::string& region) {
  const auto labelled = host.find("." + region + ".");
  const auto dot = labelled == host.npos ? host.find('.') : labelled + region.size() + 1;
  const bool is_name = host.find_first_not_of("0123456789.") != host.npos && host.find(':') == host.npos;
  return is_name && dot != host.npos && host.find('.', dot + 1) != host.npos ? host.substr(dot) : "";
}

constexpr std::string_view amazon_domain = ".amazonaws.com";

/// Dual-stack, FIPS, accelerated and private hosts, which the host in Amazon's redirect would give up.
bool is_special_amazon_host(const std::string& host) {
  return host.contains(".dualstack.") || host.contains(".vpce.") || host.starts_with("s3-fips.")
         || host.starts_with("s3-accelerate.");
}

/// The host of the same kind in another region. A private or accelerated one has no such twin.
std::string amazon_authority(const http::url& own, const std::string& region) {
  if (own.host.contains(".vpce.") || own.host.starts_with("s3-accelerate."))
    return own.authority;
  return std::string{own.host.starts_with("s3-fips.") ? "s3-fips." : "s3."}
         + (own.host.contains(".dualstack.") ? "dualstack." : "") + region + std::string{amazon_domain};
}

} // namespace s3_redirect

result<s3_url> s3_url::parse(std::string text) {
  constexpr std::string_view placeholder = "://{bucket}.";
  const auto at = text.find(placeholder);
  if (at != text.npos)
    text.replace(at, placeholder.size(), "://");
  const auto url = http::parse_url(text);
  if (!url || !url->scheme.starts_with("http") || text.find_first_of("?#{") != text.npos)
    return fail(errc::invalid_argument,
                "An S3 endpoint must be an http or https URL without a password or a query, as in "
                "https://s3.example.com, or https://{bucket}.s3.example.com for virtual-host style.");
  return s3_url{url->scheme + "://" + url->authority, url->target.substr(0, url->target.find_last_not_of('/') + 1),
                at != text.npos};
}

std::optional<s3_endpoint> redirected_endpoint(const s3_endpoint& from, const std::string& bucket,
                                               const http::client_response& answer) {
  const bool moved = answer.status / 100 == 3;
  const auto own = http::parse_url(from.url);
  if (!own || (!moved && answer.status != 400))
    return std::nullopt;
  auto to = from;
  if (auto region = s3_redirect::region_in(answer); !region.empty())
    to.region = std::move(region);
  const auto domain = s3_redirect::domain_of(own->host, from.region);
  const auto location = answer.fields.get("Location");
  auto named =
      http::parse_url(location ? std::string{*location} : own->scheme + "://" + xml_text(answer.body, "Endpoint"));
  const bool is_amazon = own->host.ends_with(s3_redirect::amazon_domain);
  if (is_amazon && to.region != from.region
      && (answer.status != 307 || s3_redirect::is_special_amazon_host(own->host))) { // it may name only the region
    to.url = own->scheme + "://" + s3_redirect::amazon_authority(*own, to.region);
  } else if (is_amazon && s3_redirect::is_special_amazon_host(own->host)) {
    return std::nullopt;
  } else if (moved && named && named->scheme == own->scheme) {
    if (named->host.starts_with(bucket + ".") && named->host != own->host) // the session adds the bucket
      named = http::parse_url(own->scheme + "://" + named->authority.substr(bucket.size() + 1));
    if (named && (named->host == own->host || (!domain.empty() && named->host.ends_with(domain))))
      to.url = own->scheme + "://" + named->authority;
  }
  return to.url == from.url && to.region == from.region ? std::nullopt : std::optional{std::move(to)};
}

} // namespace weir::clients
