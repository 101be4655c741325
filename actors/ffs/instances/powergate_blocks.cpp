// Blocks that a hot layer outside of the node has, or finds: staged, or brought back for who wants to read them.
#include "actors/ffs/hot/homecoming.hpp"
#include "actors/ffs/instances/powergate_state.hpp"
#include "actors/ffs/jobs/jobs.hpp"
#include "actors/ffs/patience.hpp"

namespace weir::ffs {

/// A content of the instance whose blocks are here; one that is staged is staged anew, so that its time counts again.
result<std::optional<content>> powergate_state::here(const cid& id) const {
  WEIR_TRY(auto contents, contents_of(*d.look(), of, id));
  std::optional<content> found;
  for (auto& c : contents)
    if (c.value.local && (!found || c.value.use == content_use::stage))
      found = c.value;
  return found;
}

powergate_state::content_promise powergate_state::stage(const stage_cid& m) {
  auto answer = self->make_response_promise<content>();
  auto known = here(m.cid);
  auto to = wired();
  if (!known || !to)
    answer.deliver(to_caf(known ? to.error() : known.error()));
  else if (*known)
    refresh(**known, answer);
  else if (!to->layers.outside())
    answer.deliver(to_caf(fail(errc::unsupported,
                               "The instance's hot layer is the node's own block store, which cannot fetch blocks from "
                               "elsewhere. Upload the data instead.",
                               m.cid.text())));
  else
    fetch(to->layers.own(), hot_get{m.cid, m.timeout}, answer);
  return answer;
}

void powergate_state::refresh(const content& known, content_promise answer) {
  auto out = std::make_shared<content>(known);
  auto build = [this, out](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto before, newest.get<content>(out->id));
    *out = before.value;
    if (out->use != content_use::stage)
      return t;
    out->created = d.world.wall();
    out->created_at = d.clock->now();
    t.update(before, *out);
    return t;
  };
  d.commits.commit(self, build, [out, answer](const status& s) mutable {
    if (s)
      answer.deliver(std::move(*out));
    else
      answer.deliver(to_caf(s.error()));
  });
}

void powergate_state::fetch(const hot_layer_actor& from, const hot_get& what, content_promise answer) {
  self->request(spawn_homecoming(self->system(), from, parts.contents, of, what), walk_time, atom::start_v)
      .then([answer](const content& made) mutable { answer.deliver(made); },
            [answer](const caf::error& e) mutable { answer.deliver(e); });
}

/// Many readers of a CID wait for one fetch.
powergate_state::done_promise powergate_state::bring(const cid& id) {
  auto answer = self->make_response_promise<nothing>();
  auto known = here(id);
  auto e = d.look()->find<cid_entry>({of, id});
  auto to = wired();
  auto layer = to && e && *e && (*e)->value.hot.enabled ? to->layers.holding((*e)->value.hot) : hot_layer_actor{};
  bool own = layer && layer == to->layers.all.at(own_layer);
  if (!known || !to)
    answer.deliver(to_caf(known ? to.error() : known.error()));
  else if (*known || own)
    answer.deliver(nothing{});
  else if (!layer)
    answer.deliver(to_caf(fail(errc::not_found, "The CID is not in hot storage.", id.text())));
  else if (auto& line = bringing[id]; (line.push_back(answer), line.size() == 1))
    bring_from(layer, hot_get{id, (*e)->value.config.hot.add_timeout});
  return answer;
}

void powergate_state::bring_from(const hot_layer_actor& layer, const hot_get& what) {
  self->request(spawn_homecoming(self->system(), layer, parts.contents, of, what), walk_time, atom::start_v)
      .then(
          [this, id = what.cid](const content&) {
            for (auto& who : std::exchange(bringing[id], {}))
              who.deliver(nothing{});
            bringing.erase(id);
          },
          [this, id = what.cid](const caf::error& why) {
            for (auto& who : std::exchange(bringing[id], {}))
              who.deliver(why);
            bringing.erase(id);
          });
}

} // namespace weir::ffs
