#include "actors/ipfs/pin_replacer.hpp"

#include "actors/ipfs/service_pins.hpp"
#include "actors/support/prepare.hpp"
#include "messages/support/log.hpp"

#include <caf/actor_system.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace pin_replacing {

result<bool> is_due(const records::reader& state, const replaced_content& replaced) {
  if (replaced.successor.value.empty())
    return true;
  WEIR_TRY(const auto successor, state.find<content>(replaced.successor));
  return successor.has_value();
}

result<transaction_builder> remove_replaced(const records::reader& state, const domain& d,
                                            const replaced_content& key) {
  WEIR_TRY(const auto replaced, state.find<replaced_content>({key.owner, key.content}));
  if (!replaced || !is_due(state, replaced->value).value_or(false))
    return transaction_builder{};
  return weir::remove_replaced(state, *replaced, d.clock->now(), d.world.wall());
}

void remove_due(caf::scheduled_actor* self, const domain& d, const std::string& key_prefix) {
  auto report = [](const status& s) {
    if (!s)
      spdlog::warn("Cannot remove the content of a replaced pin: {}", to_string(s.error()));
  };
  const auto state = d.look();
  auto visit = [&](const stored<replaced_content>& found) {
    if (is_due(*state, found.value).value_or(false))
      d.commits.commit(
          self, [d, key = found.value](const records::reader& newest) { return remove_replaced(newest, d, key); },
          report);
  };
  report(state->each<replaced_content>(visit, {key_prefix, {}}));
}

pin_replacer_actor::behavior_type replacer(pin_replacer_actor::pointer self, const domain& d) {
  prepare(self);
  const std::vector kinds{event_kind::fetch_done, event_kind::service_pin_removed};
  follow_log(self, d, d.look()->at(), kinds);
  remove_due(self, d, {});
  return {
      log_handler(self, d, kinds, [self, d](const event& e) { remove_due(self, d, records::encode_prefix(e.owner)); })};
}

} // namespace pin_replacing

pin_replacer_actor spawn_pin_replacer(caf::actor_system& system, const domain& d) {
  return system.spawn(pin_replacing::replacer, d);
}

} // namespace weir
