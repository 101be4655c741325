#include "adapters/gateway/subdomains.hpp"

#include "adapters/routing/paths.hpp"
#include "messages/types/text.hpp"

namespace weir::gateway {

namespace subdomain_routing {

constexpr std::size_t max_label = 63;

struct matched_host {
  std::string parent; ///< the domain, with the request's port
  std::string label;  ///< empty for the domain itself
  bool is_cid = false;
};

std::optional<matched_host> match_host(std::string_view text, const std::vector<std::string>& domains) {
  const auto parsed = http::parse_host_port(text);
  if (!parsed)
    return std::nullopt;
  const auto& host = parsed->host;
  const auto port = parsed->port == 0 ? std::string{} : ":" + std::to_string(parsed->port);
  for (const auto& domain : domains) {
    if (host == domain)
      return matched_host{domain + port, {}};
    for (const bool is_cid : {true, false})
      if (const auto suffix = (is_cid ? ".ipfs." : ".ipns.") + domain;
          host.size() > suffix.size() && host.ends_with(suffix))
        return matched_host{domain + port, host.substr(0, host.size() - suffix.size()), is_cid};
  }
  return std::nullopt;
}

/// Clients look for the words of these errors.
error label_too_long(const char* kind, std::string text) {
  return fail(errc::invalid_argument, std::string{kind} + " incompatible with DNS label length limit of 63.",
              std::move(text));
}

/// Base 32 if it fits, as for SHA-256.
result<std::string> cid_label(std::string_view text) {
  WEIR_TRY(const auto parsed, cid::parse(text));
  const auto id = cid::v1(parsed.codec(), parsed.multihash());
  for (const auto base : {multibase::base32, multibase::base36})
    if (auto label = id.text(base); label.size() <= max_label)
      return label;
  return label_too_long("CID", std::string{text});
}

/// Nothing if the text is not a key. A CID with another codec stands for the key of its hash.
std::optional<std::string> key_label(std::string_view text) {
  if (auto name = routing::canonical_name(text))
    return *std::move(name);
  if (const auto id = cid::parse(text))
    return cid::v1(codec::libp2p_key, id->multihash()).text(multibase::base36);
  return std::nullopt;
}

result<std::string> name_label(std::string_view text) {
  auto label = key_label(text).value_or(routing::is_domain(text) ? inline_domain(ascii_lower(text)) : "");
  if (label.empty() && text.find('.') == text.npos && routing::is_domain(domain_of_label(text)))
    label = ascii_lower(text);
  if (label.empty())
    return fail(errc::invalid_argument, "A name must be an IPNS key or a domain.", std::string{text});
  if (label.size() > max_label)
    return label_too_long("Name", std::string{text});
  return label;
}

/// The response is plain text, because JSON would escape the quotes that clients look for.
http::response bad_path(const std::string& path, const error& why) {
  auto response = http::response::text(400, "invalid path \"" + path + "\": " + why.message + "\n");
  response.fields.add("X-Content-Type-Options", "nosniff");
  response.fields.add("Cache-Control", "no-store");
  return response;
}

http::response moved_to(std::string location) {
  return {301,
          {{"Location", std::move(location)},
           {"Vary", "Authorization, Cookie, X-Forwarded-Host, X-Forwarded-Proto"},
           {"Access-Control-Allow-Origin", "*"}},
          {}};
}

/// `rest` is percent-encoded, and is empty or begins with a slash.
http::response moved_to_subdomain(const http::request& r, const matched_host& to, std::string_view rest) {
  const auto schemes = split_list(r.header("X-Forwarded-Proto").value_or(""), ',');
  const bool is_https = !schemes.empty() && http::same_name(schemes.front(), "https");
  return moved_to((is_https ? "https://" : "http://") + to.label + (to.is_cid ? ".ipfs." : ".ipns.") + to.parent
                  + std::string{rest.empty() ? "/" : rest} + (r.raw_query.empty() ? "" : "?") + r.raw_query);
}

/// A browser that has the gateway as its handler of ipfs:// URLs passes them in the parameter `uri`.
http::response moved_to_uri(const http::request& r, std::string_view uri) {
  if (!uri.starts_with("ipfs://") && !uri.starts_with("ipns://"))
    return bad_path(r.path, fail(errc::invalid_argument, "`uri` must begin with ipfs:// or ipns://."));
  return moved_to("/" + std::string{uri.substr(0, 4)}.append(uri.substr(6)));
}

host_route route_domain(const http::request& r, matched_host host) {
  constexpr std::size_t prefix_size = 6;
  host.is_cid = r.raw_path.starts_with("/ipfs/");
  const bool is_read = r.verb == http::method::get || r.verb == http::method::head;
  if (!is_read || !(host.is_cid || r.raw_path.starts_with("/ipns/")))
    return {};
  if (const auto uri = r.params.get("uri"); uri && r.raw_path.size() == prefix_size)
    return moved_to_uri(r, *uri);
  if (r.fields.has("Authorization") || r.fields.has("Cookie"))
    return {};
  const auto path = std::string_view{r.raw_path}.substr(prefix_size);
  const auto root = path.substr(0, path.find('/'));
  const auto label = host.is_cid ? cid_label(root) : name_label(root);
  if (!label)
    return bad_path(r.path, label.error());
  host.label = *label;
  return moved_to_subdomain(r, host, path.substr(root.size()));
}

host_route route_subdomain(const http::request& r, matched_host host) {
  const auto given = host.label;
  if (!host.is_cid && !key_label(given))
    return site{given.find('.') == given.npos ? domain_of_label(given) : given, false, host.parent};
  const auto label = host.is_cid ? cid_label(given) : name_label(given);
  if (!label)
    return bad_path((host.is_cid ? "/ipfs/" : "/ipns/") + given, label.error());
  host.label = *label;
  if (given != host.label && (!host.is_cid || given.size() > max_label))
    return moved_to_subdomain(r, host, r.raw_path);
  return site{given, host.is_cid, host.parent};
}

} // namespace subdomain_routing

host_route route_by_host(const http::request& r, const std::vector<std::string>& domains) {
  using namespace subdomain_routing;
  auto host = match_host(r.host, domains);
  if (const auto forwarded = split_list(r.header("X-Forwarded-Host").value_or(""), ','); !host && !forwarded.empty())
    host = match_host(forwarded.front(), domains);
  if (!host)
    return {};
  return host->label.empty() ? route_domain(r, *host) : route_subdomain(r, *host);
}

std::string inline_domain(std::string_view domain) {
  std::string label;
  for (const char c : domain)
    label.append(c == '-' ? 2 : 1, c == '.' ? '-' : c);
  return label;
}

std::string domain_of_label(std::string_view label) {
  std::string domain;
  while (!label.empty()) {
    const bool is_hyphen = label.starts_with("--");
    domain += label.front() == '-' && !is_hyphen ? '.' : label.front();
    label.remove_prefix(is_hyphen ? 2 : 1);
  }
  return domain;
}

} // namespace weir::gateway
