#pragma once
// A hot layer outside, in memory: what it has, what it can find elsewhere, and
// its manners. It survives the node's crashes, as a layer outside does.
#include "messages/actors/ffs_layers.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/car/car_writer.hpp"
#include "storage/ipld/links.hpp"
#include "storage/ipld/memory_blocks.hpp"

#include <map>
#include <memory>
#include <set>

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir::test {

struct layer_world {
  memory_blocks has, elsewhere;
  std::map<cid, std::set<instance_id>> pins;
  std::shared_ptr<block_store> node; ///< whose blocks `add` reads
  errc refuses = errc::none;         ///< answers everything with this
  errc takes = errc::none;           ///< answers `add` and `pin` with this
  bool silent = false;               ///< never answers
  errc holds_on = errc::none;        ///< answers `remove` with this
  bool slow_remove = false;          ///< lets go at once, but does not say so
  cid swapped;                       ///< gives this DAG, whatever is asked for
  bool dead = false;                 ///< whoever asks is dead: nothing reaches it
  int reads = 0;                     ///< readings that were opened
  std::map<std::uint64_t, std::pair<bytes, std::size_t>> open;
  std::vector<caf::typed_response_promise<ffs::hot_info>> unanswered;
  std::vector<caf::typed_response_promise<nothing>> removed;

  bool whole(const cid& root) {
    return for_each_block(root, has, [](const cid&, bytes_view) { return status{}; }).ok();
  }
  status copy(const cid& root, block_source& from) {
    return for_each_block(root, from, [this](const cid& id, bytes_view data) { return has.put(id, data); });
  }
  bool pinned(const instance_id& of, const cid& id) const {
    auto found = pins.find(id);
    return found != pins.end() && found->second.contains(of);
  }
  bytes car_of(const cid& root);
  ffs::hot_info keep(const instance_id& of, const cid& id) {
    pins[id].insert(of);
    return {true, has.count(), "fake", unix_ms{1}};
  }
};
using layer_world_ptr = std::shared_ptr<layer_world>;

ffs::hot_layer_actor::behavior_type fake_layer(ffs::hot_layer_actor::pointer self, layer_world_ptr w);

} // namespace weir::test
