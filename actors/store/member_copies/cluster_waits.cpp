#include "actors/store/member_copies/cluster_waits.hpp"

#include "actors/model/replicas/data_replicas.hpp"
#include "actors/support/request.hpp"

#include <map>
#include <numeric>

namespace weir::cluster {

namespace {

constexpr std::chrono::minutes acknowledgement_timeout{14}; // less than an API request waits for the upload

/// Waits for the copies of some contents. Each pending request keeps it alive.
struct acknowledgement_wait : std::enable_shared_from_this<acknowledgement_wait> {
  /// Waits for the objects of the contents at these positions, except for `reached`. A content may get an object of its
  /// own while its batch is awaited, and the copies that the batch gains afterwards do not have it.
  void await(const std::vector<std::size_t>& positions, const object_id& reached) {
    const auto state = store->snapshot();
    std::map<object_id, std::vector<std::size_t>> objects;
    for (const auto i : positions) {
      const auto object = find_object_of_content(*state, ids[i]);
      if (!object)
        outcomes[i] = object.error();
      else if (*object != reached)
        objects[*object].push_back(i);
    }
    pending += objects.size();
    for (const auto& [object, members] : objects) {
      const auto answered = std::bind_front(&acknowledgement_wait::on_answer, shared_from_this(), object, members);
      request_by(
          self, waiter, acknowledgement_timeout + std::chrono::minutes{1}, [answered](nothing) { answered(status{}); },
          [answered](const caf::error& e) { answered(status{from_caf(e)}); },
          await_copies{object, copies, acknowledgement_timeout});
    }
    if (pending == 0)
      done(outcomes);
  }

  void on_answer(const object_id& object, const std::vector<std::size_t>& positions, const status& answer) {
    --pending;
    if (answer || answer.error().code == errc::not_found) // its pieces have taken over, or it was removed
      return await(positions, object);
    const auto& why = answer.error();
    const auto message =
        "The content is stored, but too few members have a copy yet. Copying goes on; see `weir cluster status`. "
        + why.message;
    for (const auto i : positions)
      outcomes[i] = fail(why.code == errc::disk_full ? why.code : errc::timeout, message, ids[i].value);
    await({}, object);
  }

  caf::scheduled_actor* self = nullptr;
  std::shared_ptr<records::record_store> store;
  copy_waiter_actor waiter;
  std::uint32_t copies = 0;
  std::vector<content_id> ids;
  std::vector<status> outcomes;
  std::function<void(const std::vector<status>&)> done;
  std::size_t pending = 0;
};

} // namespace

void when_caught_up(caf::scheduled_actor* self, const domain& d, const std::function<void()>& then) {
  if (!d.cluster || d.cluster->caught_up)
    return then();
  auto retry = [self, d, then](const caf::error&) {
    run_after(self, d.commits.timer, std::chrono::seconds{1}, [self, d, then] { when_caught_up(self, d, then); });
  };
  request_by(
      self, d.cluster->consensus, std::chrono::minutes{60}, [then](nothing) { then(); }, retry, wait_until_ready{});
}

void await_acknowledgement(caf::scheduled_actor* self, const domain& d, const content_id& id, const commit_done& done) {
  await_acknowledgements(self, d, {id}, [done](const std::vector<status>& outcomes) { done(outcomes.front()); });
}

void await_acknowledgements(caf::scheduled_actor* self, const domain& d, std::vector<content_id> ids,
                            std::function<void(const std::vector<status>&)> done) {
  if (!d.cluster)
    return done(std::vector<status>(ids.size()));
  std::vector<std::size_t> all(ids.size());
  std::iota(all.begin(), all.end(), 0);
  const auto& settings = d.cluster->settings;
  const auto wait = std::make_shared<acknowledgement_wait>();
  wait->self = self;
  wait->store = d.commits.records;
  wait->waiter = d.cluster->replication->waiter;
  wait->copies = static_cast<std::uint32_t>(std::min(settings.ack_replicas, settings.replication));
  wait->outcomes.resize(ids.size());
  wait->ids = std::move(ids);
  wait->done = std::move(done);
  wait->await(all, {});
}

} // namespace weir::cluster
