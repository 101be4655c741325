#include "actors/datasets/replication/queue/replication_queue.hpp"

#include "actors/datasets/replication/car_padder.hpp"
#include "actors/datasets/replication/provider_limits.hpp"
#include "actors/datasets/replication/queue/car_staging.hpp"
#include "actors/datasets/replication/queue/room_queues.hpp"
#include "actors/model/contents/disk_wait.hpp"
#include "messages/actors/replication.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::datasets {

namespace queueing {

using budgets::promise_key;

constexpr epoch_delta blocked_retry = 120;
constexpr const char* disks_item = "disks";
/// The file of an offloaded piece is deleted a moment after its event.
constexpr std::chrono::milliseconds deletion_delay{1000};

class replication_queue final : public service {
public:
  replication_queue(replication_queue_parts parts, deal_policy policy)
      : service{{.events = {event_kind::piece_offloaded, event_kind::member_silent},
                 .notifications = {notification::kind::room_returned}}},
        parts_{std::move(parts)}, policy_{std::move(policy)} {
    serve(&replication_queue::on_admit);
    serve(&replication_queue::on_pad);
    serve(&replication_queue::on_stage);
    serve(&replication_queue::on_end_plan);
    serve(&replication_queue::on_wake);
    serve(&replication_queue::on_failing_url);
  }

private:
  status start(const records::reader& /* state */) override {
    if (!padder_)
      self()->link_to(padder_ = spawn_car_padder(self()->system(), env(), parts_.shelf));
    return {};
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::member_silent)
      staging_.abandon(e.subject);
    else if (!queues_.empty())
      mark_at(disks_item, unix_ms{now().value + deletion_delay.count()});
  }

  void on_tick(epoch /* now */) override { retry_disks(); }

  task<nothing> reconcile(const std::string& /* key */) override {
    retry_disks();
    return nothing{};
  }

  void on_notification(const notification& /* change */) override { retry_disks(); }

  void retry_disks() {
    staging_.retry_full_disks();
    wake_all();
  }

  task<nothing> on_wake(const request_context& /* c */, const wake_cars& /* q */) {
    wake_all();
    return nothing{};
  }

  task<nothing> on_failing_url(const request_context& /* c */, const avoid_failing_url& q) {
    staging_.avoid_url(q.url);
    return nothing{};
  }

  /// The pool is reused while nothing is committed, because thousands of CARs can be waiting for the same providers.
  status load_pool(const records::reader& state, const replication& r) {
    const std::tuple key{r.id, state.at(), current_epoch()};
    if (key != pool_key_) {
      WEIR_TRY(pool_, load_provider_pool(state, r, policy_, current_epoch()));
      pool_key_ = key;
    }
    return {};
  }

  task<car_admission> on_admit(const request_context& /* c */, const admit_car& q) {
    const auto state = newest();
    const auto& key = q.car.key;
    auto& queues = queues_[q.car.replication];
    queues.remove(key);
    WEIR_TRY(const auto r, state->get<replication>(q.car.replication));
    WEIR_CHECK(load_pool(*state, r.value));
    WEIR_TRY(auto servers, staging_.servers_for(key.piece, woken_.contains(key)));
    car_admission admission{.wanted = q.selection.wanted,
                            .only = pool_.unknown,
                            .named = pool_.named,
                            .limited = pool_.limited(r.value, q.car.piece_size, current_epoch(), q.max_back_off),
                            .max_deals = pool_.limits.max_deals,
                            .allows_padding = pool_.limits.allow_padding,
                            .servers = std::move(servers)};
    for (const auto& match : pool_.matching)
      admission.only.push_back(match.id);
    if (!q.car.is_upkeep)
      std::ranges::copy(queues.awaited_by_upkeep(), std::back_inserter(admission.limited));
    auto request = q.selection;
    request.named = pool_.named;
    if (unpadded_.erase(key) == 0 && q.may_pad) {
      WEIR_TRY(admission.pad_to, better_piece_size(*state, r.value, request));
    }
    if (pool_.unknown.empty()) // otherwise the selector asks those providers first
      count_room(r.value, q, std::move(request), admission);
    return admission;
  }

  /// Lowers the wanted deals to the providers that have room. The next plan reports what is still missing.
  void count_room(const replication& r, const admit_car& q, selection_request request, car_admission& admission) {
    const auto head = current_epoch();
    auto without_limits = request;
    std::ranges::copy(admission.limited, std::back_inserter(request.exclude));
    const auto available = choose(request, pool_.matching, parts_.limits, head);
    if (!available.chosen.empty()) {
      admission.wanted = static_cast<std::uint32_t>(available.chosen.size()) + available.deferred;
      return;
    }
    without_limits.wanted = static_cast<std::uint32_t>(pool_.matching.size());
    without_limits.trials.awaited.clear();
    const auto eligible = choose(without_limits, pool_.matching, parts_.limits, head);
    std::vector<address> full;
    full.reserve(eligible.chosen.size());
    for (const auto& each : eligible.chosen)
      full.push_back(each.id);
    admission.blocked = full.empty() ? why_blocked(q, eligible)
                                     : fail(errc::overloaded, pool_.describe_limits(r, full, q.car.piece_size));
    admission.awaits_trial = available.deferred > 0;
    admission.is_queued = !full.empty();
    admission.retry_at = head + (full.empty() ? blocked_retry : std::min<epoch_delta>(epochs_per_day, q.max_back_off));
    for (const auto& match : pool_.matching)
      if (match.avoid_until > head)
        admission.retry_at = std::min(admission.retry_at, match.avoid_until);
    if (admission.is_queued)
      queues_[q.car.replication].add(q.car.key, q.car.piece_size, std::move(full), q.car.is_upkeep);
  }

  error why_blocked(const admit_car& q, const selection_answer& without_limits) const {
    if (pool_.matching.empty())
      return fail(errc::no_providers,
                  "No reachable provider meets the criteria. Try them with `weir provider lookup`.");
    if (q.copies == 1
        && std::ranges::all_of(without_limits.rejections, [](auto& r) { return r.code == errc::already_exists; }))
      return fail(errc::already_exists, "Every provider that matches has a live deal for this piece.");
    return lack_of_providers(without_limits, q.selection.wanted, q.copies);
  }

  /// The smallest larger piece that reaches the most providers; 0 if none reaches more, or the CAR must keep its piece.
  result<std::uint64_t> better_piece_size(const records::reader& state, const replication& r,
                                          selection_request request) const {
    const auto size = request.padded_size;
    const auto takes_it = [size](const provider& match) { return match.min_piece <= size; };
    if (r.single_deal || r.piece_size != 0 || !r.piece_cid.empty() || std::ranges::all_of(pool_.matching, takes_it))
      return std::uint64_t{0};
    WEIR_TRY(const auto exported, state.find<exported_car>({r.dataset, request.piece}));
    if (is_hosted_elsewhere(r) && !exported) // the node cannot replace the file on that server
      return std::uint64_t{0};
    WEIR_TRY(const auto set, state.find<dataset>(r.dataset));
    const auto largest = set ? set->value.deal_size : parts_.max_piece;
    std::uint64_t best = 0;
    std::size_t reached = 0;
    request.trials = {};
    for (; request.padded_size <= largest && reached < request.wanted; request.padded_size *= 2)
      if (const auto found = operators_taking(request, pool_.matching, operator_groups{pool_.matching}, parts_.limits,
                                              current_epoch());
          found > reached) {
        reached = found;
        best = request.padded_size;
      }
    return best > size ? best : 0;
  }

  task<nothing> on_pad(const request_context& /* c */, const pad_car& q) {
    const auto& id = q.key.piece;
    WEIR_CO_TRY(const auto p, newest()->get<piece>(id));
    if (p.value.local
        && !parts_.shelf->has_whole(p.value)) { // another member has the file; without it the padder fails
      WEIR_AWAIT_RESULT(std::ignore, ask(stage_piece{id}));
    }
    WEIR_AWAIT_RESULT(const auto moved, ask(supply_timeout, padder_, atom::start_v, id, q.key.own.value, q.piece_size));
    if (!moved && (is_disk_wait(moved.error()) || moved.error().code == errc::disk_full))
      co_return moved.error();
    if (!moved)
      spdlog::warn("piece {} cannot be padded: {}", id.text(), to_string(moved.error()));
    if (!moved.value_or(false))
      unpadded_.insert(q.key);
    co_return nothing{};
  }

  task<bool> on_stage(const request_context& /* c */, const stage_car& q) {
    auto staged = staging_.stage(q);
    if (!staged)
      queues_[q.car.replication].add(q.car.key, q.car.piece_size, {address{}}, q.car.is_upkeep);
    return staged;
  }

  void on_staging_ended(const promise_key& key, bool has_failed) {
    if (has_failed)
      for (auto& [id, queues] : queues_)
        queues.release(key);
    wake_all();
  }

  /// A repair or a renewal keeps its claim on the providers while its file is staged.
  task<nothing> on_end_plan(const request_context& /* c */, const end_car_plan& q) {
    for (auto& [id, queues] : queues_) {
      if (!q.is_queued)
        queues.remove(q.key);
      if (!staging_.is_running(q.key.piece))
        queues.release(q.key);
    }
    if (!q.keeps_server)
      staging_.forget(q.key);
    // A CAR that found no room after all ends the round, which the next event or tick starts again.
    if (const auto turn = woken_.extract(q.key); turn && !queues_[turn.mapped()].contains(q.key))
      wake(turn.mapped());
    return nothing{};
  }

  void wake(const std::string& id) {
    auto& queues = queues_[id];
    if (queues.empty() || std::ranges::any_of(woken_, [&id](const auto& turn) { return turn.second == id; }))
      return;
    const auto state = newest();
    const auto r = state->get<replication>(id);
    if (!r || !load_pool(*state, r->value))
      return;
    const auto key = queues.take([&](const address& provider, std::uint64_t size) {
      if (provider.empty())
        return staging_.has_room();
      return std::ranges::count(pool_.limited(r->value, size, current_epoch(), policy_.avoid_most), provider) == 0;
    });
    if (!key)
      return;
    woken_[*key] = id;
    env().directory->notify(plan_car{*key});
  }

  void wake_all() {
    std::erase_if(queues_, [](const auto& entry) { return entry.second.empty(); });
    for (const auto& [id, queues] : queues_)
      wake(id);
  }

  replication_queue_parts parts_;
  deal_policy policy_;
  car_padder_actor padder_;
  car_staging staging_{*this, std::bind_front(&replication_queue::on_staging_ended, this)};
  provider_pool pool_;
  std::tuple<std::string, revision, epoch> pool_key_;
  std::map<std::string, room_queues<promise_key>> queues_; ///< by replication
  std::map<promise_key, std::string> woken_;               ///< one CAR of a replication at a time
  std::set<promise_key> unpadded_;                         ///< whose padding has just failed
};

} // namespace queueing

std::shared_ptr<service> make_replication_queue(replication_queue_parts parts, deal_policy policy) {
  return std::make_shared<queueing::replication_queue>(std::move(parts), std::move(policy));
}

} // namespace weir::datasets
