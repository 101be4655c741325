#include "actors/accounts/user_deleter.hpp"

#include "actors/accounts/owned_records.hpp"
#include "actors/accounts/users.hpp"
#include "actors/content/pins.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/records/transaction_batch.hpp"
#include "storage/support/crash_point.hpp"

#include <set>

namespace weir::accounts {

namespace {

constexpr std::size_t examined_per_step = 2000;
constexpr std::chrono::minutes unpin_timeout{15};

struct user_deleter_state {
  explicit user_deleter_state(user_deleter_actor::pointer self) : self{self} {}

  void consider(const user& u) {
    if (u.deleting && pending.insert(u.name).second && pending.size() == 1)
      self->send(user_deleter_actor{self}, atom::wake_v);
  }

  /// Removes one pin or commits one transaction, and then schedules the next step.
  void step() {
    if (current.value.empty())
      current = *pending.begin();
    const auto pins = keeper ? pins_in(d.records(), {current, {}, {}, 1}) : result<pin_list>{pin_list{}};
    if (!pins)
      return finish_step(pins.error());
    if (!pins->empty())
      return self->request(keeper, unpin_timeout, remove_pin{current, pins->front().cid})
          .then([this](nothing) { finish_step({}); }, [this](const caf::error& e) { finish_step(from_caf(e)); });
    d.commits.commit(
        self, [this](const records::reader& newest) { return next_transaction(newest); },
        [this](const status& s) { finish_step(s); });
  }

  void finish_step(const status& outcome) {
    if (!outcome) {
      spdlog::warn("Cannot delete the data of user {}, will retry: {}", current.value, to_string(outcome.error()));
      return run_after(self, d.commits.timer, retry.next(), [this] { step(); });
    }
    crash_point("user.deletion_step");
    retry.reset();
    if (!find_user(*d.look(), current)) {
      pending.erase(std::exchange(current, {}));
      cursor.clear();
    }
    if (!pending.empty())
      self->send(user_deleter_actor{self}, atom::wake_v);
  }

  /// An empty transaction means that a part of the contents was examined without a match.
  result<transaction_builder> next_transaction(const records::reader& state) {
    transaction_builder t;
    WEIR_TRY(const auto account, state.get<user>(current));
    if (account.value.deleted)
      return t;
    WEIR_TRY(t, remove_some_owned(state, current));
    if (!t.empty())
      return t;
    std::optional<stored<content>> found;
    std::size_t examined = 0;
    auto visit = [&](stored<content> c) {
      if (c.value.owner == current && (c.value.state != content_state::removed || !c.value.name.empty()))
        found = std::move(c);
      else
        cursor = c.value.id.value;
      return !found && ++examined < examined_per_step;
    };
    WEIR_CHECK(state.each<content>(visit, {{}, cursor}));
    if (found)
      return remove_with_name(state, *found);
    if (examined == examined_per_step)
      return t;
    WEIR_CHECK(state.each<bucket>([&](const stored<bucket>& b) {
      if (b.value.owner == current && b.value.ready == bucket_ready::open)
        t.remove(b).say(event_kind::bucket_collected, b.value.id.value, current);
    }));
    WEIR_CHECK(state.each<provider_profile>([&](const stored<provider_profile>& claimed) {
      auto unclaimed = claimed.value;
      if (std::exchange(unclaimed.owner, {}) == current)
        t.update(claimed, unclaimed);
    }));
    t.update(account, user{.name = current, .disabled = true, .deleted = true});
    t.say(event_kind::user_deleted, current.value, current);
    return t;
  }

  /// The record stays for the sake of its deals, without the names that the user chose.
  result<transaction_builder> remove_with_name(const records::reader& state, const stored<content>& c) const {
    records::transaction_batch batch{state};
    WEIR_CHECK(batch.add(remove_owned_content(state, current, c.value.id, d.clock->now(), d.world.wall())));
    WEIR_TRY(const auto removed, batch.get<content>(c.value.id));
    auto unnamed = removed.value;
    unnamed.name.clear();
    unnamed.bucket_name.clear();
    transaction_builder t;
    t.update(removed, unnamed);
    batch.add(std::move(t));
    return std::move(batch).take();
  }

  static constexpr const char* name = "user_deleter";
  user_deleter_actor::pointer self;
  domain d;
  keeper_actor keeper;
  std::set<owner_id> pending;
  owner_id current;
  std::string cursor; ///< no content of `current` is left up to this id
  backoff retry;
};

user_deleter_actor::behavior_type user_deleter(self_of<user_deleter_actor, user_deleter_state> self, domain d,
                                               keeper_actor keeper) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.keeper = std::move(keeper);
  const auto start = state.d.look();
  if (const auto read = start->each<user>([&](const stored<user>& u) { state.consider(u.value); }); !read)
    spdlog::error("Cannot read the users, so their deletions do not continue: {}", to_string(read.error()));
  const std::vector kinds{event_kind::user_changed};
  follow_log(self, state.d, start->at(), kinds);
  return {
      log_handler(self, state.d, kinds,
                  [self](const event& e) {
                    if (const auto changed = find_user(*self->state.d.look(), owner_id{e.subject}))
                      self->state.consider(changed->value);
                  }),
      [self](atom::wake) { self->state.step(); },
  };
}

} // namespace

user_deleter_actor spawn_user_deleter(caf::actor_system& system, domain d, keeper_actor keeper) {
  return system.spawn(user_deleter, std::move(d), std::move(keeper));
}

} // namespace weir::accounts
