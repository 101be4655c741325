// Brings records that were restored from a backup up to date with the chain.
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/recovery/rebuild/node_choice.hpp"
#include "actors/recovery/rebuild/warm_adoption.hpp"

namespace weir::recovery {

namespace {

status add_recorded_warm_payer(const records::reader& state, deal_search& search) {
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  if (!account)
    return {};
  WEIR_TRY(const auto payer, eth_address::from_filecoin(account->value.payer));
  return search.add_warm_payer(payer);
}

status adopt_later_warm_copies(const sources& chain, deal_search& search, batch_writer& writer, adopted_deals& counts) {
  node_choice node{search, chain.head, {}};
  WEIR_CHECK(node.apply_catalog(*writer.state(), true));
  WEIR_CHECK(adopt_warm_storage(warm_adoption{chain, search, writer, node.tag(), counts}));
  const auto state = writer.state();
  for (const auto& [id, copies] : search.warm_copies()) {
    WEIR_TRY(const auto known, state->find<piece>(id));
    counts.unknown += known ? 0 : copies.size();
  }
  return {};
}

result<bool> has_unlisted_deals(const deal_search& search) {
  for (const auto& [id, key] : search.clients()) {
    WEIR_TRY(const auto unexplained, search.unexplained_funds(id));
    if (!unexplained.zero())
      return true;
  }
  return false;
}

} // namespace

result<adopted_deals> adopt_deals_of_wallets(const sources& chain, records::record_store& store) {
  deal_search search{chain};
  chain.progress("Listing the deals");
  WEIR_CHECK(add_recorded_warm_payer(*store.snapshot(), search));
  WEIR_CHECK(search.add_recorded(*store.snapshot()));
  WEIR_TRY(const auto first_deal, store.snapshot()->list<deal>(1));
  if (search.clients().empty() && search.warm_sets().empty() && !first_deal.empty())
    return fail(errc::not_found, "No wallet address of the records exists on the chain '" + chain.network + "'.");
  provider_pool providers{chain};
  batch_writer writer{store, chain.time};
  WEIR_TRY(auto counts, adopt_deals(chain, search, false, providers, writer));
  if (!search.warm_sets().empty())
    WEIR_CHECK(adopt_later_warm_copies(chain, search, writer, counts));
  WEIR_TRY(const bool is_incomplete, has_unlisted_deals(search));
  counts.has_paused = counts.unknown > 0 || is_incomplete;
  WEIR_TRY(const auto pause, writer.state()->find<cluster::payment_pause>(cluster::payment_pause::key));
  if (pause && pause->value.reason == paused_by_restore && !counts.has_paused)
    writer.batch().erase(pause->value).say(event_kind::payments_resumed, "cluster");
  WEIR_CHECK(writer.commit());
  return counts;
}

} // namespace weir::recovery
