#include "actors/store/retrieval/retriever.hpp"

#include "actors/model/contents/unverified.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/retrieval/readable_content.hpp"
#include "actors/store/retrieval/retriever_state.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "storage/unixfs/any_node.hpp"

namespace weir {

namespace {

/// How long a client may take nothing while others wait. A walk through a DAG cannot be taken up again in the middle:
/// it has as long as the listeners give to one that takes nothing.
constexpr std::chrono::seconds patience_with_read{2}, patience_with_walk{60};

std::string last_name(const std::string& path, const content& c) {
  auto slash = path.find_last_of('/');
  auto base = slash == std::string::npos ? path : path.substr(slash + 1);
  return base.empty() ? c.name : base;
}

} // namespace

result<content> find_readable_content(const records::reader& state, const open_read& wanted) {
  auto none = fail(errc::not_found, "There is no such content.", wanted.content.value);
  if (!wanted.root.empty()) {
    content whatever;
    whatever.owner = wanted.owner;
    whatever.cid = wanted.root;
    return whatever;
  }
  WEIR_TRY(auto found, state.find<content>(wanted.content));
  if (!found || found->value.state == content_state::removed)
    return none;
  if (!wanted.owner.value.empty() && found->value.owner != wanted.owner)
    return none;
  if (found->value.unverified)
    return unverified_content(wanted.content);
  if (wanted.from == read_from::local && !found->value.local)
    return fail(errc::precondition, "The content has no local copy. Read it from a provider, or restore it.",
                wanted.content.value);
  return found->value;
}

/// An owner may have as many open reads as are left for all others. Whoever wants more gets the place of a read that
/// stands still because its client takes nothing: of the owner who has the most, the one that waits longest.
status retriever_state::make_room(const owner_id& who) {
  std::map<owner_id, std::size_t> has;
  for (const auto& [number, r] : reads)
    ++has[r->what.owner];
  if (const auto left = options.reads - std::min(options.reads, reads.size()); has[who] < left)
    return {};
  const auto now = self->clock().now();
  auto stands_still = [now](const read_ptr& r) { // what is being worked on has a second holder
    return r.use_count() == 1 && now - r->touched >= (r->dag ? patience_with_walk : patience_with_read);
  };
  auto rank = [&has](const read_ptr& r) { return std::pair{has[r->what.owner], -r->touched.time_since_epoch()}; };
  const std::pair<const std::uint64_t, read_ptr>* chosen = nullptr;
  for (const auto& each : reads)
    if (has[each.second->what.owner] >= has[who] && stands_still(each.second)
        && (chosen == nullptr || rank(each.second) > rank(chosen->second)))
      chosen = &each;
  if (chosen == nullptr)
    return fail(errc::overloaded, "Too many reads are open at once; try again.", {}, std::to_string(options.reads));
  close({chosen->first});
  return {};
}

retriever_state::read_ptr retriever_state::make_read(const content& c, read_from from) {
  auto r = std::make_shared<open_one>();
  r->what = c;
  r->from = from;
  if (has_sources() && from != read_from::local)
    r->plan = std::make_shared<download_plan>(plans, from == read_from::provider);
  r->source = std::make_unique<read_source>(r->cache, folders, *copies, from, r->plan.get());
  return r;
}

caf::typed_response_promise<read_ticket> retriever_state::open(const open_read& wanted) {
  auto answer = self->make_response_promise<read_ticket>();
  auto c = find_readable_content(*d.look(), wanted);
  if (auto room = c ? make_room(c->owner) : status{c.error()}; !room) {
    answer.deliver(to_caf(room.error()));
    return answer;
  }
  auto r = make_read(*c, wanted.from);
  r->source->lease(c->cid);
  // A removal before the lease may be deleting the blocks.
  if (auto still = find_readable_content(*d.look(), wanted); !still) {
    answer.deliver(to_caf(still.error()));
    return answer;
  }
  auto resolve = [r, path = wanted.path]() -> status {
    WEIR_TRY(auto info, unixfs::resolve_any(*r->source, r->what.cid, path));
    r->entry = entry_of(last_name(path, r->what), info);
    return {};
  };
  with_blocks(r, resolve, [this, r, answer](const status& s) mutable {
    if (!s) {
      answer.deliver(to_caf(s.error()));
      return;
    }
    reads.emplace(++last, r);
    d.health().set_queued(reads.size());
    answer.deliver(read_ticket{last, r->entry, r->what.local && r->from != read_from::provider});
  });
  return answer;
}

result<retriever_state::read_ptr> retriever_state::find(std::uint64_t number) const {
  auto found = reads.find(number);
  if (found == reads.end())
    return fail(errc::not_found,
                "The read is no longer open: it was closed, or was idle while other reads were waiting. Open it again.",
                std::to_string(number));
  return found->second;
}

void retriever_state::close(const close_read& which) {
  if (auto known = reads.extract(which.read))
    known.mapped()->closed = true;
  d.health().set_queued(reads.size());
}

namespace {

retriever_impl::behavior_type retriever(self_of<retriever_impl, retriever_state> self, domain d, retriever_parts parts,
                                        content_options options) {
  prepare(self);
  auto& state = self->state;
  state.index = std::make_unique<block_index>(d.commits.records);
  state.copies = std::make_unique<copy_reader>(
      d.commits.records, *parts.blocks, parts.pieces,
      [services = d.directory](const cid& block) { services->notify(report_damaged_block{block}); });
  state.offsets = std::make_unique<block_offsets_loader>(self, d, parts.fetcher);
  state.d = std::move(d);
  state.parts = std::move(parts);
  state.options = options;
  state.plans = state.make_plan_context();
  return {
      [self](const open_read& wanted) { return self->state.open(wanted); },
      [self](const list_folder& wanted) { return self->state.list(wanted); },
      [self](const read_dag& wanted) { return self->state.read(wanted); },
      [self](const close_read& which) { self->state.close(which); },
      [self](atom::wake) {
        auto next = std::move(self->state.later.front());
        self->state.later.pop_front();
        next();
      },
      [self](const read_attributes& wanted) { return self->state.read(wanted); },
      [self](const run_read_step& request) { return self->state.run(request); },
  };
}

} // namespace

retriever_actor spawn_retriever(caf::actor_system& system, domain d, retriever_parts parts, content_options options) {
  if (d.detach)
    return system.spawn<caf::detached>(retriever, std::move(d), std::move(parts), options);
  return system.spawn(retriever, std::move(d), std::move(parts), options);
}

} // namespace weir
