#pragma once
// Pins that nobody's books have: a job that was cancelled, or failed, behind
// the beginning of its hot step may have left one in its layer. The entry of
// the CID says so from before the layer is asked (`cid_entry::hot_left`) until
// a later job succeeds there, or somebody has let go of it: the next job, the
// scheduler that its instance is moved to, the removal of the CID.
#include "actors/ffs/hot/layers.hpp"
#include "actors/ffs/jobs/jobs.hpp"

#include <functional>
#include <memory>

namespace weir::ffs {

/// The line of the log with which the hot step begins and, where a pin could be forgotten, that the layer may have one.
result<transaction_builder> begin_hot(const records::reader& state, const instance_id& of, const job_id& id,
                                      const hot_layer_set& layers, job_moment at);

/// Those that the scheduler can ask, without these.
std::vector<std::string> leftovers(const cid_entry& e, const hot_layer_set& layers,
                                   const std::vector<std::string>& without);

/// These have none any more.
result<transaction_builder> swept(const records::reader& state, const instance_id& of, const cid& id,
                                  const std::vector<std::string>& layers);

struct removed_pins {
  std::vector<std::string> gone;      ///< layers that let go of it
  error kept{errc::none, {}, {}, {}}; ///< why another did not, in its own words
};

/// Lets go of it in one layer after the other. One that does not do so is passed over.
template <class Self>
void remove_pins(Self self, const hot_layer_set& layers, const hot_remove& what, std::vector<std::string> from,
                 std::chrono::seconds patience, std::function<void(const removed_pins&)> then, removed_pins out = {}) {
  if (from.empty())
    return then(out);
  auto name = from.back();
  from.pop_back();
  auto next = [self, layers, what, from, patience, then](removed_pins now) {
    remove_pins(self, layers, what, from, patience, then, std::move(now));
  };
  self->request(layers.all.at(name), patience, what)
      .then(
          [next, name, out](nothing) mutable {
            out.gone.push_back(name);
            next(std::move(out));
          },
          [next, name, out](const caf::error& e) mutable {
            out.kept = from_caf(e);
            out.kept.message = "Hot layer '" + name + "' could not unpin the CID: " + cause_of(out.kept).message;
            next(std::move(out));
          });
}

} // namespace weir::ffs
