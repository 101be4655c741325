#include "actors/checks/copy_checker.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/checks/copy_health.hpp"
#include "actors/checks/probe.hpp"
#include "actors/checks/prompt_checks.hpp"
#include "actors/deals/records/deal_records.hpp"
#include "actors/encryption/reading/block_offsets_loader.hpp"
#include "actors/providers/selection/endpoint.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/subscription.hpp"
#include "actors/support/work_queue.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

#include <caf/typed_response_promise.hpp>

namespace weir {

namespace {

using copy_checker_impl = copy_checker_actor::extend<follows_log, caf::reacts_to<tick>>;

constexpr std::chrono::seconds probe_timeout{120};
constexpr std::chrono::minutes sector_timeout{5};
constexpr std::size_t max_release_requests = 1000;
/// Contents of one piece that are offloaded together share a check that is at most this old.
constexpr std::chrono::seconds release_check_lifetime{10};

struct copy_checker_state {
  explicit copy_checker_state(copy_checker_impl::pointer self) : self{self} {}

  /// The checks of one piece that are in progress.
  struct running_round {
    check_round round;
    std::vector<probe> probes;
    std::string local_failure; ///< why this node could not run a check
    std::size_t pending = 1;   ///< answers, and one for the function that starts them
    std::function<void(const check_results&)> done;
    std::function<void(const check_results&)> on_pass; ///< after each provider that passes; may be null
  };
  using round_ptr = std::shared_ptr<running_round>;

  /// A content that waits for the checks of its pieces.
  struct release_request {
    content_id own; ///< the content if it has deals of its own, else empty
    std::size_t pending = 0;
    status verdict;
    caf::typed_response_promise<nothing> answer;
  };
  using request_ptr = std::shared_ptr<release_request>;

  struct recent_check {
    cid piece;
    epoch at = no_epoch;
    caf::actor_clock::time_point time;
    check_results results;
  };

  static std::vector<event_kind> kinds() {
    return {event_kind::deal_active, event_kind::retrieval_failed, event_kind::retrieval_done};
  }

  // ---- one round

  round_ptr new_round(const cid& piece_id, std::function<void(const check_results&)> done) const {
    auto r = std::make_shared<running_round>();
    r->round.piece = piece_id;
    r->round.now = d.clock->now();
    r->done = std::move(done);
    return r;
  }

  void fetch_from(const round_ptr& r, const std::vector<deal>& deals) {
    if (deals.empty())
      return;
    auto probes = choose_probes(d, r->round.piece, options.blocks);
    if (!probes)
      return spdlog::error("Piece {} cannot be checked: {}", r->round.piece.text(), to_string(probes.error()));
    r->probes = *std::move(probes);
    prompt->add_failed_range(r->round.piece, r->probes);
    auto state = d.look();
    for (const auto& x : deals) {
      auto p = state->find<provider>(x.provider);
      if (!p || !*p)
        continue;
      last_probed[x.provider] = r->round.now;
      ++r->pending;
      fetch(r, x.uuid, endpoint_for((*p)->value), 0);
    }
  }

  void fetch(const round_ptr& r, const deal_uuid& id, const provider_endpoint& from, std::size_t number) {
    if (number == r->probes.size()) {
      last_passed[from.provider] = r->round.now;
      if (offsets->is_needed(*d.look(), r->round.piece))
        return offsets->load(r->round.piece, {from}, [this, r, id] { conclude(r, id, {}); });
      return conclude(r, id, {});
    }
    const auto& next = r->probes[number];
    self->request(fetcher, probe_timeout, fetch_range{from, r->round.piece, next.offset, next.length})
        .then(
            [this, r, id, from, number](const chunk& data) {
              if (data && verify_probe(r->probes[number], *data))
                return fetch(r, id, from, number + 1);
              conclude(r, id, {errc::corrupt, "The bytes that the provider returned do not match their CID."});
            },
            [this, r, id](const caf::error& e) {
              auto why = from_caf(e);
              if (why.code == errc::precondition)
                spdlog::error("Piece {} cannot be checked: {}", r->round.piece.text(), to_string(why));
              if (is_local_failure(why.code))
                r->local_failure = why.message;
              is_local_failure(why.code) ? answered(r) : conclude(r, id, as_check_problem(why));
            });
  }

  void conclude(const round_ptr& r, const deal_uuid& id, problem outcome) {
    const bool passed = !outcome.any();
    r->round.results[id].retrieval = std::move(outcome);
    if (passed && r->on_pass)
      r->on_pass(r->round.results);
    answered(r);
  }

  void query_sector(const round_ptr& r, const deal& x) {
    ++r->pending;
    self->request(chain, sector_timeout, chain::get_sector_health{x.provider, x.sector})
        .then(
            [this, r, id = x.uuid](const sector_health& health) {
              r->round.results[id].faulty = health.faulty;
              answered(r);
            },
            [this, r](const caf::error&) { answered(r); }); // unknown: the last answer stands until the next visit
  }

  bool unrelated_provider_passed(const check_round& round) const {
    auto deals = active_deals_of(*d.look(), round.piece);
    return deals && std::ranges::any_of(last_passed, [&](const auto& passed) {
             return round.now - passed.second <= epochs_per_day
                    && std::ranges::none_of(*deals, [&](const deal& x) { return x.provider == passed.first; });
           });
  }

  void answered(const round_ptr& r) {
    if (--r->pending > 0 || d.stopping->load())
      return;
    r->round.others_answered = unrelated_provider_passed(r->round);
    auto build = [this, r](const records::reader& newest) { return record_checks(newest, r->round, options); };
    auto done = [r](const status& s) {
      if (s)
        crash_point("check.recorded");
      else if (s.error().code != errc::shutting_down)
        spdlog::warn("The checks of piece {} were not recorded: {}", r->round.piece.text(), to_string(s.error()));
      r->done(r->round.results);
    };
    d.commits.commit(self, build, done, {.patient = false});
  }

  // ---- the schedule

  void start() {
    if (!options.scheduled)
      return;
    auto state = d.look();
    auto seen = state->each<deal>([&](const stored<deal>& x) {
      if (x.value.state != deal_state::active)
        return;
      const auto checked = x.value.checked_at;
      schedule(x.value.piece, std::min(next_check_at(x.value, options), checked + epochs_per_day));
      auto& last = last_probed.try_emplace(x.value.provider, no_epoch).first->second;
      last = std::max(last, checked);
    });
    if (!seen)
      spdlog::error("copy_checker: cannot read the deal records: {}", to_string(seen.error()));
    follow_log(self, d, state->at(), kinds());
    self->request(d.ticker, std::chrono::seconds{30}, atom::subscribe_v, caf::actor_cast<tick_listener>(self))
        .then([this](const tick&) { work(); }, [](const caf::error&) {});
  }

  /// Keeps the earlier of two visits.
  void schedule(const cid& piece_id, epoch at) {
    auto [known, fresh] = visit_at.try_emplace(piece_id, at);
    if (!fresh && known->second <= at)
      return;
    visits.erase({known->second, piece_id});
    known->second = at;
    visits.emplace(at, piece_id);
  }

  void work() {
    const auto now = d.clock->now();
    if (now == no_epoch || std::exchange(working, true))
      return;
    while (!visits.empty() && visits.begin()->first <= now) {
      auto piece_id = visits.extract(visits.begin()).value().second;
      visit_at.erase(piece_id);
      scheduled.mark(piece_id);
    }
    while (auto next = scheduled.take())
      visit(*next);
    working = false;
  }

  /// When one deal is due all are fetched, because a failure only counts if other providers answer.
  void visit(const cid& piece_id) {
    auto r = new_round(piece_id, [this, piece_id, now = d.clock->now()](const check_results&) {
      schedule_next(piece_id, now);
      scheduled.done(piece_id);
      work();
    });
    const auto now = r->round.now;
    auto state = d.look();
    auto deals = active_deals_of(*state, piece_id).value_or({});
    for (const auto& x : deals)
      if (!x.is_warm()) // the warm service reads its proofs
        query_sector(r, x);
    if (std::ranges::any_of(deals,
                            [&](const deal& x) { return needs_retrieval(*state, x, now, last_probed, options); })) {
      std::erase_if(deals,
                    [&](const deal& x) { return x.checked_at != no_epoch && now - x.checked_at < epochs_per_hour; });
      fetch_from(r, deals);
    }
    answered(r);
  }

  void schedule_next(const cid& piece_id, epoch visited) {
    auto deals = active_deals_of(*d.look(), piece_id);
    if (!deals)
      return schedule(piece_id, visited + epochs_per_day);
    for (const auto& x : *deals)
      schedule(piece_id, std::clamp(next_check_at(x, options), visited + epochs_per_hour, visited + epochs_per_day));
  }

  void on_event(const event& e) {
    if (e.kind != event_kind::deal_active)
      return prompt->on_read(e);
    schedule(cid_of(fact_of(e, "piece")), no_epoch);
    work();
  }

  void run_prompt_round(const prompt_round& wanted) {
    auto r = new_round(wanted.piece, {});
    r->done = [this, wanted, round = r.get()](const check_results& results) {
      if (options.scheduled)
        schedule_next(wanted.piece, d.clock->now());
      wanted.done(check_readable(wanted.deals, results, round->local_failure));
    };
    r->on_pass = wanted.on_pass;
    fetch_from(r, wanted.deals);
    answered(r);
  }

  // ---- before the last local copy is dropped

  caf::result<nothing> confirm(const content_id& id) {
    if (release_requests >= max_release_requests)
      return to_caf(fail(errc::overloaded, "Too many offloads are waiting for retrieval checks; try again.", {},
                         std::to_string(max_release_requests)));
    auto state = d.look();
    auto c = state->get<content>(id);
    auto places = c ? places_of(*state, id) : result<content_places>{c.error()};
    if (!places)
      return to_caf(places.error());
    auto parts = places->readable();
    if (parts.empty())
      return to_caf(
          fail(errc::precondition, "The local copy is kept: the content is not packed into a piece yet.", id.value));
    auto request = std::make_shared<release_request>();
    request->own = c->value.terms.own ? id : content_id{};
    request->pending = parts.size();
    request->answer = self->make_response_promise<nothing>();
    auto answer = request->answer;
    ++release_requests;
    for (const auto& part : parts) {
      if (is_recent(part.piece) && verdict_of(*request, part.piece, recent.results)) {
        resolve(*request, {});
      } else {
        waiting[part.piece].push_back(request);
        requested.mark(part.piece);
      }
    }
    work_on_requests();
    return answer;
  }

  bool is_recent(const cid& piece_id) const {
    return recent.piece == piece_id && recent.at == d.clock->now()
           && self->clock().now() - recent.time < release_check_lifetime;
  }

  status verdict_of(const release_request& request, const cid& piece_id, const check_results& results) const {
    auto state = d.look();
    WEIR_TRY(auto deals, active_deals_of(*state, piece_id));
    return check_retrievable(*state, deals_for(request.own, deals), results);
  }

  void resolve(release_request& request, const status& verdict) {
    if (request.verdict)
      request.verdict = verdict;
    if (--request.pending > 0)
      return;
    --release_requests;
    request.verdict ? request.answer.deliver(nothing{}) : request.answer.deliver(to_caf(request.verdict.error()));
  }

  void work_on_requests() {
    if (std::exchange(working_on_requests, true))
      return;
    while (auto next = requested.take())
      check_now(*next);
    working_on_requests = false;
  }

  void check_now(const cid& piece_id) {
    auto requests = std::move(waiting[piece_id]);
    waiting.erase(piece_id);
    auto deals = active_deals_of(*d.look(), piece_id).value_or({});
    std::erase_if(deals, [&](const deal& x) {
      return std::ranges::none_of(requests, [&](const request_ptr& request) { return request->own == x.content; });
    });
    auto finished = std::make_shared<bool>(false);
    auto finish = [this, piece_id, requests, finished](const check_results& results) {
      if (std::exchange(*finished, true))
        return;
      recent = {piece_id, d.clock->now(), self->clock().now(), results};
      for (const auto& request : requests)
        resolve(*request, verdict_of(*request, piece_id, results));
      requested.done(piece_id);
      work_on_requests();
    };
    auto r = new_round(piece_id, finish);
    // Once enough operators have passed, a provider that hangs does not delay the answer.
    r->on_pass = [this, piece_id, requests, finish](const check_results& results) {
      for (const auto& request : requests)
        if (!verdict_of(*request, piece_id, results))
          return;
      finish(results);
    };
    fetch_from(r, deals);
    answered(r);
  }

  static constexpr const char* name = "copy_checker";
  copy_checker_impl::pointer self;
  domain d;
  chain_actor chain;
  fetcher_actor fetcher;
  std::unique_ptr<block_offsets_loader> offsets;
  std::unique_ptr<prompt_checks> prompt;
  copy_check_options options;
  std::map<address, epoch> last_probed, last_passed;

  std::set<std::pair<epoch, cid>> visits;
  std::map<cid, epoch> visit_at;
  work_queue<cid> scheduled{2};
  bool working = false; ///< a round that ends at once must not recurse

  std::map<cid, std::vector<request_ptr>> waiting;
  work_queue<cid> requested{8};
  bool working_on_requests = false;
  std::size_t release_requests = 0;
  recent_check recent;
};

copy_checker_impl::behavior_type copy_checker(self_of<copy_checker_impl, copy_checker_state> self, domain d,
                                              chain_actor chain, fetcher_actor fetcher, copy_check_options options) {
  prepare(self);
  auto& state = self->state;
  state.offsets = std::make_unique<block_offsets_loader>(self, d, fetcher);
  state.prompt =
      std::make_unique<prompt_checks>(self, d, std::bind_front(&copy_checker_state::run_prompt_round, &state));
  state.d = std::move(d);
  state.chain = std::move(chain);
  state.fetcher = std::move(fetcher);
  state.options = options;
  state.start();
  return {
      [self](atom::status, const content_id& id) { return self->state.confirm(id); },
      [self](atom::start, const cid& piece_id, const content_id& own) {
        auto answer = self->make_response_promise<nothing>();
        self->state.prompt->request(piece_id, own, answer);
        return answer;
      },
      log_handler(self, state.d, copy_checker_state::kinds(), [self](const event& e) { self->state.on_event(e); }),
      [self](const tick&) { self->state.work(); },
  };
}

} // namespace

copy_checker_actor spawn_copy_checker(caf::actor_system& system, domain d, chain_actor chain, fetcher_actor fetcher,
                                      copy_check_options options) {
  return system.spawn(copy_checker, std::move(d), std::move(chain), std::move(fetcher), options);
}

} // namespace weir
