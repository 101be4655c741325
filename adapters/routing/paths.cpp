#include "adapters/routing/paths.hpp"

#include "adapters/http/url.hpp"
#include "messages/types/cid.hpp"
#include "messages/types/text.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <algorithm>

namespace weir::routing {

namespace {

/// Removes the text up to the next separator, and returns it.
std::string_view take_item(std::string_view& rest, char separator) {
  const auto item = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(item.size() + 1, rest.size()));
  return item;
}

} // namespace

result<std::string> canonical_name(std::string_view text) {
  const auto multihash = filecoin::parse_peer_id(text.substr(text.starts_with("/ipns/") ? 6 : 0));
  if (!multihash)
    return fail(errc::invalid_argument, "An IPNS name must be a public key, such as k51… or 12D3Koo….",
                std::string{text});
  return cid::v1(codec::libp2p_key, *multihash).text(multibase::base36);
}

bool is_domain(std::string_view text) {
  constexpr std::size_t max_label = 63, max_name = 253 - std::string_view{"_dnslink."}.size();
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  };
  if (text.size() > max_name || text.find('.') == text.npos || text.ends_with('.'))
    return false;
  std::string_view label;
  while (!text.empty()) {
    label = take_item(text, '.');
    if (label.empty() || label.size() > max_label || !std::ranges::all_of(label, allowed))
      return false;
  }
  return !is_decimal(label);
}

result<content_path> content_path::parse(std::string_view text, std::string_view default_prefix) {
  if (text.size() > max_path_size || !is_utf8(text))
    return fail(errc::invalid_argument, "A path must be UTF-8 text.", {}, std::to_string(max_path_size) + " bytes");
  const auto prefix = text.starts_with('/') ? text.substr(0, 6) : default_prefix;
  if (prefix != "/ipfs/" && prefix != "/ipns/")
    return fail(errc::invalid_argument, "A path must begin with /ipfs/ or /ipns/.", std::string{text});
  text.remove_prefix(text.starts_with('/') ? prefix.size() : 0);
  const auto root = text.substr(0, text.find('/'));
  std::string rest{text.substr(root.size())};
  if (prefix == "/ipfs/") {
    WEIR_TRY(const auto id, cid::parse(root));
    return content_path{kind::cid, id.text(), std::move(rest)};
  }
  if (is_domain(root))
    return content_path{kind::domain, ascii_lower(root), std::move(rest)};
  if (auto name = canonical_name(root))
    return content_path{kind::key, *std::move(name), std::move(rest)};
  return fail(errc::invalid_argument, "A name must be an IPNS key or a domain.", std::string{root});
}

result<content_path> choose_dnslink(std::vector<std::string> records) {
  constexpr std::string_view prefix = "dnslink=";
  std::ranges::sort(records);
  for (const std::string_view record : records)
    if (record.starts_with(prefix))
      if (auto path = content_path::parse(trim_spaces(record.substr(prefix.size()))))
        return path;
  return fail(errc::not_found, "The domain has no valid DNSLink record.");
}

result<std::map<std::string, content_path>> parse_dnslink_map(std::string_view text) {
  std::map<std::string, content_path> links;
  while (!text.empty()) {
    const auto item = trim_spaces(take_item(text, ','));
    const auto domain = item.substr(0, item.find_first_of("=:"));
    auto path = content_path::parse(item.substr(std::min(domain.size() + 1, item.size())));
    if (!is_domain(domain) || !path)
      return fail(errc::invalid_argument, "A DNSLink must be DOMAIN=PATH, such as example.org=/ipfs/CID.",
                  std::string{item});
    links[ascii_lower(domain)] = *std::move(path);
  }
  return links;
}

result<std::vector<std::string>> parse_router_urls(std::string_view text) {
  constexpr std::size_t max_routers = 8;
  std::vector<std::string> urls;
  for (text = text == "none" ? "" : text; !text.empty();) {
    const auto item = trim_spaces(take_item(text, ','));
    const auto url = http::parse_url(item);
    if (!url || !url->scheme.starts_with("http") || item.find_first_of("?#@") != item.npos
        || urls.size() == max_routers)
      return fail(errc::invalid_argument, "Give up to 8 http or https URLs without a query or a password, or none.");
    urls.emplace_back(item.substr(0, item.find_last_not_of('/') + 1));
  }
  return urls;
}

} // namespace weir::routing
