#include "adapters/hot/layer.hpp"

#include "adapters/hot/layer_state.hpp"

#include <algorithm>

namespace weir::hot {

using ffs::hot_info;

namespace {

/// The layer may do better in a moment.
/// The size of a content with this root; 0 if there is none.
std::uint64_t content_size(const records::reader& state, const cid& root) {
  const auto keys = state.keys<records::cid_contents>(root);
  if (!keys || keys->empty())
    return 0;
  const auto found = state.get<content>(std::get<1>(keys->front()));
  return found ? found->value.size : 0;
}

bool passing(errc code) {
  return code == errc::unreachable || code == errc::timeout || code == errc::overloaded;
}

ffs::hot_layer_actor::behavior_type behaviour(layer_state::pointer self, layer_parts parts, layer_options options) {
  self->state.open(std::move(parts), std::move(options));
  return {
      [self](const ffs::hot_add& what) { return self->state.keep(what.instance, what.cid, what.timeout, true); },
      [self](const ffs::hot_pin& what) { return self->state.keep(what.instance, what.cid, what.timeout, false); },
      [self](const ffs::hot_check& what) { return self->state.check(what); },
      [self](const ffs::hot_remove& what) { return self->state.remove(what); },
      [self](const ffs::hot_get& what) { return self->state.get(what); },
      [self](const ffs::hot_next& what) { return self->state.next(what); },
      [self](const ffs::hot_close& what) { self->state.close(what); },
  };
}

} // namespace

ffs::hot_layer_actor spawn_hot_layer(loop::host& host, layer_parts parts, layer_options options) {
  return host.spawn(behaviour, std::move(parts), std::move(options));
}

void layer_state::open(layer_parts p, layer_options how) {
  parts.emplace(std::move(p));
  options = std::move(how);
  line = parts->line;
  if (!line)
    line = std::make_shared<turns>(parts->later, options.most_running, options.most_patient);
}

layer_state::~layer_state() {
  alive.reset();
  auto leaving = std::move(running);
  for (const auto& t : leaving) {
    t->hold->what.reset();
    t->give_up(fail(errc::shutting_down, "The node is shutting down."));
    if (t->begun)
      line->leave(t->id);
  }
}

hot_info layer_state::info_of(const claim& c) const {
  return {c.kept, c.size, std::string{parts->there->kind()}, c.since};
}

loop::milliseconds layer_state::time_of(std::uint64_t seconds) const {
  auto most = static_cast<std::uint64_t>(options.longest.count()) / 1000;
  return seconds == 0 || seconds > most ? options.longest : loop::milliseconds{seconds * 1000};
}

// --- Add and Pin

caf::typed_response_promise<hot_info> layer_state::keep(const instance_id& who, const cid& id, std::uint64_t timeout,
                                                        bool add) {
  auto deadline = parts->later->now() + time_of(timeout);
  return enter<hot_info>(id, add || parts->there->copies() ? effort::heavy : effort::patient,
                         [this, who, deadline, add](const ticket_ptr<hot_info>& t) {
                           auto k = std::make_shared<keeping>();
                           k->to = t;
                           k->who = who;
                           k->add = add;
                           k->deadline = deadline;
                           look(k);
                         });
}

void layer_state::look(const keeping_ptr& k) {
  parts->there->state_of(k->to->id, guarded([this, k](const result<standing>& got) {
                           if (got)
                             decide(k, *got);
                           else
                             failed(k, got.error(), &layer_state::look);
                         }));
}

void layer_state::decide(const keeping_ptr& k, const standing& there) {
  auto own = parts->claims.find(k->to->id, k->who);
  auto any = parts->claims.any(k->to->id);
  auto beside = parts->claims.beside(k->to->id);
  if (!own || !any || !beside)
    return end<hot_info>(k->to, !own ? own.error() : !any ? any.error() : beside.error());
  // Who brings the blocks gives them to the layer in any case: it may have lost those that it has pinned for others.
  bool another_keeps = !k->add && there.promised && !*own && *any && (*any)->kept;
  k->fresh = !*own;
  k->claim.since = *own ? (*own)->since : options.wall();
  k->claim.found = *any ? (*any)->found : *beside ? (*beside)->found : there.pin;
  k->claim.alone = *any ? (*any)->alone : !there.held;
  k->before = there;
  if (another_keeps) {
    k->claim.kept = true;
    k->claim.size = (*any)->size;
  }
  if (auto put = parts->claims.put(k->to->id, k->who, k->claim); !put)
    return end<hot_info>(k->to, put.error());
  if (another_keeps)
    return end<hot_info>(k->to, info_of(k->claim));
  attempt(k); // also when it is pinned: blocks may be missing or damaged
}

void layer_state::attempt(const keeping_ptr& k) {
  auto left = k->deadline - parts->later->now();
  if (left.count() <= 0)
    return drop(k, fail(errc::timeout, "Timed out waiting for the hot layer to store the CID."));
  if (k->add && !parts->node->retriever)
    return drop(k, fail(errc::unsupported,
                        "This node cannot send blocks to the hot layer because it does not have the api role."));
  if (k->add) {
    auto source = [this, k]() -> car_feed_ptr {
      k->feed = std::make_shared<dag_feed>(self, alive, parts->node->retriever, options.part_time);
      k->feed->expected_size = content_size(*parts->claims.state(), k->to->id);
      k->feed->open(k->to->id);
      return k->feed;
    };
    return parts->there->add(k->to->id, k->before, source, left, k->to->hold, guarded([this, k](const status& how) {
                               how ? kept(k, k->feed->block_bytes()) : failed(k, how.error(), &layer_state::attempt);
                             }));
  }
  parts->there->pin(k->to->id, k->before, left, k->to->hold, guarded([this, k](const result<std::uint64_t>& size) {
                      size ? kept(k, *size) : failed(k, size.error(), &layer_state::attempt);
                    }));
}

void layer_state::kept(const keeping_ptr& k, std::uint64_t size) {
  k->feed.reset();
  k->claim.kept = true;
  k->claim.size = size;
  auto put = parts->claims.put(k->to->id, k->who, k->claim);
  end<hot_info>(k->to, put ? result<hot_info>{info_of(k->claim)} : result<hot_info>{put.error()});
}

void layer_state::failed(const keeping_ptr& k, const error& why, void (layer_state::*again)(const keeping_ptr&)) {
  k->feed.reset();
  k->to->hold->what.reset();
  auto pause = options.retries.delay_after(++k->failures);
  bool in_time = parts->later->now() + pause < k->deadline;
  if (passing(why.code) && k->failures < options.retries.attempts && in_time)
    return parts->later->after(pause, guarded([this, k, again] { (this->*again)(k); }));
  if (why.code == errc::timeout && in_time) // not the time of the request: the layer's silence
    return drop(k, fail(errc::unreachable, "The hot layer is unreachable: " + why.message, why.value));
  drop(k, why);
}

/// A request that came to nothing leaves nothing behind that nobody asked for.
void layer_state::drop(const keeping_ptr& k, const error& why) {
  if (!k->fresh)
    return end<hot_info>(k->to, why);
  auto gone = parts->claims.remove(k->to->id, k->who);
  auto left = parts->claims.count(k->to->id);
  if (!gone || !left || *left > 0)
    return end<hot_info>(k->to, why);
  let_go(k->to->id, k->who, k->claim, guarded([this, k, why](const status&) { end<hot_info>(k->to, why); }));
}

// --- Has

caf::typed_response_promise<hot_info> layer_state::check(const ffs::hot_check& what) {
  return enter<hot_info>(what.cid, effort::heavy, [this, who = what.instance](const ticket_ptr<hot_info>& t) {
    auto own = parts->claims.find(t->id, who);
    if (!own)
      return end<hot_info>(t, own.error());
    auto had = own->value_or(claim{});
    auto lost = had;
    lost.kept = false;
    if (!had.kept)
      return end<hot_info>(t, info_of(lost));
    auto read = [this, t, had, lost](const result<std::uint64_t>& got) {
      bool gone = !got && (got.error().code == errc::not_found || got.error().code == errc::corrupt);
      if (got || gone)
        return end<hot_info>(t, info_of(got ? had : lost));
      end<hot_info>(t, got.error());
    };
    // Fewer copies than were promised are no loss: the blocks of one will do.
    parts->there->state_of(t->id, guarded([this, t, had, read](const result<standing>& there) {
                             if (!there || !there->held)
                               return read(there ? fail(errc::not_found) : there.error());
                             auto inner = parts->there->open(t->id, true, options.longest);
                             if (!inner)
                               return read(had.size); // its own word has to do
                             read_through(std::make_shared<checked_reader>(std::move(inner), t->id), guarded(read));
                           }));
  });
}

// --- Remove

caf::typed_response_promise<nothing> layer_state::remove(const ffs::hot_remove& what) {
  return enter<nothing>(what.cid, effort::light, [this, who = what.instance](const ticket_ptr<nothing>& t) {
    auto own = parts->claims.find(t->id, who);
    auto all = parts->claims.count(t->id);
    if (!own || !all)
      return end<nothing>(t, own ? all.error() : own.error());
    if (!*own)
      return end<nothing>(t, nothing{});
    if (*all > 1) {
      auto gone = parts->claims.remove(t->id, who);
      return end<nothing>(t, gone ? result<nothing>{nothing{}} : result<nothing>{gone.error()});
    }
    unpin(t, who, **own, 0);
  });
}

void layer_state::unpin(const ticket_ptr<nothing>& t, const instance_id& who, const claim& last, unsigned failures) {
  let_go(t->id, who, last, guarded([this, t, who, last, failures](const status& how) {
           if (!how && passing(how.error().code) && failures + 1 < options.retries.attempts)
             return parts->later->after(options.retries.delay_after(failures + 1),
                                        guarded([this, t, who, last, failures] { unpin(t, who, last, failures + 1); }));
           auto gone = how ? parts->claims.remove(t->id, who) : how;
           end<nothing>(t, gone ? result<nothing>{nothing{}} : result<nothing>{gone.error()});
         }));
}

void layer_state::let_go(const cid& id, const instance_id& who, const claim& last, then_status done) {
  if (last.found && !last.alone)
    return done({});
  auto beside = parts->claims.beside(id);
  auto use = parts->claims.use_in_cluster(id, who);
  if (!beside || !use)
    return done(beside ? use.error() : beside.error());
  if (use->in_layer)
    return done({});
  parts->there->unpin(id, last.found || beside->has_value() || use->beside, std::move(done));
}

} // namespace weir::hot
