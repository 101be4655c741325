#include "actors/ipfs/routing/name_renewer.hpp"

#include "actors/ipfs/routing/due_timer.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

namespace weir::routing {

namespace {

/// Names belong to the operator, so users do not see their events.
constexpr const char* name_event_owner = "local";

struct name_renewer_state {
  static constexpr std::chrono::minutes retry_delay{10};

  explicit name_renewer_state(name_renewer_actor::pointer self) : self{self} {}

  void check_after(std::chrono::milliseconds delay) {
    next_check.set(self, d, delay, [this] { check(); });
  }

  void check() {
    d.commits.commit(
        self, [this](const records::reader& newest) { return changes(newest); },
        [this](const status& done) {
          if (!done)
            retry_later("The IPNS records", done.error());
        });
  }

  void retry_later(const std::string& what, const error& why) {
    spdlog::warn("{} cannot be renewed: {}", what, to_string(why));
    check_after(retry_delay);
  }

  /// Also sets the time of the next check. A renewal causes one through its event.
  result<transaction_builder> changes(const records::reader& newest) {
    const auto now = d.world.wall().value;
    transaction_builder t;
    WEIR_CHECK(newest.each<ipns_record>([&](const stored<ipns_record>& before) {
      auto record = before.value;
      const auto lifetime_ms = std::int64_t{1000} * record.lifetime_s;
      if (const auto due = record.expires.value - lifetime_ms / 2; due > now)
        return check_after(std::chrono::milliseconds{due - now});
      if (record.lifetime_s == 0)
        return remove_name(t, before);
      record.expires = unix_ms{now + lifetime_ms};
      const auto renewed = sign(record);
      renewed ? store_name(t, before, *renewed) : retry_later("The IPNS record of " + record.name, renewed.error());
    }));
    return t;
  }

  static constexpr const char* name = "name_renewer";
  name_renewer_actor::pointer self;
  domain d;
  record_signer sign;
  due_timer next_check;
};

name_renewer_actor::behavior_type name_renewer(self_of<name_renewer_actor, name_renewer_state> self, const domain& d,
                                               const record_signer& sign) {
  prepare(self);
  self->state.d = d;
  self->state.sign = sign;
  follow_log(self, d, d.look()->at(), {event_kind::name_published});
  self->state.check();
  return {log_handler(self, d, {event_kind::name_published}, [self](const event&) { self->state.check_after({}); })};
}

} // namespace

name_renewer_actor spawn_name_renewer(caf::actor_system& system, const domain& d, const record_signer& sign) {
  return system.spawn(name_renewer, d, sign);
}

void store_name(transaction_builder& t, const std::optional<stored<ipns_record>>& before, const ipns_record& record) {
  before ? t.update(*before, record) : t.create(record);
  t.say(event_kind::name_published, record.name, owner_id{name_event_owner},
        {{"sequence", std::to_string(record.sequence)}});
}

void remove_name(transaction_builder& t, const stored<ipns_record>& record) {
  t.remove(record).say(event_kind::name_removed, record.value.name, owner_id{name_event_owner});
}

} // namespace weir::routing
