#pragma once
// The query of GET /pinning/pins, and the parts of a Pin that it shares.
#include "actors/ipfs/service_pins.hpp"
#include "adapters/http/url.hpp"
#include "adapters/json/value.hpp"

#include <set>

namespace weir::api::pinning {

result<std::vector<service_pin::meta_entry>> parse_meta(const json::value& object);

struct pin_filter {
  std::set<std::string> cids; ///< as text of version 1
  std::set<std::string> statuses, request_ids;
  std::optional<std::string> name;
  bool ignore_case = false, partial = false;
  std::int64_t before = INT64_MAX, after = -1;
  std::size_t limit = 10;
  std::vector<service_pin::meta_entry> meta;

  /// errc::invalid_argument names the parameter.
  static result<pin_filter> parse(const http::query& query, unix_ms now);
  /// Checks everything but the status.
  bool matches(const service_pin& pin) const;
};

} // namespace weir::api::pinning
