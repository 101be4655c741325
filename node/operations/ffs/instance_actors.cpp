#include "node/operations/ffs/instance_actors.hpp"

namespace weir::api {

error ffs_unavailable() {
  return fail(errc::unsupported, "This node's role does not run FFS. Use a node with the role `both`.");
}

ffs::powergate_actor instance_actors::cached(const instance_id& id) {
  const std::lock_guard lock{mutex_};
  const auto found = cache_.find(id);
  return found == cache_.end() ? ffs::powergate_actor{} : found->second;
}

void instance_actors::forget(const instance_id& id) {
  const std::lock_guard lock{mutex_};
  cache_.erase(id);
}

status instance_actors::open(const context& c, const instance_id& id, const reply<ffs::powergate_actor>& done) {
  if (!c.node->actors.ffs)
    return ffs_unavailable();
  auto remember = [this, id](const ffs::powergate_actor& opened) {
    const std::lock_guard lock{mutex_};
    if (cache_.size() >= max_cached)
      cache_.clear();
    cache_.insert_or_assign(id, opened);
    return opened;
  };
  return c.ask(done.from<ffs::powergate_actor>(remember), ask_time, c.node->actors.ffs, ffs::open_instance{id});
}

} // namespace weir::api
