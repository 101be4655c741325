#include "actors/ffs/cold/cold_fil_state.hpp"
#include "actors/ffs/jobs/jobs.hpp"
#include "actors/ffs/patience.hpp"
#include "actors/model/warm/ffs_configs.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::ffs {

namespace {

/// Uses the config as it was pushed, because the job adds a renewal to that of a CID without a hot copy.
void note_warm_config(cold_fil_state& cold, const cold_store& wish) {
  auto build = [&cold, wish](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto running, newest.get<job>({wish.instance, wish.job}));
    return note_job(newest, wish.instance, wish.job, {warm_config_note(running.value.config.cold)},
                    {cold.d.clock->now(), cold.d.world.wall()});
  };
  cold.d.commits.commit_or_report(cold.self, "cannot write a job's log", build);
}

} // namespace

/// It dies: whoever waits for it asks the one that takes its place. Nobody would answer them otherwise.
cold_fil_state::~cold_fil_state() {
  if (!d.stopping || d.stopping->load())
    return;
  auto why = to_caf(fail(errc::overloaded, "The cold storage service is restarting; try again."));
  for (auto& [which, w] : waiting)
    if (!w->over)
      w->answer.deliver(why);
  for (auto& [number, answer] : fetching)
    answer.deliver(why);
}

void cold_fil_state::start() {
  follow_log(self, d, d.look()->at(), kinds(), content_events::per_set);
  self->request(d.ticker, std::chrono::seconds{30}, atom::subscribe_v, tick_listener{self})
      .then([this](const tick&) { look_at_all(); }, [](const caf::error&) {});
}

caf::typed_response_promise<cold_answer> cold_fil_state::store(const cold_store& wish) {
  stop({wish.instance, wish.cid});
  auto w = std::make_shared<waiter>();
  w->wish = wish;
  w->answer = self->make_response_promise<cold_answer>();
  if (!parts.makes_deals) {
    w->answer.deliver(
        to_caf(fail(errc::no_network,
                    "No chain is configured, so no deals can be made. Start the node with --devnet or --chain URL.")));
    return w->answer;
  }
  waiting[{wish.instance, wish.cid}] = w;
  d.health().set_queued(waiting.size());
  auto found = cold_content(*d.look(), wish.instance, wish.cid);
  if (!found)
    finish(w, found.error());
  else if (*found)
    with_content(w, (*found)->id);
  else
    adopt_blocks(w);
  return w->answer;
}

void cold_fil_state::with_content(waiter_ptr w, const content_id& id) {
  auto c = d.look()->find<content>(id);
  if (c && *c && (*c)->value.dag_size < options.least_size)
    return finish(w, fail(errc::invalid_argument,
                          "The data is smaller than the scheduler's minimum size for deals (least-size).",
                          std::to_string((*c)->value.dag_size), std::to_string(options.least_size)));
  auto build = [this, w, id](const records::reader& newest) { return open_terms(newest, id, w->wish, options); };
  d.commits.commit(self, build, [this, w, id](const status& s) {
    crash_point("ffs.terms_open");
    if (w->over)
      return;
    if (!s) {
      finish(w, s.error());
      return;
    }
    w->what = id;
    if (const auto opened = d.look()->get<content>(id); opened && warm::is_warm(opened->value))
      note_warm_config(*this, w->wish);
    by_content[id] = w;
    look(w);
  });
}

void cold_fil_state::stop(const key& which) {
  if (auto known = waiting.find(which); known != waiting.end())
    finish(known->second, fail(errc::cancelled, "The job has ended or was superseded by another job."));
}

void cold_fil_state::finish(waiter_ptr w, result<cold_answer> how) {
  if (std::exchange(w->over, true))
    return;
  waiting.erase({w->wish.instance, w->wish.cid});
  d.health().set_queued(waiting.size());
  if (auto known = by_content.find(w->what); known != by_content.end() && known->second == w)
    by_content.erase(known);
  how ? w->answer.deliver(*std::move(how)) : w->answer.deliver(to_caf(how.error()));
}

/// Retrieval over HTTP is free of charge with the providers that Weir talks to: the price is 0 and below any limit.
caf::typed_response_promise<token_amount> cold_fil_state::fetch(const cold_fetch& wish) {
  auto answer = self->make_response_promise<token_amount>();
  auto found = cold_content(*d.look(), wish.instance, wish.cid);
  if (!found || !*found || (*found)->state < content_state::packed) {
    answer.deliver(
        to_caf(!found ? found.error()
                      : fail(errc::not_found, "No provider stores the CID: it has no deals.", wish.cid.text())));
    return answer;
  }
  restore_content order{owner_of(wish.instance), (*found)->id};
  auto number = ++fetches;
  fetching[number] = answer;
  self->request(parts.contents, walk_time, order)
      .then([this, number](const content&) { fetching.extract(number).mapped().deliver(token_amount{}); },
            [this, number](const caf::error& e) { fetching.extract(number).mapped().deliver(e); });
  return answer;
}

namespace {

cold_fil_impl::behavior_type cold_fil(self_of<cold_fil_impl, cold_fil_state> self, domain d, cold_fil_parts parts,
                                      scheduler_options options) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.parts = std::move(parts);
  state.options = std::move(options);
  state.start();
  return {
      [self](const cold_store& wish) { return self->state.store(wish); },
      [self](const cold_stop& which) {
        self->state.stop({which.instance, which.cid});
        return nothing{};
      },
      [self](const cold_fetch& wish) { return self->state.fetch(wish); },
      log_handler(self, state.d, cold_fil_state::kinds(), [self](const event& e) { self->state.hear(e); }),
      [self](const tick&) { self->state.look_at_all(); },
  };
}

} // namespace

cold_layer_actor spawn_cold_fil(caf::actor_system& system, domain d, cold_fil_parts parts, scheduler_options options) {
  return system.spawn(cold_fil, std::move(d), std::move(parts), std::move(options));
}

} // namespace weir::ffs
