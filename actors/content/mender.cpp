#include "actors/content/mender.hpp"

#include "actors/content/holes.hpp"
#include "actors/holdings/pieces/unlisted_blocks.hpp"
#include "actors/member_copies/cluster_waits.hpp"
#include "actors/member_copies/member_reads.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/pieces/piece_source.hpp"
#include "actors/pieces/provider_sources.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"
#include "storage/hash/block_cid.hpp"

#include <caf/send.hpp>

#include <algorithm>
#include <deque>
#include <set>

namespace weir {

using records::fact;

namespace {

constexpr std::chrono::seconds fetch_time{120};
constexpr std::size_t named_contents = 8;

/// Contents in whose part of the piece the place is.
status add_contents_at(const records::reader& state, const block_place& place, std::vector<content_id>& out) {
  WEIR_TRY(auto keys, state.keys<records::piece_contents>(place.piece));
  WEIR_TRY(const auto record, state.find<weir::piece>(place.piece));
  // Each placement in an encrypted piece spans the whole CAR, so it does not identify the block's content.
  if (record && record->value.encrypted && keys.size() > 1)
    return {};
  for (auto& [piece, id, part] : keys) {
    WEIR_TRY(auto p, state.find<placement>({id, part}));
    if (p && p->value.offset <= place.offset && place.offset < p->value.offset + p->value.length)
      out.push_back(id);
  }
  return {};
}

} // namespace

result<std::vector<content_id>> contents_with(const records::reader& state, const block_index& index,
                                              const block_ledger& ledger, const cid& block, std::size_t limit) {
  WEIR_TRY(auto found, ledger.holders(block, limit));
  WEIR_TRY(auto places, index.find(block));
  for (auto& place : places)
    WEIR_CHECK(add_contents_at(state, place, found));
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  if (found.size() > limit)
    found.resize(limit);
  return found;
}

namespace {

using mender_impl = mender_actor::extend<follows_log>;

struct mender_state {
  explicit mender_state(mender_impl::pointer self) : self{self} {}

  // ---- damage

  void damaged(const cid& block, const std::string& file) {
    if (file.empty())
      spdlog::error("block {} is damaged and was quarantined", block.text());
    else
      spdlog::error("file {} has changed or is damaged: block {} is no longer served from it", file, block.text());
    say_damaged(block, file);
    if (std::find(waiting.begin(), waiting.end(), block) != waiting.end())
      return;
    waiting.push_back(block);
    d.health().set_queued(waiting.size());
    if (waiting.size() == 1)
      mend_next();
  }

  void say_damaged(const cid& block, const std::string& file) {
    auto contents = contents_with(*d.look(), *index, shelf->ledger(), block, named_contents);
    event said{event_kind::store_damaged, block.text(), {}, {}};
    std::string names;
    std::set<owner_id> owners;
    for (auto& id : contents ? *contents : std::vector<content_id>{}) {
      auto c = d.look()->find<content>(id);
      if (c && *c)
        owners.insert((*c)->value.owner);
      names += (names.empty() ? "" : ",") + id.value;
    }
    if (owners.size() == 1) // what is of several is told to the operator only
      said.owner = *owners.begin();
    if (!names.empty())
      said.fields.push_back(fact(contents->size() == 1 ? "content" : "contents", names));
    if (!file.empty())
      said.fields.push_back(fact("file", file));
    say(std::move(said));
  }

  void say(event what) {
    auto said = std::make_shared<bool>(false);
    auto build = [said, what = std::move(what)](const records::reader&) -> result<transaction_builder> {
      transaction_builder t;
      if (!std::exchange(*said, true))
        t.say(what);
      return t;
    };
    d.commits.commit_or_report(self, "cannot record a damage or repair", build);
  }

  // ---- a good copy of the first that waits

  void mend_next() {
    auto block = waiting.front();
    bytes data;
    // A piece can have a block twice. The block store then serves one place, and the block index names the other.
    piece_source pieces{d.commits.records, shelf->path_of(block).parent_path()};
    if (shelf->blocks().get(block, data) || pieces.get(block, data)) {
      replace(block, data);
      next();
      return;
    }
    if (!d.cluster)
      return ask_providers(block);
    cluster::read_block_from_members(self, d, block, {}, [this, block](const result<bytes>& good, const std::string&) {
      if (!good)
        return ask_providers(block);
      received(block, *good);
      next();
    });
  }

  void ask_providers(const cid& block) {
    if (restorer && is_unlisted_block(d.commits.records, block))
      return next(); // the store check has the restorer repair its piece, and the restorer reports a failure
    auto ranges = ranges_of(*d.look(), *index, block);
    if (!fetcher || !ranges || ranges->empty()) {
      report(block, fail(errc::not_found, "No provider has it."));
      give_up(block);
      next();
      return;
    }
    ask(block, std::make_shared<std::deque<fetch_range>>(ranges->begin(), ranges->end()));
  }

  /// The restorer examines each piece that has the block, and reports one that no provider has.
  void give_up(const cid& block) {
    holes->note(block);
    const auto state = d.look();
    for (const auto& place : index->find(block).value_or({}))
      if (const auto p = state->get<piece>(place.piece); restorer && p && p->value.local
                                                         && shelf->known_good(place.piece).value_or(true)
                                                         && sources_of(*state, place.piece).value_or({}).empty())
        caf::anon_send(restorer, atom::wake_v, place.piece);
  }

  void next() {
    waiting.pop_front();
    d.health().set_queued(waiting.size());
    if (!waiting.empty())
      mend_next();
  }

  void ask(const cid& block, std::shared_ptr<std::deque<fetch_range>> ranges) {
    if (ranges->empty() || served(block)) {
      if (!served(block)) {
        report(block, fail(errc::unreachable, "Retrieval failed from every provider."));
        give_up(block);
      }
      next();
      return;
    }
    auto range = ranges->front();
    ranges->pop_front();
    self->request(fetcher, fetch_time, range)
        .then(
            [this, block, ranges](const chunk& data) {
              if (!data || !verify_block(block, *data)) {
                ask(block, ranges);
                return;
              }
              received(block, *data);
              next();
            },
            [this, block, ranges](const caf::error&) { ask(block, ranges); });
  }

  void report(const cid& block, const status& outcome) const {
    d.health().report("block " + block.text() + " cannot be repaired", outcome);
  }

  bool served(const cid& block) const { return shelf->blocks().has(block); }

  void received(const cid& block, const bytes& data) {
    if (!served(block)) // else somebody was faster
      replace(block, data);
  }

  /// In the pieces that have it, each of which is whole for providers again;
  /// else as a loose block.
  void replace(const cid& block, const bytes& data) {
    auto done = put_back(block, data);
    report(block, done);
    if (!done)
      return;
    say({event_kind::store_repaired, block.text(), {}, {}});
    holes->look();
  }

  status put_back(const cid& block, const bytes& data) {
    WEIR_TRY(auto places, index->find(block));
    status done = served(block) ? status{} : status{block_not_found(block)};
    for (auto& place : places)
      if (auto mended = shelf->blocks().mend(block, data, shelf->path_of(place.piece), place.offset); mended) {
        done = mended;
        shelf->note_good(place.piece, std::nullopt);
      }
    if (done)
      return {};
    WEIR_TRY(auto owners, contents_with(*d.look(), *index, shelf->ledger(), block, named_contents));
    for (auto& id : owners) // a loose block that nobody holds is garbage
      WEIR_CHECK(shelf->ledger().hold(id, block));
    return shelf->blocks().put(block, data);
  }

  static constexpr const char* name = "mender";
  mender_impl::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  std::unique_ptr<block_index> index;
  std::unique_ptr<content_holes> holes;
  fetcher_actor fetcher;
  restorer_actor restorer;
  std::deque<cid> waiting; ///< the first is being mended
};

mender_impl::behavior_type mender(self_of<mender_impl, mender_state> self, domain d, std::shared_ptr<piece_shelf> shelf,
                                  fetcher_actor fetcher, restorer_actor restorer) {
  prepare(self);
  auto& state = self->state;
  state.index = std::make_unique<block_index>(d.commits.records);
  state.d = std::move(d);
  state.shelf = std::move(shelf);
  state.fetcher = std::move(fetcher);
  state.restorer = std::move(restorer);
  state.holes = std::make_unique<content_holes>(self, state.d, state.shelf);
  auto now = state.d.look();
  state.holes->start(*now);
  if (state.d.cluster)
    cluster::when_caught_up(self, state.d, [self] { self->state.holes->report_without_holder(); });
  // A stored content may have blocks that another one lacks.
  const std::vector<event_kind> kinds{event_kind::content_stored, event_kind::member_removed};
  follow_log(self, state.d, now->at(), kinds, content_events::per_set);
  return {
      log_handler(self, state.d, kinds,
                  [self](const event& e) {
                    auto& holes = *self->state.holes;
                    e.kind == event_kind::member_removed ? holes.report_without_holder() : holes.look();
                  }),
      [self](atom::wake, const cid& block, const std::string& file) { self->state.damaged(block, file); },
      [self](atom::commit, const cid& block, const chunk& data) { self->state.received(block, *data); },
  };
}

} // namespace

mender_actor spawn_mender(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                          fetcher_actor fetcher, restorer_actor restorer) {
  if (d.detach)
    return system.spawn<caf::detached>(mender, std::move(d), std::move(shelf), std::move(fetcher), std::move(restorer));
  return system.spawn(mender, std::move(d), std::move(shelf), std::move(fetcher), std::move(restorer));
}

} // namespace weir
