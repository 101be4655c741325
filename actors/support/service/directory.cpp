#include "actors/support/service/directory.hpp"

#include "actors/support/service/ask.hpp"

#include <algorithm>

namespace weir {

void service_directory::add(const service_id& id, service_actor handle) {
  services_.emplace_back(id, std::move(handle));
  statuses_.push_back({.name = std::string{id.name}, .placement = id.placement});
}

std::vector<service_id> service_directory::ids() const {
  std::vector<service_id> all(services_.size());
  std::ranges::transform(services_, all.begin(), [](const auto& entry) { return entry.first; });
  return all;
}

std::size_t service_directory::index_of(const service_id& id) const {
  const auto found = std::ranges::find(services_, id.name, [](const auto& entry) { return entry.first.name; });
  return static_cast<std::size_t>(found - services_.begin());
}

task<service_response> service_directory::send(caf::scheduled_actor* self, const service_id& to,
                                               std::chrono::milliseconds timeout, service_request request) const {
  const auto index = index_of(to);
  if (index == services_.size())
    return fail(errc::unsupported, "This node's role or settings do not support the request.", std::string{to.name});
  return ask_actor(self, timeout, services_[index].second, std::move(request));
}

void service_directory::update_status(const service_id& id, const std::function<void(service_status&)>& change) {
  const std::lock_guard lock{mutex_};
  if (const auto index = index_of(id); index < statuses_.size())
    change(statuses_[index]);
}

std::vector<service_status> service_directory::statuses() const {
  const std::lock_guard lock{mutex_};
  return statuses_;
}

} // namespace weir
