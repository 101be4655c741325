#include "node/operations/core/instance_actors.hpp"

namespace weir::api {

error ffs_unavailable() {
  return fail(errc::unsupported, "This node's role does not run FFS. Use a node with the role `both`.");
}

ffs::powergate_actor instance_actors::cached(const instance_id& id) {
  const std::lock_guard lock{mutex_};
  const auto found = cache_.find(id);
  return found == cache_.end() ? ffs::powergate_actor{} : found->second;
}

task<ffs::powergate_actor> instance_actors::open(const services& node, caf::scheduled_actor* self,
                                                 const instance_id& id) {
  if (!node.actors.ffs)
    return ffs_unavailable();
  {
    const std::lock_guard lock{mutex_};
    cache_.erase(id);
  }
  auto remember = [this, id](const ffs::powergate_actor& opened) {
    const std::lock_guard lock{mutex_};
    if (cache_.size() >= max_cached)
      cache_.clear();
    cache_.insert_or_assign(id, opened);
    return opened;
  };
  return ask_actor(self, ask_time, node.actors.ffs, ffs::open_instance{id}).map(remember);
}

} // namespace weir::api
