#pragma once
// A gateway request after content negotiation (https://specs.ipfs.tech/http-gateways/path-gateway/). It is a plain
// value, so the thread that reads blocks can use it.
#include "adapters/http/message.hpp"
#include "storage/export/car_selector.hpp"

namespace weir::gateway {

enum class format : std::uint8_t { automatic, raw, car, tar, dag_json, dag_cbor, json, cbor, ipns_record };

/// The value of the `format` parameter. Empty for format::automatic.
std::string_view name_of(format f);
/// The media type, without parameters. Empty for format::automatic.
std::string_view media_type_of(format f);

/// Content that has an origin of its own, and is served at "/".
struct site {
  std::string root; ///< a CID, an IPNS name or a DNSLink domain
  bool is_cid = false;
  std::string parent{}; ///< the host of the subdomain gateway; empty if Host is the DNSLink domain

  bool empty() const { return root.empty(); }
};

struct request {
  std::string url_path; ///< decoded, such as "/ipfs/CID/a/b/"
  std::string query;    ///< as it was sent
  site website;         ///< empty for /ipfs and /ipns
  bool head = false;
  bool cached_only = false; ///< Cache-Control: only-if-cached

  format wanted = format::automatic;
  bool format_in_url = false; ///< otherwise `wanted` comes from Accept
  bool wants_html = false;    ///< Accept prefers text/html
  car_selection car;

  std::string filename;
  bool download = false;
  http::headers conditions; ///< Range, If-Range and If-None-Match
};

/// The decoded path in /ipfs or /ipns, also for a website.
inline std::string content_path_of(const request& r) {
  return r.website.empty() ? r.url_path : (r.website.is_cid ? "/ipfs/" : "/ipns/") + r.website.root + r.url_path;
}

/// The `format` and `car-*` parameters take precedence over Accept. Fails with errc::unsupported, which is a 406, for a
/// format or CAR variant that the gateway lacks, and with errc::invalid_argument for other bad parameters.
result<request> parse_request(const http::request& r, site website = {});

/// The domain in Host if the request is for a website and not for one of the gateway's own routes; otherwise empty.
std::string website_of(const http::request& r);

/// Splits a header's value at `separator`, and trims the items.
std::vector<std::string_view> split_list(std::string_view text, char separator);

} // namespace weir::gateway
