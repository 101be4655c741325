#include "node/operations/core/context.hpp"

#include "actors/model/credentials/credentials.hpp"
#include "actors/recovery/browse/vault_reader.hpp"

namespace weir::api {

snapshot services::newest() const {
  return vault ? vault->records() : commits.records->snapshot();
}

result<snapshot> context::view(const std::optional<revision>& at) const {
  return at ? node->commits.records->view_at(*at) : newest();
}

epoch context::current_epoch() const {
  return node->actors.clock ? node->actors.clock->now() : no_epoch;
}

status context::check_caller() const {
  return who.token_hash.empty() ? status{} : check_credential(who, *newest(), node->clock());
}

status context::check_running() const {
  return node->actors.directory ? status{} : fail(errc::shutting_down, "The node is stopping.");
}

status context::check_can_ask() const {
  WEIR_CHECK(check_running());
  return check_caller();
}

} // namespace weir::api
