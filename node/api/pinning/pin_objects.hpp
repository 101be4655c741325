#pragma once
// The calls of the Pinning Service API 1.0 (https://ipfs.github.io/pinning-services-api-spec/), with its JSON in and
// out. They see only the caller's own pin objects. HTTP thread only.
#include "adapters/http/url.hpp"
#include "adapters/json/value.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api::pinning {

/// Joins Estuary's `dir` and a name into the path of an entry. errc::invalid_argument.
result<std::string> entry_path(const std::string& dir, const std::string& name = {});

/// Takes a Pin and returns its PinStatus. `replaces` is a request id, or empty. If `meta.collection` is the id of one
/// of the caller's collections, the content is put there at `meta.dir`, as in Estuary.
task<json::value> add_pin_object(const context& c, const json::value& body, const std::string& replaces,
                                 bool overwrite);
/// The id that the content of a pin object has.
inline std::string content_of_request(const std::string& request_id) {
  return request_id.substr(request_id.find('-') + 1);
}
task<json::value> get_pin_object(const context& c, const std::string& request_id);
task<nothing> remove_pin_object(const context& c, const std::string& request_id);
/// Returns PinResults.
task<json::value> list_pin_objects(context c, http::query query);

} // namespace weir::api::pinning
