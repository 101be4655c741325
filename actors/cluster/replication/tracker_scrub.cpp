// Scrubbing: passes over this member's copies, one copy at a time. A copy that fails is recorded as lost, which makes
// the tracker fetch it again.
#include "actors/cluster/replication/tracker_state.hpp"
#include "actors/model/replicas/pins.hpp"

namespace weir::cluster::tracking {

constexpr std::size_t scrub_slice = 256, max_listed_external_pins = 100'000;
constexpr std::chrono::milliseconds scrub_pause{10};
/// A daemon's garbage collection deletes an unpinned DAG, and listing a pin is cheap.
constexpr std::chrono::minutes external_pin_check_interval{1};

task<nothing> tracker_state::scrub_regularly() {
  return weir::scrub_regularly(self, d, d.cluster->settings.scrub_interval_s, [this](std::string cursor) {
    return scrub(check_depth::paced_hash, std::move(cursor));
  });
}

task<nothing> tracker_state::check_external_pins_regularly() {
  while (components_of(*d.cluster).kubo) {
    WEIR_AWAIT_CHECK(delay(external_pin_check_interval));
    WEIR_AWAIT_RESULT(std::ignore, scrub(check_depth::presence)); // each loss is recorded
  }
  co_return nothing{};
}

/// Moves the cursor over at most one slice, up to the next copy that must be checked. It is empty at the end.
result<std::optional<object_id>> next_copy(const domain& d, check_depth depth, const std::set<object_id>& present,
                                           std::string& cursor) {
  const auto state = d.look();
  std::optional<object_id> next;
  std::size_t seen = 0;
  auto visit = [&](const stored<replica>& copy) {
    const auto& id = copy.value.object;
    cursor = records::table_of<replica>::encoded_key(copy.value);
    if (copy.value.member == d.cluster->self && copy.value.state == replica_state::held && !present.contains(id))
      if (const auto object = state->get<replicated_object>(id);
          object && (depth != check_depth::presence || object->value.pin.external))
        next = id;
    return ++seen < scrub_slice && !next;
  };
  const auto after = std::exchange(cursor, {});
  WEIR_CHECK(state->each<replica>(visit, {{}, after}));
  return next;
}

task<std::string> tracker_state::scrub(check_depth depth, std::string cursor) {
  std::set<object_id> present; // one list from the daemon saves a request for each of these pins
  if (depth == check_depth::presence) {
    const list_ipfs_pins request{true, max_listed_external_pins};
    WEIR_AWAIT(const auto listed, ask_actor(self, own_timeout, components_of(*d.cluster).connector, request));
    for (const auto& text : listed.items)
      if (const auto root = cid::parse(text))
        present.insert(pin_object(external_pin_owner, *root));
  }
  std::uint64_t verified = 0, damaged = 0, unreadable = 0;
  for (;;) {
    WEIR_CO_TRY(const auto next, next_copy(d, depth, present, cursor));
    if (cursor.empty())
      break;
    if (next) {
      WEIR_AWAIT_RESULT(const auto outcome, sync(*next, depth));
      const auto copy = d.look()->get<replica>({*next, d.cluster->self});
      if (outcome)
        ++verified;
      else if (outcome.error().code == errc::corrupt || (copy && copy->value.state == replica_state::failed))
        ++damaged;
      else if (outcome.error().code != errc::not_found && outcome.error().code != errc::cancelled)
        ++unreadable; // otherwise it was released, or a more urgent verification has taken over
    }
    if (depth == check_depth::paced_hash)
      save_scrub_cursor(d, cursor);
    const auto pause = depth == check_depth::hash ? std::chrono::milliseconds{0} : scrub_pause;
    WEIR_AWAIT_CHECK(delay(pause));
  }
  auto text = "Verified " + std::to_string(verified) + " copies.";
  if (damaged + unreadable == 0)
    co_return text;
  co_return fail(errc::corrupt, text + " " + std::to_string(damaged) + " were damaged and are fetched again, and "
                                    + std::to_string(unreadable) + " could not be read.");
}

} // namespace weir::cluster::tracking
