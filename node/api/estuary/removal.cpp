#include "node/api/estuary/removal.hpp"

#include "actors/ipfs/service_pins.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/api/pinning/pin_filter.hpp"
#include "node/api/pinning/pin_objects.hpp"

namespace weir::api::estuary {

namespace {

/// The request id of the caller's pin object that made this content; empty if there is none.
result<std::string> request_id_of_content(const context& c, const content_id& id) {
  std::string found;
  auto visit = [&](const stored<service_pin>& pin) {
    if (pin.value.id == id.value)
      found = pinning::request_id_of(pin.value);
    return found.empty();
  };
  WEIR_CHECK(c.newest()->each<service_pin>(visit, {records::encode_prefix(c.who.owner), {}}));
  return found;
}

} // namespace

status remove_by_number(const http_call& c, const std::string& number, const reply<nothing>& done) {
  const request r{c};
  WEIR_TRY(const auto found, content_by_number(r, *r.newest(), number));
  auto remove = [r, id = found.id, done](const std::string& request_id) {
    return request_id.empty()
               ? invoke(r, "contents.remove", json::object({{"id", id.value}}), done.with<json::value>({}))
               : pinning::remove_pin_object(r, request_id, done);
  };
  return r.in_background(done.after<std::string>(remove), false,
                         [r = context{c.who, c.node}, id = found.id] { return request_id_of_content(r, id); });
}

status remove_content_route(const request& r, const answer& done) {
  return remove_by_number(r, r.capture("id"), done.with<nothing>(json::object()));
}

} // namespace weir::api::estuary
