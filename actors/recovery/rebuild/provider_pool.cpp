#include "actors/recovery/rebuild/provider_pool.hpp"

#include "actors/model/deals/provider_rules.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "actors/model/warm/account_rules.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::recovery {

status provider_pool::add(const address& id) {
  if (providers_.contains(id))
    return {};
  WEIR_TRY(auto entry, from_.get_miner(id));
  provider record;
  record.id = id;
  auto endpoint = endpoint_for(with_chain_entry(record, entry));
  providers_.emplace(id, known_provider{std::move(entry), std::move(endpoint)});
  return {};
}

void provider_pool::add_warm(const cid& piece_id, const listed_copy& copy) {
  const auto id = copy.in->set.provider_account.to_filecoin();
  auto& known = providers_[id];
  known.endpoint = {id, {}};
  if (auto reached_at = warm::multiaddr_of(copy.in->provider.url); !reached_at.empty())
    known.endpoint.multiaddrs.push_back(std::move(reached_at));
  add_warm_copy(id, piece_id, copy.stored.piece, copy.size);
}

std::vector<address> provider_pool::ranked(std::span<const chain_deal> deals) const {
  std::vector<address> ids;
  for (const bool active : {true, false})
    for (const auto& d : deals)
      if ((d.sector_start != no_epoch) == active && std::ranges::find(ids, d.provider) == ids.end())
        ids.push_back(d.provider);
  std::ranges::stable_partition(ids, vaults::is_vault_address);
  std::ranges::stable_partition(ids, [this](const address& id) { return !is_suspect(id); });
  std::ranges::stable_partition(ids, [this](const address& id) { return !is_down(id); });
  return ids;
}

std::vector<provider_endpoint> provider_pool::endpoints(std::span<const chain_deal> deals) const {
  std::vector<provider_endpoint> found;
  for (const auto& id : ranked(deals))
    found.push_back(providers_.at(id).endpoint);
  return found;
}

error provider_pool::blame(const address& id, error why) {
  suspect(id);
  return fail(errc::unreachable, vaults::source_name(id) + ": " + std::move(why.message));
}

} // namespace weir::recovery
