#include "actors/datasets/replication/auction_follower.hpp"

#include "actors/datasets/replication/chain_deals.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "storage/records/codec.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>
#include <set>

namespace weir::datasets {

namespace auctions {

/// The auctioneer has no way to notify, so its jobs are queried at this interval.
constexpr epoch_delta query_interval = 10;
constexpr std::size_t max_open_jobs = 100;
constexpr std::uint64_t max_auction_piece = std::uint64_t{32} << 30; ///< broker-core refuses larger ones

/// A CAR whose job is open, or that lacks replicas.
struct auctioned_car : replica {
  auction_job job;
  std::vector<deal> deals;
  std::uint32_t wanted = 0;
};

bool is_running(const replication& r) {
  return r.state == replication_state::active || r.state == replication_state::completed;
}

/// Returns the CARs that need a step. With `needs_export`, those that are not exported yet wait.
result<std::vector<auctioned_car>> cars_to_visit(const records::reader& state, const replication& r,
                                                 const deal_policy& policy, bool needs_export, epoch now) {
  std::size_t open_jobs = 0;
  WEIR_CHECK(state.each<auction_job>([&](const stored<auction_job>& job) { open_jobs += job.value.finished ? 0 : 1; },
                                     {records::encode_prefix(r.id), {}}));
  content terms;
  terms.copies = r.min_replicas;
  terms.terms = {.own = true, .open = true, .renew_before = policy.renew_before};
  WEIR_TRY(const auto cars, replicas_of(state, r));
  std::vector<auctioned_car> found;
  for (const auto& car : cars) {
    WEIR_TRY(const auto row, state.find<auction_job>({r.id, car.place.piece}));
    const auto job = row ? row->value : auction_job{r.id, car.place.piece, {}, {}, 0, true};
    if (job.finished && (open_jobs >= max_open_jobs || job.problem.code == errc::too_large))
      continue;
    WEIR_TRY(auto deals, deals_of(state, car));
    WEIR_TRY(const auto c, state.get<content>(car.place.content));
    WEIR_TRY(const auto exported, state.find<exported_car>({r.dataset, car.place.piece}));
    const bool left_out = c.value.copies == 0; // also until the replicator has seen it
    const bool waits = left_out || job.retry_at > now || now == no_epoch || (needs_export && !exported);
    const auto wanted = waits ? 0 : plan_deals(terms, deals, policy, now).wanted;
    if (wanted == 0 && (job.finished || job.id.empty()))
      continue;
    open_jobs += job.finished ? 1 : 0;
    found.push_back({car, job, std::move(deals), wanted});
  }
  return found;
}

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

class auction_follower : public service {
public:
  auction_follower(chain_actor chain, deal_policy policy, std::shared_ptr<const dataset_backends> backends,
                   std::function<std::string(const cid&)> piece_url)
      : service{{.events = {event_kind::replication_created, event_kind::replication_changed,
                            event_kind::replication_progress}}},
        chain_{std::move(chain)}, policy_{std::move(policy)}, backends_{std::move(backends)}, piece_url_{std::move(
                                                                                                  piece_url)} {}

private:
  status start(const records::reader& state) override {
    return state.each<replication>([this](const stored<replication>& r) {
      if (r.value.auction)
        mark_at(r.value.id, epoch{0});
    });
  }

  void on_event(const event& e) override {
    if (const auto r = newest()->get<replication>(e.subject); r && r->value.auction)
      mark(e.subject);
  }

  task<nothing> reconcile(const std::string& id) override {
    const auto r = newest()->get<replication>(id);
    if (!r || !r->value.auction || r->value.state == replication_state::removed)
      co_return nothing{};
    mark_at(id, current_epoch() + query_interval);
    const bool needs_export = backends_->export_car && is_hosted_elsewhere(r->value) && !r->value.dataset.empty();
    const auto choose = [state = newest(), of = r->value, policy = policy_, needs_export, at = current_epoch()] {
      return cars_to_visit(*state, of, policy, needs_export, at);
    };
    WEIR_AWAIT(auto cars, run_blocking(pool_lane::read, choose));
    std::set<cid> visited; // equal CARs share a job
    for (auto& car : cars) {
      if (!visited.insert(car.place.piece).second)
        continue;
      WEIR_AWAIT(const bool is_reachable, visit(id, car));
      if (!is_reachable)
        break;
    }
    co_return nothing{};
  }

  /// This and the steps that it chooses return false if the auctioneer would fail alike for the other CARs.
  task<bool> visit(const std::string& id, auctioned_car& car) {
    auto& job = car.job;
    const auto r = newest()->get<replication>(id);
    if (!job.finished && !job.id.empty())
      return r ? query(r->value, car) : false;
    if (!r || !is_running(r->value) || !backends_->replication)
      return true;
    if (car.piece_size > max_auction_piece) {
      job.problem = {errc::too_large, "The auctioneer takes no piece above 32 GiB. Replicate without --auction."};
      return record(car);
    }
    if (job.finished || !is_hosted_elsewhere(r->value))
      return submit(r->value, car);
    if (job.problem.code == errc::outcome_unknown)
      return true;
    job.problem = unknown_outcome(job, "The node stopped before it recorded the answer.");
    return record(car);
  }

  static problem unknown_outcome(const auction_job& job, const std::string& why) {
    return {errc::outcome_unknown, "The auctioneer may have started a job for the piece " + job.piece.text() + ". "
                                       + why + " If it has not, run `weir rep resume` to submit the CAR again."};
  }

  static bool is_unreachable(const error& e) { return e.code == errc::unreachable || e.code == errc::timeout; }

  void back_off(auction_job& job, const error& why) const {
    job.problem = {why.code, why.message};
    job.retry_at = current_epoch() + avoid_time(++job.failures, policy_);
  }

  task<auction_status> ask_status(const std::string& job_id) const {
    return run_blocking(pool_lane::transfer, std::bind_front(backends_->query_auction, job_id));
  }

  task<bool> submit(replication r, auctioned_car& car) {
    auto& job = car.job;
    if (!is_hosted_elsewhere(r) && r.own_url.empty() && piece_url_(job.piece).empty()) {
      back_off(job, no_public_url());
      WEIR_AWAIT_CHECK(record(car));
      co_return false;
    }
    if (is_hosted_elsewhere(r)) { // an auctioneer that is down must not leave a job whose outcome is unknown
      WEIR_AWAIT_RESULT(const auto probe, ask_status(env().world.uuid()));
      if (!probe && is_unreachable(probe.error())) {
        back_off(job, probe.error());
        WEIR_AWAIT_CHECK(record(car));
        co_return false;
      }
    }
    job.finished = false;
    job.replicas = car.wanted;
    job.id.clear();
    job.token = env().world.uuid() + env().world.uuid();
    WEIR_AWAIT_CHECK(record(car));
    if (!newest()->get<auction_job>({r.id, job.piece})) // the replication is gone
      co_return false;
    crash_point("auction.intended");

    auction_request request{car.place.root, job.piece, car.piece_size, job.replicas,
                            external_url(r, car.place.root, job.piece)};
    if (request.url.empty())
      request.url = (r.own_url.empty() ? backends_->pieces_url : r.own_url) + "/" + job.piece.text()
                    + ".car?pad=1&token=" + job.token;
    WEIR_AWAIT_RESULT(const auto id,
                      run_blocking(pool_lane::transfer, std::bind_front(backends_->submit_auction, request)));
    crash_point("auction.submitted");
    job.id = id.value_or({});
    job.problem = {};
    if (!id && is_hosted_elsewhere(r))
      job.problem = unknown_outcome(job, id.error().message);
    else if (!id)
      back_off(job, id.error());
    WEIR_AWAIT_CHECK(record(car));
    co_return id.ok() || !is_unreachable(id.error());
  }

  task<bool> query(replication r, auctioned_car& car) {
    auto& job = car.job;
    WEIR_AWAIT_RESULT(const auto answer, ask_status(job.id));
    if (!answer && answer.error().code != errc::not_found) {
      job.problem = {answer.error().code, "The auction " + job.id + " cannot be queried. " + answer.error().message};
      WEIR_AWAIT_CHECK(record(car));
      co_return answer.error().code == errc::protocol;
    }
    const bool had_problem = std::exchange(job.problem, {}).any();
    auto claimed = answer.value_or({true, {}});
    std::erase_if(claimed.deals, [&car](deal_id id) { return std::ranges::count(car.deals, id, &deal::id) > 0; });
    if (claimed.deals.empty() && !claimed.finished && !had_problem)
      co_return true;
    job.finished = claimed.finished;
    WEIR_AWAIT(const auto found, read_chain_deals(*this, chain_, claimed.deals));
    WEIR_AWAIT_CHECK(record(car, adopt(r, car, found)));
    co_return true;
  }

  /// Only the chain says whether a deal holds the piece.
  std::vector<deal> adopt(const replication& r, auctioned_car& car, const chain_deals& found) const {
    auto& job = car.job;
    auto& deals = car.deals;
    const auto now = current_epoch();
    std::vector<deal> adopted;
    for (const auto& [id, d] : found) {
      if (!d || d->piece != car.place.piece || d->padded_size != car.piece_size || d->slashed != no_epoch
          || d->end <= now)
        continue;
      if (d->sector_start == no_epoch) {
        job.finished = job.finished && now > d->start;
        continue;
      }
      auto& made = adopted.emplace_back(adopted_deal(*d, car, r.id));
      made.uuid = deal_uuid{env().world.uuid()};
      made.sector = d->sector;
      made.sector_start = d->sector_start;
      made.created_at = now;
      made.created = env().world.wall();
      reach(made, deal_state::activated, now, made.created);
      deals.push_back(made);
    }
    if (job.finished && tally(deals).good < r.min_replicas) {
      back_off(job,
               fail(errc::no_providers, "The auction " + job.id + " ended with " + std::to_string(tally(deals).good)
                                            + " of " + std::to_string(r.min_replicas) + " replicas on chain."));
    } else if (job.finished) {
      job.failures = 0;
      job.retry_at = now + policy_.avoid_first;
    }
    return adopted;
  }

  /// Commits the job with its deals.
  task<bool> record(const auctioned_car& car, std::vector<deal> adopted = {}) const {
    if (*env().stopping)
      return fail(errc::shutting_down);
    const auto build = [job = car.job, content = car.place.content,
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
    return commit(build).map([](nothing) { return true; });
  }

  chain_actor chain_;
  deal_policy policy_;
  std::shared_ptr<const dataset_backends> backends_;
  std::function<std::string(const cid&)> piece_url_;
};

} // namespace auctions

status resume_auctions(const records::reader& state, const std::string& replication_id, transaction_builder& t) {
  const auto resume = [&t](const stored<auction_job>& before) {
    auto job = before.value;
    if (job.id.empty() && job.problem.code == errc::outcome_unknown && !std::exchange(job.finished, true))
      t.update(before, job);
  };
  return state.each<auction_job>(resume, {records::encode_prefix(replication_id), {}});
}

std::shared_ptr<service> make_auction_follower(chain_actor chain, deal_policy policy,
                                               std::shared_ptr<const dataset_backends> backends,
                                               std::function<std::string(const cid&)> piece_url) {
  return std::make_shared<auctions::auction_follower>(std::move(chain), std::move(policy), std::move(backends),
                                                      std::move(piece_url));
}

} // namespace weir::datasets
