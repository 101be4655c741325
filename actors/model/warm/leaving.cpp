#include "actors/model/warm/leaving.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/warm/tables.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir::warm {

result<bool> has_data(const records::reader& state) {
  bool is_found = false;
  WEIR_CHECK(records::each_set(state, [&is_found](const records::content_set& set) -> result<bool> {
    is_found = is_found || (set.sample.state != content_state::removed && set.sample.owner != recovery::catalog_owner);
    return !is_found;
  }));
  return is_found;
}

status check_rent_can_end(const records::reader& state) {
  WEIR_TRY(const auto pause, state.find<cluster::payment_pause>(cluster::payment_pause::key));
  if (pause)
    return fail(errc::precondition, "Payments are paused, so no copy is given up. Run `weir resume` first.");
  WEIR_TRY(const bool has_contents, has_data(state));
  if (has_contents)
    return fail(errc::precondition, "The node still has data, which `weir ls` lists. Remove it first, with `weir "
                                    "collection delete NAME --force` or `weir rm`.");
  WEIR_TRY(const auto sets, state.list<set_record>());
  for (const auto& set : sets)
    if (set.value.end == no_epoch && !set.value.settled && (set.value.foreign || set.value.unknown_pieces != 0))
      return fail(errc::precondition, "Data set " + std::to_string(set.value.data_set)
                                          + " has pieces that this node has no record of, and the funds pay for them. "
                                            "`weir recover` reads them, and the recovered node can remove them.");
  return {};
}

result<transaction_builder> set_rent_ended(const records::reader& state, bool is_ended) {
  transaction_builder t;
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  auto after = found ? found->value : archive_settings{};
  if (std::exchange(after.is_rent_ended, is_ended) == is_ended)
    return t;
  found ? t.update(*found, after) : t.create(after);
  t.say(event_kind::archive_changed, "rent");
  return t;
}

} // namespace weir::warm
