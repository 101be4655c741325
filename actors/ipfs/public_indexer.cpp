#include "actors/ipfs/public_indexer.hpp"

#include "actors/holdings/pins.hpp"
#include "actors/ipfs/public_blocks.hpp"
#include "actors/ipfs/records/public_roots.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>
#include <deque>
#include <map>

#include <caf/typed_response_promise.hpp>

namespace weir {

namespace public_indexing {

using indexer_impl = public_indexer_actor::extend<follows_log, caf::reacts_to<atom::wake>>;
using answer = caf::typed_response_promise<nothing>;

constexpr std::size_t slice_blocks = 2048, slice_bytes = 32 << 20;
/// Roots that take turns. Each has a walk in memory; the others wait.
constexpr std::ptrdiff_t max_interleaved = 8;

std::vector<event_kind> followed() {
  using enum event_kind;
  return {public_added, public_removed, content_removed, content_restored, content_stored, fetch_done, replica_stored};
}

result<public_root> record_for(const records::reader& state, const records::record_store& local,
                               const publish_root& request, unix_ms now, transaction_builder& t) {
  if (request.content.value.empty()) {
    for (const auto& name : names_of(request.cid)) {
      WEIR_TRY(const auto found, find_pin(local, request.owner, name));
      if (found)
        return public_root{name, request.owner, {}, found->recursive, now};
    }
    return fail(errc::not_found, "You have no pin of this CID.", request.cid.text());
  }
  WEIR_TRY(const auto found, state.find<content>(request.content));
  if (!found || found->value.owner != request.owner || found->value.state == content_state::removed)
    return fail(errc::not_found, "There is no such content.", request.content.value);
  if (!found->value.local || found->value.unverified)
    return fail(errc::precondition, "Only a local content can be made public. Run `weir restore` first.",
                request.content.value);
  t.must_be_unchanged(*found);
  return public_root{found->value.cid, request.owner, request.content, true, now};
}

struct indexer_state {
  explicit indexer_state(indexer_impl::pointer self) : self{self} {}

  struct job {
    std::optional<dag_walk> walk;
    bool has_gaps = false; ///< a node could not be read, so the root is indexed again later
    std::string removal_cursor;
    std::vector<answer> waiting;
  };

  status start() {
    const auto state = d.look();
    follow_log(self, d, state->at(), followed());
    const public_index index{d.records()};
    WEIR_CHECK(state->each<public_root>([&](const stored<public_root>& record) {
      if (!is_in_force(*state, record.value).value_or(true))
        update_content(record.value.content);
      else if (record.value.recursive && !index.is_finished(as_version_1(record.value.cid)).value_or(false))
        enqueue(record.value.cid);
    }));
    WEIR_TRY(const auto indexed, index.roots());
    for (const auto& root : indexed)
      if (!is_wanted(root).value_or(true))
        enqueue(root);
    return {};
  }

  answer publish(const publish_root& request) {
    auto done = self->make_response_promise<nothing>();
    auto root = std::make_shared<cid>();
    auto build = [this, request, root](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto record, record_for(newest, d.records(), request, d.world.wall(), t));
      *root = record.cid;
      WEIR_CHECK(add_public_root(newest, record, t));
      return t;
    };
    auto committed = [this, root, done](const status& s) mutable {
      if (s)
        enqueue(*root, true).waiting.push_back(done);
      else
        done.deliver(to_caf(s.error()));
    };
    d.commits.commit(self, build, committed, {.patient = false});
    return done;
  }

  void on_event(const event& e) {
    if (const auto root = cid_of(fact_of(e, "cid"));
        e.kind == event_kind::replica_stored && is_wanted(root).value_or(false))
      enqueue(root); // its blocks may have arrived after it became public
    if (e.kind == event_kind::public_added || e.kind == event_kind::public_removed)
      enqueue(cid_of(e.subject));
    else if (e.kind == event_kind::content_removed || e.kind == event_kind::content_restored)
      update_content(content_id{e.subject});
    else if (network) // for the peers that get private blocks
      network->offer_new_blocks();
  }

  /// Deletes the public root of a removed content, and completes the index of any other.
  void update_content(const content_id& id) {
    auto build = [this, id](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto kept, newest.get<content>(id));
      WEIR_TRY(const auto root, newest.find<public_root>({kept.value.cid, kept.value.owner, id}));
      if (root && kept.value.state == content_state::removed)
        remove_public_root(*root, t);
      else if (root)
        enqueue(kept.value.cid);
      return t;
    };
    d.commits.commit(self, build, [id](const status& s) {
      if (!s && s.error().code != errc::not_found)
        spdlog::warn("content {}: cannot update its public root: {}", id.value, to_string(s.error()));
    });
  }

  job& enqueue(const cid& name, bool first = false) {
    const auto [entry, added] = jobs.try_emplace(as_version_1(name));
    if (added && order.empty())
      self->send(indexer_impl{self}, atom::wake_v);
    if (added)
      order.insert(first ? order.begin() : order.end(), entry->first);
    return entry->second;
  }

  void work() {
    const auto root = order.front();
    order.pop_front();
    auto& current = jobs.at(root);
    const auto done = step(root, current);
    if (done && !*done) {
      order.insert(order.begin() + std::min(std::ssize(order), max_interleaved), root);
    } else {
      if (!done)
        spdlog::error("public root {}: cannot update its index: {}", root.text(), to_string(done.error()));
      for (auto& waiting : current.waiting)
        done ? waiting.deliver(nothing{}) : waiting.deliver(to_caf(done.error()));
      jobs.erase(root);
      if (network)
        network->offer_new_blocks();
    }
    if (!order.empty())
      self->send(indexer_impl{self}, atom::wake_v);
  }

  result<bool> is_wanted(const cid& root) const {
    WEIR_TRY(const auto declared, find_public_roots(*d.look(), root));
    return std::ranges::any_of(declared, [](const auto& record) { return record.value.recursive; });
  }

  /// Does one slice of work. Returns true when the root's index agrees with the records.
  result<bool> step(const cid& root, job& current) const {
    public_index index{d.records()};
    WEIR_TRY(const bool wanted, is_wanted(root));
    if (!wanted) {
      current.walk.reset();
      return index.remove(root, slice_blocks, current.removal_cursor);
    }
    current.removal_cursor.clear();
    WEIR_TRY(const bool finished, index.is_finished(root));
    if (finished)
      return true;
    auto& walk = current.walk ? *current.walk : current.walk.emplace(root);
    std::vector<cid> found;
    bytes block;
    for (std::size_t read = 0; walk.next() != nullptr && found.size() < slice_blocks && read < slice_bytes;) {
      const auto& id = found.emplace_back(*walk.next());
      std::vector<cid> links;
      if (id.codec() != codec::raw) {
        const bool opened = blocks->get(id, block) && links_of(id, block, links);
        current.has_gaps = current.has_gaps || !opened;
        read += block.size();
      }
      WEIR_CHECK(walk.opened(std::move(links)));
    }
    WEIR_CHECK(index.add(root, found));
    const bool done = walk.next() == nullptr;
    if (done && !current.has_gaps)
      WEIR_CHECK(index.finish(root));
    return done;
  }

  static constexpr const char* name = "public_indexer";
  indexer_impl::pointer self;
  domain d;
  std::shared_ptr<block_store> blocks;
  std::shared_ptr<dag_fetcher> network;
  std::map<cid, job> jobs;
  std::deque<cid> order; ///< the keys of `jobs`. One wake message is under way while it is not empty.
};

indexer_impl::behavior_type indexer(self_of<indexer_impl, indexer_state> self, domain d,
                                    std::shared_ptr<block_store> blocks, std::shared_ptr<dag_fetcher> network) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.blocks = std::move(blocks);
  state.network = std::move(network);
  if (const auto started = state.start(); !started)
    spdlog::error("cannot check the index of public blocks: {}", to_string(started.error()));
  return {
      [self](const publish_root& request) { return self->state.publish(request); },
      log_handler(self, state.d, followed(), [self](const event& e) { self->state.on_event(e); }),
      [self](atom::wake) { self->state.work(); },
  };
}

} // namespace public_indexing

public_indexer_actor spawn_public_indexer(caf::actor_system& system, domain d, std::shared_ptr<block_store> blocks,
                                          std::shared_ptr<dag_fetcher> network) {
  if (d.detach)
    return system.spawn<caf::detached>(public_indexing::indexer, std::move(d), std::move(blocks), std::move(network));
  return system.spawn(public_indexing::indexer, std::move(d), std::move(blocks), std::move(network));
}

} // namespace weir
