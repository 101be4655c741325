#pragma once
// Names and the paths that they stand for: IPNS names, DNSLink domains and their records (https://dnslink.dev).
#include "messages/types/result.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace weir::routing {

inline constexpr std::size_t max_path_size = 4096;

/// "/ipfs/ROOT/rest" or "/ipns/ROOT/rest".
struct content_path {
  enum class kind : std::uint8_t { cid, key, domain };
  kind is = kind::cid;
  std::string root; ///< a CID, an IPNS name in base36, or a domain in lower case
  std::string rest; ///< empty, or begins with a slash

  /// A path without a prefix belongs to `default_prefix`, which may be empty. errc::invalid_argument,
  /// errc::invalid_cid.
  static result<content_path> parse(std::string_view text, std::string_view default_prefix = {});
  std::string text() const { return (is == kind::cid ? "/ipfs/" : "/ipns/") + root + rest; }
};

/// Converts a peer id or an IPNS name, with or without "/ipns/", to base36. errc::invalid_argument.
result<std::string> canonical_name(std::string_view text);

/// Whether `text` is a DNS name with at least two labels, and not an IP address.
bool is_domain(std::string_view text);

/// Returns the first valid `dnslink=` path among TXT records, in alphabetical order. errc::not_found.
result<content_path> choose_dnslink(std::vector<std::string> records);

/// Reads "DOMAIN=PATH,…". A colon may stand for the equals sign, as in Kubo's IPFS_NS_MAP.
result<std::map<std::string, content_path>> parse_dnslink_map(std::string_view text);

/// Reads "URL,…" and removes final slashes. "none" is the empty list.
result<std::vector<std::string>> parse_router_urls(std::string_view text);

} // namespace weir::routing
