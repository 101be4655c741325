#include "actors/disk/room_service.hpp"

#include "actors/disk/disk_service.hpp"
#include "actors/disk/upload_claims.hpp"

#include <algorithm>

namespace weir {

namespace room_sampling {

using std::chrono::milliseconds;

constexpr const char* sample_item = "sample";
// No event tells that another program has taken or freed space.
constexpr milliseconds interval_while_holding{500}, interval_while_short{5'000}, idle_interval{60'000};
constexpr std::chrono::minutes max_wait{10};
/// Further uploads are refused at once.
constexpr std::size_t max_held = 1024;

class room_service final : public service {
public:
  room_service(std::shared_ptr<piece_shelf> shelf, bool offloads)
      : service{{.events = {event_kind::content_active, event_kind::piece_built, event_kind::piece_restored,
                            event_kind::piece_offloaded, event_kind::piece_retired, event_kind::queue_changed},
                 .contents = content_events::per_set,
                 .notifications = {notification::kind::check_passed, notification::kind::chain_current}}},
        shelf_{std::move(shelf)}, offloads_{offloads} {
    serve(&room_service::on_check_upload);
    serve(&room_service::on_await_upload);
    serve(&room_service::on_await_stretch);
    serve(&room_service::on_download);
    serve(&room_service::on_sample);
    serve(&room_service::on_end_holds);
  }

private:
  struct waiter {
    std::function<status()> check;
    caf::actor_clock::time_point deadline;
    bool is_held = false;
    task_promise<nothing> done{};
  };

  disk_account& disk() const { return shelf_->ledger().disk(); }
  static bool must_wait(const status& outcome) { return !outcome && is_disk_wait(outcome.error()); }

  status start(const records::reader& /* state */) override {
    sample_soon();
    return {};
  }

  // Each of these can change what the node may offload, and so whether room will come, or end the wait of a job.
  void on_event(const event& /* e */) override { sample_soon(); }
  void on_notification(const notification& /* change */) override { sample_soon(); }
  void on_tick(epoch /* now */) override { sample_soon(); }

  void sample_soon() {
    if (disk().is_connected())
      mark(sample_item);
  }

  task<nothing> on_sample(const request_context& /* c */, const sample_free_space& /* request */) {
    sample_soon();
    return nothing{};
  }

  task<nothing> on_end_holds(const request_context& /* c */, const end_room_holds& /* request */) {
    for (auto& each : std::exchange(waiters_, {}))
      each.is_held ? each.done(to_result(each.check())) : waiters_.push_back(std::move(each));
    return nothing{};
  }

  status check_upload(std::uint64_t size) { return claims_.check(size, self()->clock().now()); }

  task<nothing> on_check_upload(const request_context& /* c */, const check_upload_room& request) {
    return hold([this, size = request.size] { return check_upload(size); }, request.max_hold);
  }

  task<bool> on_await_upload(const request_context& /* c */, const await_upload_room& request) {
    const std::function<status()> check = [this, request] {
      return request.cancelled && *request.cancelled ? status{} : check_upload(request.size);
    };
    if (!must_wait(check()))
      co_return false;
    WEIR_AWAIT_RESULT(std::ignore, add_waiter(check, max_wait, false));
    co_return true;
  }

  bool must_wait(const await_stretch_room& request) {
    using enum await_stretch_room::step;
    if (request.what == turn)
      return !claims_.is_turn_of_stretch(request.size, request.since, self()->clock().now());
    return must_wait(request.what == packing ? to_status(disk().reserve(disk_use::packing, request.size))
                                             : disk().check_upload(request.size));
  }

  task<bool> on_await_stretch(const request_context& /* c */, const await_stretch_room& request) {
    if (!must_wait(request))
      co_return false;
    const std::function<status()> ends_at_once = [] { return status{}; };
    WEIR_AWAIT_CHECK(add_waiter(ends_at_once, max_wait, false));
    co_return true;
  }

  task<made_room> on_download(const request_context& /* c */, const make_room_for_download& request) {
    if (!offloads_ || !disk().is_connected())
      co_return made_room{};
    const auto deadline = self()->clock().now() + max_upload_hold;
    const std::function<status()> check = [this, size = request.size] { return disk().check_download(size); };
    WEIR_AWAIT_RESULT(const auto made, hold(check, max_upload_hold));
    co_return made_room{true, !made && self()->clock().now() >= deadline, disk().spare_room()};
  }

  task<nothing> hold(const std::function<status()>& check, milliseconds time) {
    const auto outcome = check();
    if (!must_wait(outcome) || time <= milliseconds{} || waiters_.size() >= max_held)
      return to_result(outcome);
    return add_waiter(check, time, true);
  }

  /// Ends with the last outcome of `check`.
  task<nothing> add_waiter(const std::function<status()>& check, milliseconds time, bool is_held) {
    auto ended = waiters_.emplace_back(waiter{check, self()->clock().now() + time, is_held}).done.get_task();
    schedule();
    return ended;
  }

  /// A check that fails reports the shortage again, so room is made for as long as work waits.
  task<nothing> reconcile(const std::string& /* key */) override {
    if (disk().take_returned_room())
      env().directory->publish({notification::kind::room_returned});
    for (auto& each : std::exchange(waiters_, {})) {
      const auto outcome = each.check();
      const bool stays = must_wait(outcome) && self()->clock().now() < each.deadline;
      stays ? waiters_.push_back(std::move(each)) : each.done(to_result(outcome));
    }
    env().directory->notify(free_space_sampled{disk().available() + disk().working_room()});
    schedule();
    return nothing{};
  }

  void schedule() {
    const auto after = [this](milliseconds time) { mark_at(sample_item, unix_ms{now().value + time.count()}); };
    if (std::ranges::any_of(waiters_, &waiter::is_held))
      after(interval_while_holding);
    else if (!waiters_.empty() || disk().is_short())
      after(interval_while_short);
    else if (offloads_)
      after(idle_interval);
  }

  std::shared_ptr<piece_shelf> shelf_;
  bool offloads_;
  upload_claims claims_{[this](std::uint64_t size) { return disk().check_upload(size); }};
  std::vector<waiter> waiters_; ///< in the order of their arrival
};

} // namespace room_sampling

std::shared_ptr<service> make_room_service(std::shared_ptr<piece_shelf> shelf, bool offloads) {
  return std::make_shared<room_sampling::room_service>(std::move(shelf), offloads);
}

} // namespace weir
