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

} // namespace s3_redirect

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
  if (own->host.ends_with(".amazonaws.com") && to.region != from.region && answer.status != 307) {
    to.url = own->scheme + "://s3." + to.region + ".amazonaws.com"; // AWS may name only the region
  } else if (moved && named && named->scheme == own->scheme) {
    if (named->host.starts_with(bucket + ".") && named->host != own->host) // requests use path style
      named = http::parse_url(own->scheme + "://" + named->authority.substr(bucket.size() + 1));
    if (named && (named->host == own->host || (!domain.empty() && named->host.ends_with(domain))))
      to.url = own->scheme + "://" + named->authority;
  }
  return to.url == from.url && to.region == from.region ? std::nullopt : std::optional{std::move(to)};
}

} // namespace weir::clients
