#include "actors/replication/auction_follower.hpp"

#include "actors/deals/deal_events.hpp"
#include "actors/deals/rollup_rules.hpp"
#include "actors/replication/chain_deals.hpp"
#include "actors/replication/reconciler.hpp"
#include "actors/replication/replications.hpp"
#include "storage/records/codec.hpp"

#include <algorithm>

namespace weir {

namespace datasets::auctions {

/// The auctioneer has no way to notify, so its jobs are queried at this interval.
constexpr epoch_delta query_interval = 10;
constexpr std::size_t max_open_jobs = 100;
constexpr std::uint64_t max_auction_piece = std::uint64_t{32} << 30; ///< broker-core refuses larger ones

struct auction_pass {
  replication of;
  std::vector<replica> cars; ///< that this pass has yet to visit, the last one first
  std::size_t open_jobs = 0;
  reconciler::done_function done;
  std::string new_token{}; ///< of the job that this pass has just committed
};

deal adopted_deal(const chain_deal& d, const replica& car, const std::string& replication_id) {
  deal made;
  made.piece = d.piece;
  made.padded_size = d.padded_size;
  made.client = d.client;
  made.provider = d.provider;
  made.label = d.label;
  made.verified = d.verified;
  made.start = d.start;
  made.end = d.end;
  made.price_per_epoch = d.price_per_epoch;
  made.provider_collateral = d.provider_collateral;
  made.client_collateral = d.client_collateral;
  made.id = d.id;
  made.content = car.place.content;
  made.round = std::string{replication_round} + replication_id;
  made.imported = made.replaceable = true;
  return made;
}

class auction_follower : public reconciler {
public:
  auction_follower(chain_actor chain, deal_policy policy, std::shared_ptr<const dataset_backends> backends)
      : reconciler{"auction_follower",
                   {event_kind::replication_created, event_kind::replication_changed,
                    event_kind::replication_progress}},
        chain_{std::move(chain)}, policy_{std::move(policy)}, backends_{std::move(backends)} {}

private:
  using pass_ptr = std::shared_ptr<auction_pass>;

  status start(const records::reader& state) override {
    return state.each<replication>([this](const stored<replication>& r) {
      if (r.value.auction)
        due_[r.value.id] = no_epoch;
    });
  }

  void on_event(const event& e) override {
    if (const auto r = domain_.look()->get<replication>(e.subject); r && r->value.auction)
      mark(e.subject);
  }

  void on_tick(epoch now) override {
    for (const auto& [id, at] : due_)
      if (at <= now)
        mark(id);
  }

  status reconcile(const std::string& id, const done_function& done) override {
    const auto state = domain_.look();
    const auto r = state->get<replication>(id);
    if (!r || !r->value.auction || r->value.state == replication_state::removed) {
      due_.erase(id);
      done({});
      return {};
    }
    due_[id] = domain_.clock->now() + query_interval;
    const auto pass = std::make_shared<auction_pass>(auction_pass{r->value, {}, 0, done});
    WEIR_TRY(pass->cars, replicas_of(*state, r->value));
    std::ranges::reverse(pass->cars);
    WEIR_CHECK(state->each<auction_job>(
        [&pass](const stored<auction_job>& job) { pass->open_jobs += job.value.finished ? 0 : 1; },
        {records::encode_prefix(id), {}}));
    visit(pass);
    return {};
  }

  /// Goes through the CARs until one needs a step that ends later.
  void visit(const pass_ptr& pass) {
    while (!pass->cars.empty() && !*domain_.stopping) {
      const auto car = std::move(pass->cars.back());
      pass->cars.pop_back();
      const auto waiting = step(pass, car);
      if (!waiting)
        return pass->done(waiting.error());
      if (*waiting)
        return;
    }
    pass->done({});
  }

  result<bool> step(const pass_ptr& pass, const replica& car) {
    const auto state = domain_.look();
    const auto now = domain_.clock->now();
    WEIR_TRY(const auto found, state->find<auction_job>({pass->of.id, car.place.piece}));
    auto job = found ? found->value : auction_job{pass->of.id, car.place.piece, {}, {}, 0, true};
    WEIR_TRY(const auto deals, deals_of(*state, car));
    if (!job.finished && !job.id.empty())
      return query(pass, car, job, deals);
    const auto r = state->get<replication>(pass->of.id);
    const bool running =
        r && (r->value.state == replication_state::active || r->value.state == replication_state::completed);
    if (!running || !backends_->replication || job.retry_at > now || now == no_epoch)
      return false;
    if (!job.finished && job.token == pass->new_token)
      return submit(pass, car, job);

    content wanted;
    wanted.copies = r->value.min_replicas;
    wanted.terms = {.own = true, .open = true, .renew_before = policy_.renew_before};
    job.replicas = plan_deals(wanted, deals, policy_, now).wanted;
    WEIR_TRY(const auto c, state->get<content>(car.place.content));
    const bool left_out = c.value.copies == 0; // also until the replicator has seen it
    if (job.replicas == 0 || left_out || (job.finished && pass->open_jobs >= max_open_jobs)
        || !is_hosted(*state, pass->of, car))
      return false;
    if (car.piece_size > max_auction_piece) {
      const bool shown = job.problem.code == errc::too_large;
      job.problem = {errc::too_large, "The auctioneer takes no piece above 32 GiB. Replicate without --auction."};
      return !shown && record(pass, car, job, {});
    }
    // An earlier request whose answer was lost may have started a job. With a new token it cannot get the CAR.
    pass->open_jobs += std::exchange(job.finished, false) ? 1 : 0;
    job.id.clear();
    job.token = pass->new_token = domain_.world.uuid() + domain_.world.uuid();
    pass->cars.push_back(car); // it is submitted once its token is committed
    return record(pass, car, job, {});
  }

  bool is_hosted(const records::reader& state, const replication& r, const replica& car) const {
    return !backends_->export_car || !is_hosted_elsewhere(r) || r.dataset.empty()
           || state.find<exported_car>({r.dataset, car.place.piece}).value_or({}).has_value();
  }

  void back_off(auction_job& job, const error& why) const {
    job.problem = {why.code, why.message};
    job.retry_at = domain_.clock->now() + avoid_time(++job.failures, policy_);
  }

  bool submit(const pass_ptr& pass, const replica& car, auction_job job) {
    auto url = external_url(pass->of, car.place.root, car.place.piece);
    if (url.empty())
      url = backends_->pieces_url + "/" + car.place.piece.text() + ".car?pad=1&token=" + job.token;
    const auto id = backends_->submit_auction({car.place.root, car.place.piece, car.piece_size, job.replicas, url});
    if (*domain_.stopping)
      return true;
    job.id = id.value_or({});
    job.problem = {};
    if (!id) {
      back_off(job, id.error());
      if (id.error().code == errc::unreachable || id.error().code == errc::timeout)
        pass->cars.clear();
    }
    return record(pass, car, job, {});
  }

  result<bool> query(const pass_ptr& pass, const replica& car, auction_job job, const std::vector<deal>& deals) {
    const auto answer = backends_->query_auction(job.id);
    if (*domain_.stopping)
      return true;
    if (!answer && answer.error().code != errc::not_found) {
      if (answer.error().code != errc::protocol) // the other jobs would fail alike
        pass->cars.clear();
      job.problem = {answer.error().code, "The auction " + job.id + " cannot be queried. " + answer.error().message};
      return record(pass, car, job, {});
    }
    const bool had_problem = std::exchange(job.problem, {}).any();
    auto [finished, ids] = answer.value_or({true, {}});
    std::erase_if(ids, [&deals](deal_id id) { return std::ranges::find(deals, id, &deal::id) != deals.end(); });
    if (ids.empty() && !finished && !had_problem)
      return false;
    job.finished = finished;
    read_chain_deals(self_, chain_, ids, [this, pass, car, job, deals](const result<chain_deals>& found) {
      found ? adopt(pass, car, job, deals, *found) : pass->done(found.error());
    });
    return true;
  }

  /// Only the chain says whether a deal holds the piece.
  void adopt(const pass_ptr& pass, const replica& car, auction_job job, std::vector<deal> deals,
             const chain_deals& found) {
    const auto now = domain_.clock->now();
    std::vector<deal> adopted;
    for (const auto& [id, d] : found) {
      if (!d || d->piece != car.place.piece || d->padded_size != car.piece_size || d->slashed != no_epoch
          || d->end <= now)
        continue;
      if (d->sector_start == no_epoch) {
        job.finished = job.finished && now > d->start;
        continue;
      }
      auto& made = adopted.emplace_back(adopted_deal(*d, car, pass->of.id));
      made.uuid = deal_uuid{domain_.world.uuid()};
      made.sector = d->sector;
      made.sector_start = d->sector_start;
      made.created_at = now;
      made.created = domain_.world.wall();
      reach(made, deal_state::activated, now, made.created);
      deals.push_back(made);
    }
    if (job.finished && tally(deals).good < pass->of.min_replicas) {
      back_off(job,
               fail(errc::no_providers, "The auction " + job.id + " ended with " + std::to_string(tally(deals).good)
                                            + " of " + std::to_string(pass->of.min_replicas) + " replicas on chain."));
    } else if (job.finished) {
      job.failures = 0;
      job.retry_at = now + policy_.avoid_first;
    }
    record(pass, car, job, std::move(adopted));
  }

  /// Commits, and then continues the pass.
  bool record(const pass_ptr& pass, const replica& car, const auction_job& job, std::vector<deal> adopted) {
    const auto build = [job, content = car.place.content,
                        adopted = std::move(adopted)](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto r, newest.find<replication>(job.replication));
      WEIR_TRY(const auto before, newest.find<auction_job>({job.replication, job.piece}));
      if (!r)
        return t;
      for (const auto& d : adopted) {
        WEIR_TRY(const auto known, newest.find<deal>(d.uuid));
        if (!known)
          WEIR_CHECK(say_deal(newest, t.create(d), event_kind::deal_activated, d));
      }
      if (!before || records::encode(before->value) != records::encode(job))
        t.must_be_present<replication>(job.replication).put(job);
      if ((before ? before->value.problem.message : "") != job.problem.message)
        t.say(event_kind::content_problem, content.value, r->value.owner,
              {records::fact("message", job.problem.message)});
      return t;
    };
    (void)commit(build, [this, pass](const status& s) { s ? visit(pass) : pass->done(s); });
    return true;
  }

  chain_actor chain_;
  deal_policy policy_;
  std::shared_ptr<const dataset_backends> backends_;
  std::map<std::string, epoch> due_;
};

} // namespace datasets::auctions

reconciler_actor spawn_auction_follower(caf::actor_system& system, domain d, chain_actor chain, deal_policy policy,
                                        std::shared_ptr<const dataset_backends> backends) {
  auto logic =
      std::make_shared<datasets::auctions::auction_follower>(std::move(chain), std::move(policy), std::move(backends));
  return datasets::reconciler::spawn(system, std::move(d), std::move(logic), true);
}

} // namespace weir
