#include "actors/ipfs/public_indexer.hpp"

#include "actors/ipfs/public_blocks.hpp"
#include "actors/ipfs/routing/public_entries.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/support/subscription.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/links.hpp"
#include "storage/records/groups/group_expansion.hpp"

#include <map>
#include <set>

namespace weir {

namespace public_indexing {

constexpr std::size_t slice_blocks = 2048, slice_bytes = 32 << 20;
/// Roots of several slices that take turns. Each has a walk in memory; the others wait.
constexpr std::size_t max_walks = 8;
/// Every other key is a root's CID of version 1.
constexpr std::string_view content_prefix = "content/", offer_key = "offer";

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

struct root_walk {
  /// Does one slice of work. Returns true when the root's index agrees with the records.
  result<bool> step(records::record_store& store, block_store& blocks) {
    public_index index{store};
    WEIR_TRY(const bool wanted, routing::is_public_dag(*store.snapshot(), root));
    if (!wanted) {
      walk.reset();
      return index.remove(root, slice_blocks, removal_cursor);
    }
    removal_cursor.clear();
    WEIR_TRY(const bool finished, index.is_finished(root));
    if (finished)
      return true;
    if (!walk)
      walk.emplace(root);
    std::vector<cid> found;
    bytes block;
    for (std::size_t read = 0; walk->next() != nullptr && found.size() < slice_blocks && read < slice_bytes;) {
      const auto& id = found.emplace_back(*walk->next());
      std::vector<cid> links;
      if (id.codec() != codec::raw) {
        has_gaps = !(blocks.get(id, block) && links_of(id, block, links)) || has_gaps;
        read += block.size();
      }
      WEIR_CHECK(walk->opened(std::move(links)));
    }
    WEIR_CHECK(index.add(root, found));
    const bool done = walk->next() == nullptr;
    if (done && !has_gaps)
      WEIR_CHECK(index.finish(root));
    return done;
  }

  cid root;
  std::optional<dag_walk> walk{};
  bool has_gaps = false; ///< a node could not be read, so the root is indexed again later
  std::string removal_cursor{};
};

class public_indexer : public service {
public:
  public_indexer(std::shared_ptr<block_store> blocks, std::shared_ptr<dag_fetcher> network)
      : service{{.events = {event_kind::public_added, event_kind::public_removed, event_kind::content_removed,
                            event_kind::content_restored, event_kind::content_stored, event_kind::fetch_done,
                            event_kind::replica_stored},
                 .parallel = 4,
                 .contents = content_events::per_set}},
        blocks_{std::move(blocks)}, network_{std::move(network)} {
    serve(&public_indexer::publish);
  }

private:
  static std::string key_of(const cid& root) { return as_version_1(root).text(); }

  status start(const records::reader& state) override {
    const public_index index{env().records()};
    WEIR_CHECK(state.each<public_root>([&](const stored<public_root>& record) {
      if (const auto in_force = is_in_force(state, record.value); !in_force || !*in_force) // the pass reads it again
        mark(std::string{content_prefix} + record.value.content.value);
      else if (record.value.recursive && !index.is_finished(as_version_1(record.value.cid)).value_or(false))
        mark(key_of(record.value.cid));
    }));
    WEIR_TRY(const auto indexed, index.roots());
    for (const auto& root : indexed)
      if (const auto is_public = routing::is_public_dag(state, root); !is_public || !*is_public)
        mark(key_of(root));
    return {};
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::replica_stored) { // its blocks may have arrived after it became public
      const auto root = cid_of(fact_of(e, "cid"));
      if (const auto is_public = routing::is_public_dag(*newest(), root); !is_public || *is_public)
        mark(key_of(root));
    }
    if (e.kind == event_kind::public_added || e.kind == event_kind::public_removed)
      mark(key_of(cid_of(e.subject)));
    else if (e.kind == event_kind::content_restored && records::is_set_event(e))
      std::ignore = start(*newest()); // marks every unfinished root
    else if (e.kind == event_kind::content_removed || e.kind == event_kind::content_restored)
      mark(std::string{content_prefix} + e.subject);
    else // for the peers that get private blocks
      mark(std::string{offer_key});
  }

  task<nothing> publish(const request_context& c, const publish_root& request) {
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto record, record_for(state, env().records(), request, now(), t));
      WEIR_CHECK(add_public_root(state, record, t));
      return t;
    };
    WEIR_AWAIT_CHECK(c.commit(build, {.patient = false}));
    WEIR_AWAIT_CHECK(await_pass(key_of(request.cid)));
    co_return nothing{};
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == offer_key)
      return run_blocking(pool_lane::file, [network = network_] {
        network->offer_new_blocks();
        return status{};
      });
    return key.starts_with(content_prefix) ? update_content(content_id{key.substr(content_prefix.size())})
                                           : index_slice(key);
  }

  bool is_settled(const std::string& key) const override { return !walks_.contains(key) && !waiting_.contains(key); }

  /// Deletes the public root of a removed content, and completes the index of any other.
  task<nothing> update_content(const content_id& id) {
    return commit([this, id](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto kept, state.find<content>(id));
      if (!kept)
        return t;
      WEIR_TRY(const auto root, state.find<public_root>({kept->value.cid, kept->value.owner, id}));
      if (root && kept->value.state == content_state::removed)
        remove_public_root(*root, t);
      else if (root)
        mark(key_of(kept->value.cid));
      return t;
    });
  }

  task<nothing> index_slice(std::string key) {
    const auto walk = walks_.contains(key) ? walks_.at(key) : std::make_shared<root_walk>(root_walk{cid_of(key)});
    const auto step = [walk, store = env().commits.records, blocks = blocks_] { return walk->step(*store, *blocks); };
    WEIR_AWAIT_RESULT(const auto done, run_blocking(pool_lane::file, step));
    walks_.erase(key);
    waiting_.erase(key);
    if (!done || *done) {
      mark(std::string{offer_key});
    } else if (walks_.size() < max_walks) {
      walks_[key] = walk;
      mark(key);
    } else {
      waiting_.insert(key);
    }
    if (walks_.size() < max_walks && !waiting_.empty())
      mark(*waiting_.begin());
    co_return done ? result<nothing>{nothing{}} : done.error();
  }

  std::shared_ptr<block_store> blocks_;
  std::shared_ptr<dag_fetcher> network_;
  std::map<std::string, std::shared_ptr<root_walk>> walks_;
  std::set<std::string> waiting_; ///< for a place in `walks_`
};

} // namespace public_indexing

std::shared_ptr<service> make_public_indexer(std::shared_ptr<block_store> blocks,
                                             std::shared_ptr<dag_fetcher> network) {
  return std::make_shared<public_indexing::public_indexer>(std::move(blocks), std::move(network));
}

} // namespace weir
