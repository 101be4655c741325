#include "actors/model/warm/leaving.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/catalog/vault_state.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/warm/tables.hpp"
#include "messages/types/text.hpp"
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

result<vaults::vault> find_vault_for_leaving(const records::reader& state) {
  WEIR_TRY(auto all, state.list<vaults::vault>());
  std::ranges::stable_sort(all, {}, [](const auto& row) { return !row.value.shares_disk.empty(); });
  std::string reasons;
  for (const auto& row : all) {
    const auto& v = row.value;
    WEIR_TRY(auto gaps, vaults::find_gaps(state, v));
    if (v.totals.left_out != 0)
      gaps.emplace_back("the pieces that it leaves out");
    if (gaps.empty() && !v.problem.any())
      return v;
    reasons +=
        " The vault " + v.name + (v.problem.any() ? ": " + v.problem.message : " lacks " + join_with(gaps, ", ") + ".");
  }
  return fail(errc::precondition,
              "The node still has data, which `weir ls` lists. To keep it, fill a vault and run `weir "
              "vault sync NAME --wait`. Otherwise remove it, with `weir collection delete NAME "
              "--force` or `weir rm`."
                  + reasons);
}

status check_rent_can_end(const records::reader& state) {
  WEIR_TRY(const auto pause, state.find<cluster::payment_pause>(cluster::payment_pause::key));
  if (pause)
    return fail(errc::precondition, "Payments are paused, so no copy is given up. Run `weir resume` first.");
  WEIR_TRY(const bool has_contents, has_data(state));
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  if (has_contents && !settings.has_left_network)
    WEIR_CHECK(find_vault_for_leaving(state));
  const auto is_market_deal = [](const deal& d) { return !d.is_warm() && is_good(d.state); };
  bool has_market_deals = false;
  if (has_contents)
    WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) { return !(has_market_deals = is_market_deal(d.value)); }));
  if (has_market_deals)
    return fail(errc::precondition, "The node still has data in market deals, which would no longer be renewed.");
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
  const bool had_left = after.has_left_network;
  WEIR_TRY(after.has_left_network, is_ended ? has_data(state) : result<bool>{false});
  if (after.has_left_network)
    WEIR_CHECK(find_vault_for_leaving(state));
  records::facts changed;
  if (after.has_left_network != had_left) {
    after.needs_vault = after.has_left_network;
    changed.push_back(records::fact("holders", std::string{after.needs_vault ? "vaults" : "providers"}));
  }
  found ? t.update(*found, after) : t.create(after);
  t.say(event_kind::archive_changed, "rent", {}, std::move(changed));
  return t;
}

result<transaction_builder> abandon_providers(const records::reader& state) {
  transaction_builder t;
  WEIR_CHECK(state.each<set_record>([&t](const stored<set_record>& set) { t.remove(set); }));
  WEIR_CHECK(state.each<account_record>([&t](const stored<account_record>& account) { t.remove(account); }));
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  auto after = found ? found->value : archive_settings{};
  after.is_rent_ended = after.has_left_network = after.needs_vault = true;
  found ? t.update(*found, after) : t.create(after);
  t.say(event_kind::archive_changed, "rent", {}, {records::fact("holders", std::string{"vaults"})});
  return t;
}

} // namespace weir::warm
