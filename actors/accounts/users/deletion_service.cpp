#include "actors/accounts/users/deletion_service.hpp"

#include "actors/model/accounts/users.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/store/content/changes.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::accounts {

namespace {

constexpr std::size_t parallel_deletions = 4, contents_examined_per_step = 2000;

result<bool> is_being_deleted(const records::reader& state, const owner_id& owner) {
  WEIR_TRY(const auto account, state.find<user>(owner));
  WEIR_TRY(const auto instance, state.find<ffs::instance>(ffs::instance_of(owner)));
  return (account && account->value.deleting) || (instance && instance->value.deleting);
}

struct remaining_contents {
  std::vector<content_id> ids;
  std::string next; ///< the last id that was examined; empty at the end of the table
};

result<remaining_contents> find_remaining(const records::reader& state, const owner_id& owner,
                                          const std::string& after) {
  remaining_contents found;
  std::size_t examined = 0;
  auto visit = [&](const stored<content>& c) {
    if (c.value.owner == owner && (c.value.state != content_state::removed || !c.value.name.empty()))
      found.ids.push_back(c.value.id);
    if (++examined == contents_examined_per_step)
      found.next = c.value.id.value;
    return found.next.empty();
  };
  WEIR_CHECK(state.each<content>(visit, {{}, after}));
  return found;
}

/// The record stays for the sake of its deals, without the names that the owner chose.
result<transaction_builder> remove_with_name(const domain& env, const records::reader& state, const owner_id& owner,
                                             const content_id& id, epoch now, unix_ms time) {
  records::transaction_batch batch{state};
  transaction_builder dropped, renamed;
  WEIR_TRY(const auto managed, datasets::managed_content(state, id));
  if (content removed; !managed) {
    WEIR_TRY(dropped, weir::remove(state, remove_content{owner, id, true}, now, clock_reading{env}, removed));
  } else {
    WEIR_TRY(const auto decision, release_gate(env, state).removed_dataset(managed->dataset));
    if (!decision.permit)
      return fail(errc::precondition, "The content's data set has not been removed yet.", managed->dataset);
    WEIR_CHECK(datasets::drop_content(*decision.permit, state, id, now, time, dropped));
  }
  batch.add(std::move(dropped));
  WEIR_TRY(const auto removed, batch.get<content>(id));
  auto unnamed = removed.value;
  unnamed.name.clear();
  unnamed.bucket_name.clear();
  renamed.update(removed, unnamed);
  batch.add(std::move(renamed));
  return std::move(batch).take();
}

/// The record of an FFS instance is left to its manager.
result<transaction_builder> finish_deletion(const records::reader& state, const owner_id& owner) {
  transaction_builder t;
  WEIR_CHECK(state.each<bucket>([&](const stored<bucket>& b) {
    if (b.value.owner == owner && b.value.ready == bucket_ready::open)
      t.remove(b).say(event_kind::bucket_collected, b.value.id.value, owner);
  }));
  WEIR_TRY(const auto account, state.find<user>(owner));
  if (account && !account->value.deleted) {
    t.update(*account, user{.name = owner, .disabled = true, .deleted = true})
        .say(event_kind::user_deleted, owner.value, owner);
    WEIR_CHECK(recovery::require_new_base(state, t));
  }
  return t;
}

} // namespace

deletion_service::deletion_service() : service{{.events = {event_kind::user_changed}, .parallel = parallel_deletions}} {
  serve(&deletion_service::wait);
}

status deletion_service::start(const records::reader& state) {
  return state.each<user>([this](const stored<user>& u) {
    if (u.value.deleting)
      mark(u.value.name.value);
  });
}

void deletion_service::on_event(const event& e) {
  mark(e.subject);
}

task<nothing> deletion_service::reconcile(const std::string& key) {
  const owner_id owner{key};
  WEIR_CO_TRY(const bool is_marked, is_being_deleted(*newest(), owner));
  if (!is_marked)
    co_return nothing{};
  const auto services = env().directory->ids();
  for (auto id = services.rbegin(); id != services.rend(); ++id) {
    WEIR_AWAIT_CHECK(env().directory->ask(self(), *id, {}, remove_owner_data{owner}));
    crash_point("user.service_cleared");
  }
  WEIR_AWAIT_CHECK(remove_contents(owner));
  WEIR_AWAIT_CHECK(commit([&owner](const records::reader& state) { return finish_deletion(state, owner); }));
  crash_point("user.deleted");
  co_return nothing{};
}

/// One content in each transaction, because two of the same bucket both change its record.
task<nothing> deletion_service::remove_contents(const owner_id& owner) {
  remaining_contents found;
  do {
    auto find = [state = newest(), owner, after = found.next] { return find_remaining(*state, owner, after); };
    WEIR_AWAIT(found, run_blocking(pool_lane::read, find));
    for (const auto& id : found.ids) {
      WEIR_AWAIT_CHECK(
          commit([&](auto& state) { return remove_with_name(env(), state, owner, id, current_epoch(), now()); }));
      crash_point("user.deletion_step");
    }
  } while (!found.next.empty());
  co_return nothing{};
}

} // namespace weir::accounts
