#include "node/api/estuary/removal.hpp"

#include "actors/ipfs/pins/requests.hpp"
#include "node/api/estuary/objects.hpp"

namespace weir::api::estuary {

namespace {

/// The request id of the caller's pin object that made this content; empty if there is none.
result<std::string> request_id_of_content(const context& c, const content_id& id) {
  std::string found;
  auto visit = [&](const stored<service_pin>& pin) {
    if (pin.value.id == id.value)
      found = request_id_of(pin.value);
    return found.empty();
  };
  WEIR_CHECK(c.newest()->each<service_pin>(visit, {records::encode_prefix(c.who.owner), {}}));
  return found;
}

} // namespace

task<nothing> remove_by_number(http_call c, std::string number) {
  const request r{std::move(c)};
  WEIR_AWAIT(const auto found, content_by_number(r, std::move(number)));
  WEIR_AWAIT(const auto request_id, r.run_blocking(pool_lane::read, [plain = context{r.who, r.node}, id = found.id] {
    return request_id_of_content(plain, id);
  }));
  if (request_id.empty())
    WEIR_AWAIT_CHECK(call(r, content_ops::remove_request{{found.id.value}}));
  else
    WEIR_AWAIT_CHECK(call(r, ipfs::remove_pin_object_request{{request_id}}));
  co_return nothing{};
}

} // namespace weir::api::estuary
