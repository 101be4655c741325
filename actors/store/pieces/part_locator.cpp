#include "actors/store/pieces/part_locator.hpp"

#include "storage/ipld/links.hpp"

#include <set>

namespace weir {

part_locator::part_locator(service& owner, std::shared_ptr<piece_shelf> shelf, const fetcher_actor& fetcher)
    : owner_{owner}, shelf_{std::move(shelf)}, can_fetch_{static_cast<bool>(fetcher)},
      traffic_{provider_traffic::of_actor(owner.self(), owner.env(), fetcher)}, offsets_{owner.self(), owner.env(),
                                                                                         fetcher} {}

task<nothing> part_locator::walk(content c, std::vector<placement> parts, block_visitor visit) {
  constexpr std::uint64_t min_allowance = 4 << 20, bytes_per_node_byte = 256;
  WEIR_AWAIT_CHECK(load_offsets(parts));
  const auto pieces = std::make_shared<std::set<cid>>();
  for (const auto& at : parts)
    pieces->insert(at.piece);
  auto allowance = min_allowance + c.dag_size / bytes_per_node_byte;
  std::set<cid> seen;
  std::vector<cid> unread, links{c.cid};
  for (;;) {
    const auto locate = [d = owner_.env(), pieces, links, visit]() -> status {
      const block_index index{d.commits.records};
      for (const auto& id : links) {
        if (id.hash_code() == hash_code::identity)
          continue;
        WEIR_TRY(auto places, index.find(id));
        std::erase_if(places, [&pieces](const block_place& at) { return !pieces->contains(at.piece); });
        WEIR_CHECK(visit(id, places));
      }
      return *d.stopping ? fail(errc::cancelled, "The node is stopping.") : status{};
    };
    WEIR_AWAIT_CHECK(owner_.run_blocking(pool_lane::transfer, locate));
    for (const auto& id : std::exchange(links, {}))
      if (id.codec() != codec::raw && seen.insert(id).second)
        unread.push_back(id);
    if (unread.empty())
      co_return nothing{};
    if (seen.size() > max_inner_nodes)
      co_return fail(errc::too_large, "The content has too many inner nodes.", c.id.value,
                     std::to_string(max_inner_nodes));
    const auto id = unread.back();
    unread.pop_back();
    WEIR_AWAIT(const auto node, read_node(id, allowance));
    WEIR_CO_CHECK(links_of(id, node, links));
  }
}

/// A recovered node, or another member than the one that packed them, does not know where the blocks are.
task<nothing> part_locator::load_offsets(std::vector<placement> parts) {
  for (const auto& at : parts) {
    if (!can_fetch_ || !offsets_.is_needed(*owner_.newest(), at.piece))
      continue;
    if (auto providers = traffic_.sources(at.piece); !providers.empty()) {
      const task_promise<nothing> loaded;
      auto outcome = loaded.get_task();
      offsets_.load(at.piece, std::move(providers), [loaded] { loaded(nothing{}); });
      WEIR_AWAIT_CHECK(std::move(outcome));
    }
  }
  co_return nothing{};
}

task<bytes> part_locator::read_node(cid id, std::uint64_t& allowance) {
  const auto read_local = [shelf = shelf_, id]() -> result<bytes> { return shelf->blocks().get(id); };
  WEIR_AWAIT_RESULT(auto local, owner_.run_blocking(pool_lane::transfer, read_local));
  if (local || !can_fetch_)
    co_return local;
  if (allowance == 0)
    co_return fail(errc::unsupported, "The content is offloaded, and its leaves are not raw blocks.");
  WEIR_CO_TRY(const auto places, block_index{owner_.env().commits.records}.find(id));
  const auto reader = std::make_shared<piece_reader>(traffic_);
  WEIR_AWAIT(const auto fetched, reader->read_block(id, places));
  allowance -= std::min<std::uint64_t>(allowance, fetched->size());
  co_return *fetched;
}

} // namespace weir
