#include "actors/disk/disk_service.hpp"

#include "actors/buckets/requests.hpp"
#include "actors/disk/disk_sources.hpp"
#include "actors/disk/room_service.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/gate/sparse_pieces.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/store/content/local_copy_service.hpp"
#include "actors/support/prepare.hpp"
#include "messages/support/log.hpp"
#include "messages/types/units.hpp"

#include <caf/typed_event_based_actor.hpp>

#include <algorithm>

namespace weir {

namespace disk_space {

constexpr const char *room_item = "room", *forecast_item = "forecast", *cars_item = "downloaded CARs";
constexpr retry_policy offload_retries{.first = std::chrono::seconds{5}, .max = std::chrono::hours{1}};
/// For this long the file of an offloaded piece counts as deleted.
constexpr std::chrono::milliseconds deletion_time = std::chrono::seconds{10};

/// Offloads the piece, or closes the bucket. Only a node that is alone or leads can.
struct free_room {
  static constexpr auto service = service_ids::disk_space;
  static constexpr std::chrono::minutes timeout{30};
  static constexpr std::uint32_t version = 1;
  using response = nothing;
  cid piece{};
  bucket_id bucket{};
  bool early = false; ///< between members, the method says this

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("bucket", s.bucket);
  }
};

constexpr const char *free_room_method = "disk.free", *free_room_early_method = "disk.freeEarly";

/// Passes the requests of other members to the service.
cluster::peer_handler::behavior_type free_room_server(cluster::peer_handler::pointer self, const domain& d,
                                                      const caf::actor_addr& owner, bool early) {
  prepare(self);
  self->monitor(owner);
  self->set_down_handler([self](const caf::down_msg&) { self->quit(); });
  self->send(d.cluster->peers, cluster::register_method{early ? free_room_early_method : free_room_method,
                                                        cluster::call_policy::members, cluster::peer_handler{self}});
  return {
      [self, early, directory = d.directory](const cluster::peer_request& call) -> caf::result<cluster::peer_reply> {
        auto request = records::decode<free_room>(call.body);
        if (!request)
          return to_caf(request.error());
        request->early = early;
        auto answer = self->make_response_promise<cluster::peer_reply>();
        directory->ask(self, free_room::service, {}, *std::move(request))
            .then([answer](const result<nothing>& done) mutable {
              done ? answer.deliver(cluster::peer_reply{}) : answer.deliver(to_caf(done.error()));
            });
        return answer;
      }};
}

bool leads(const std::shared_ptr<cluster::cluster_context>& cluster) {
  return !cluster || cluster->leading;
}

/// The bytes of a fetched piece are kept from its download to the check of its new deal.
upkeep_capacity capacity_for(const deal_policy& policy, std::uint64_t room, std::uint64_t rate, std::uint64_t reserve) {
  return {room, rate, policy.start_delay + epochs_per_day, std::max(policy.renew_before, policy.duration / 3), reserve};
}

/// Without `early` it leaves out the new versions that reuse the piece and cannot be offloaded yet.
result<std::vector<content_id>> local_contents_of(const records::reader& state, const cid& piece_id, bool early) {
  std::vector<content_id> ids;
  WEIR_CHECK(all_local_sets(state, piece_id, [&](const content_set& set, std::uint32_t part) -> result<bool> {
    WEIR_TRY(const bool is_reused, is_reused_part(state, set.sample, part));
    if (is_reused && !early && awaits_first_copies(set.sample))
      return true;
    WEIR_TRY(const auto members, records::member_ids(state, set, set.count));
    ids.insert(ids.end(), members.begin(), members.end());
    return true;
  }));
  return ids;
}

class disk_service final : public service {
public:
  disk_service(std::shared_ptr<piece_shelf> shelf, disk_policy policy, std::function<std::uint64_t()> link_rate,
               car_sources sources)
      : service{{.events = {event_kind::content_active, event_kind::piece_built, event_kind::piece_restored,
                            event_kind::piece_offloaded, event_kind::piece_retired, event_kind::archive_changed},
                 .parallel = 3,
                 .contents = content_events::per_set}},
        shelf_{std::move(shelf)}, policy_{std::move(policy)},
        link_rate_{std::move(link_rate)}, cars_{*this, std::move(sources)} {
    serve(&disk_service::on_shortage);
    serve(&disk_service::on_sample);
    serve(&disk_service::on_free_room);
  }

private:
  struct failed_offload {
    unsigned count = 0;
    unix_ms retry_at{};
  };

  disk_account& disk() const { return shelf_->ledger().disk(); }
  bool offloads() const { return policy_.keep_free != 0; }
  unix_ms after(std::chrono::milliseconds time) const { return unix_ms{now().value + time.count()}; }

  status start(const records::reader& /* state */) override {
    if (env().cluster)
      for (const bool early : {false, true})
        self()->system().spawn(free_room_server, env(), self()->address(), early);
    mark(forecast_item);
    mark(room_item);
    return {};
  }

  task<nothing> on_shortage(const request_context& /* c */, const report_shortage& /* report */) {
    mark(room_item);
    return nothing{};
  }

  task<nothing> on_free_room(const request_context& /* c */, const free_room& request) { return free_here(request); }

  task<nothing> free_here(const free_room& request) {
    if (!request.piece.empty())
      return offload(request.piece, request.early);
    env().directory->notify(close_bucket_request{{{}, request.bucket, {}}});
    return nothing{};
  }

  task<nothing> free_on_leader(const free_room& request) {
    if (leads(env().cluster))
      return free_here(request);
    const cluster::peer_call call{
        {}, request.early ? free_room_early_method : free_room_method, records::encode(request), free_room::timeout};
    return ask(free_room::timeout + std::chrono::minutes{1}, env().cluster->peers, call)
        .map([](const cluster::peer_reply&) { return nothing{}; });
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::archive_changed) // the seed words may have been shown
      mark(room_item);
    else if (e.kind == event_kind::piece_offloaded || e.kind == event_kind::piece_restored
             || (e.kind == event_kind::piece_retired && disk().forecast().pieces != 0))
      mark(forecast_item);
    else if (e.kind == (offloads() ? event_kind::content_active : event_kind::piece_built)
             && current_epoch() != no_epoch)
      mark_at(forecast_item, current_epoch() + 1);
  }

  void on_tick(epoch /* now */) override {
    if (!std::exchange(has_ticked_, true))
      mark(forecast_item);
  }

  task<nothing> on_sample(const request_context& /* c */, const free_space_sampled& sample) {
    const auto free = sample.free;
    if (free < policy_.keep_free)
      mark(room_item);
    const auto known = disk().forecast();
    if (known.pieces == 0 && !known.problem.any())
      return nothing{};
    const bool fits = free >= known.largest, did_fit = forecast_free_ >= known.largest;
    if (fits != did_fit || free > forecast_free_ + forecast_free_ / 4 || free < forecast_free_ - forecast_free_ / 4)
      mark(forecast_item);
    return nothing{};
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == cars_item)
      return cars_.run();
    return key == room_item ? make_room() : forecast();
  }

  task<disk_survey> survey() const {
    auto policy = policy_;
    if (const auto spending = cluster::member_spending(*newest(), env().archive.get()))
      policy.limits = spending->limits;
    return run_blocking(pool_lane::read, [state = newest(), shelf = shelf_, policy, head = current_epoch()] {
      return survey_disk(*state, *shelf, policy, head);
    });
  }

  task<nothing> make_room() {
    auto coming = size_of_offloaded_files(); // before the measurement, so that no deleted file is missed
    const auto shortage = disk().take_shortage();
    // A packing frees as much as it takes.
    const auto free = disk().available() + disk().working_room();
    const auto missing = std::max(shortage, policy_.keep_free - std::min(policy_.keep_free, free));
    if (missing == 0)
      co_return nothing{};
    WEIR_AWAIT(const auto found, survey());
    const bool has_closed = shortage != 0 && close_buckets(found, shortage);
    std::erase_if(failed_, [&found](const auto& entry) {
      const auto& files = entry.first.second ? found.early : found.safe;
      return std::ranges::count(files, entry.first.first, &disk_survey::safe_file::piece) == 0;
    });
    coming += found.releasing;
    const bool releases_cars = shortage > coming && cars_.request(shortage - coming, found.downloaded);
    if (releases_cars)
      mark(cars_item);
    WEIR_AWAIT(coming, offload_until(missing, coming, found.safe, false));
    WEIR_AWAIT(coming, offload_until(shortage, coming, found.early, true));
    if (shortage != 0 && coming == 0 && !releases_cars && !has_closed && !found.is_packing && !disk().is_freeing_room())
      env().directory->notify(end_room_holds{});
    co_return nothing{};
  }

  std::uint64_t size_of_offloaded_files() {
    std::erase_if(offloaded_, [this](const auto& entry) { return entry.second <= now(); });
    std::uint64_t size = 0;
    for (const auto& [id, until] : offloaded_)
      size += allocated_bytes(shelf_->path_of(id));
    return size;
  }

  /// Offloads files in their order while fewer than `wanted` bytes are coming, and returns how many are coming then.
  task<std::uint64_t> offload_until(std::uint64_t wanted, std::uint64_t coming,
                                    const std::vector<disk_survey::safe_file>& files, bool early) {
    for (auto file = files.begin(); coming < wanted && file != files.end(); ++file) {
      const std::pair key{file->piece, early};
      if (const auto failed = failed_.find(key); failed != failed_.end() && now() < failed->second.retry_at)
        continue;
      WEIR_CO_TRY(const auto p, newest()->get<piece>(file->piece));
      if (room_to_fetch(p.value) > disk().forecast().largest) // or new data could take the room for fetching it
        WEIR_AWAIT_CHECK(await_pass(forecast_item));
      WEIR_AWAIT_RESULT(const auto done, free_on_leader({.piece = file->piece, .early = early}));
      if (done) {
        offloaded_[file->piece] = after(deletion_time);
        coming += file->size;
      } else {
        auto& failed = failed_[key];
        failed.retry_at = after(offload_retries.delay_after(++failed.count));
        env().health().log_error("piece " + file->piece.text() + " cannot be offloaded to make room", done.error());
      }
    }
    co_return coming;
  }

  /// A small bucket stays open while other room is coming, or the pieces would get ever smaller. Returns
  /// whether any bucket closes.
  bool close_buckets(const disk_survey& found, std::uint64_t shortage) {
    const auto coming = found.outlook.returning() + disk().working_room();
    const bool is_only_way = coming < shortage && !found.is_packing;
    const auto room = disk().available() + coming;
    bool has_closed = false;
    for (const auto& b : found.closable)
      if (is_only_way || b.size >= room / 4) {
        spdlog::info("bucket {} closes at {}, because the disk needs the room", b.id.value, size_text(b.size));
        run_detached("cannot close a bucket to make room", free_on_leader({.bucket = b.id}));
        has_closed = true;
      }
    return has_closed;
  }

  task<nothing> offload(cid piece_id, bool early) {
    WEIR_AWAIT(const auto ids, run_blocking(pool_lane::read, [state = newest(), piece_id, early] {
                 return local_contents_of(*state, piece_id, early);
               }));
    for (std::span rest{ids}; !rest.empty();) {
      const auto page = rest.first(std::min(rest.size(), change_local_copies::max_ids));
      rest = rest.subspan(page.size());
      change_local_copies request;
      request.early = early;
      request.ids.assign(page.begin(), page.end());
      do {
        WEIR_AWAIT(const auto outcome, ask(request));
        if (!outcome.errors.empty())
          co_return outcome.errors.front();
        request.after = outcome.next;
      } while (!request.after.empty());
    }
    co_return nothing{};
  }

  task<nothing> forecast() {
    const auto head = current_epoch();
    if (head != no_epoch)
      mark_at(forecast_item, head + (disk().forecast().problem.any() ? epochs_per_day / 24 : epochs_per_day));
    WEIR_AWAIT(const auto demands, run_blocking(pool_lane::read, [state = newest(), all = offloads()] {
                 return read_upkeep_demands(*state, all);
               }));
    WEIR_AWAIT(const auto sealing_time,
               run_blocking(pool_lane::read, [state = newest()] { return read_usual_sealing_time(*state); }));
    // Renewals start early enough for providers that use the whole start delay. The alarm goes by their usual time.
    auto usual = policy_.deals;
    usual.start_delay = std::min(usual.start_delay, sealing_time.value_or(usual.start_delay));
    WEIR_AWAIT(const auto used, run_blocking(pool_lane::read, [state = newest(), shelf = shelf_] {
                 return size_of_local_data(*state, *shelf);
               }));
    const auto room = forecast_free_ = disk().available() + disk().working_room();
    const auto kept = reserve_for_upkeep(demands, capacity_for(usual, used + disk().available(), 0, 0), head);
    if (head == no_epoch) {
      disk().set_forecast(kept);
      co_return nothing{};
    }
    const auto with_room = [&](std::uint64_t size) {
      const auto lead = disk().renewal_lead();
      auto made = forecast_upkeep(demands, capacity_for(policy_.deals, size, link_rate_(), kept.reserve), head, lead);
      if (made.problem.any())
        made.problem =
            forecast_upkeep(demands, capacity_for(usual, size, link_rate_(), kept.reserve), head, lead).problem;
      return made;
    };
    auto made = with_room(room);
    if (made.problem.any() || made.lead > policy_.deals.renew_before) {
      WEIR_AWAIT(const auto found, survey());
      WEIR_CO_TRY(const auto unpacked, offloads() ? read_backlog(*newest()) : packing_backlog{});
      // The survey can have missed a file that was deleted meanwhile.
      const auto free = std::max(room, disk().available() + disk().working_room());
      made = with_room(free + found.outlook.returning() + found.outlook.blocked + unpacked.bytes);
    }
    if (!made.problem.any() && !offloads()) {
      const auto free = std::max(room, disk().available() + disk().working_room());
      const auto check = [state = newest(), shelf = shelf_, free]() -> result<problem> {
        WEIR_TRY(const auto backlog, read_backlog(*state));
        return check_offloading(*state, *shelf, free + backlog.bytes);
      };
      WEIR_AWAIT(made.problem, run_blocking(pool_lane::read, check));
    }
    if (!leads(env().cluster))
      made.problem = {};
    disk().set_forecast(std::move(made));
    co_return nothing{};
  }

  std::shared_ptr<piece_shelf> shelf_;
  disk_policy policy_;
  std::function<std::uint64_t()> link_rate_;
  car_releaser cars_;
  std::map<std::pair<cid, bool>, failed_offload> failed_; ///< by the piece, and whether the offload was early
  std::map<cid, unix_ms> offloaded_;                      ///< each with the time until which it counts as deleted
  std::uint64_t forecast_free_ = 0;                       ///< the free space at the last forecast
  bool has_ticked_ = false;
};

} // namespace disk_space

std::shared_ptr<service> make_disk_service(std::shared_ptr<piece_shelf> shelf, disk_policy policy,
                                           std::function<std::uint64_t()> link_rate, car_sources sources) {
  return std::make_shared<disk_space::disk_service>(std::move(shelf), std::move(policy), std::move(link_rate),
                                                    std::move(sources));
}

} // namespace weir
