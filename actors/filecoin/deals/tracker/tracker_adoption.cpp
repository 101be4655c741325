// After a recovery, providers can still publish what the lost node has signed. The deal tracker adopts those deals, so
// that the deal maker does not buy the same copies again.
#include "actors/filecoin/deals/tracker/tracker_state.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/deals/unrecorded_deals.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir {

/// A proposal can be published until its start epoch. The extra day is for a cursor that begins early.
void deal_tracker::begin_adoption(epoch read_until) {
  if (const auto pause = newest()->find<cluster::payment_pause>(cluster::payment_pause::key); pause && *pause)
    adopt_until = read_until + std::max(policy.start_delay, deal_policy{}.start_delay) + epochs_per_day;
}

/// An event that comes from a scanned message may not name its client.
bool deal_tracker::may_be_unrecorded(const market_event& e) const {
  if (e.height > adopt_until)
    return false;
  if (e.client != 0)
    return !payer_of(address::from_id(e.client)).empty();
  const auto provider = address::from_id(e.provider);
  return std::ranges::any_of(deals, [&provider](const auto& entry) { return entry.second.provider == provider; });
}

address deal_tracker::payer_of(const address& client_id) const {
  for (const auto& [key, id] : client_ids)
    if (id == client_id)
      if (const auto wallet = newest()->find<wallet_address>(key); wallet && *wallet)
        return key;
  return {};
}

task<nothing> deal_tracker::adopt_unrecorded(const chain_deal& theirs) {
  const auto payer = payer_of(theirs.client);
  if (payer.empty() || theirs.slashed != no_epoch)
    co_return nothing{};
  const deal_uuid uuid{env().world.uuid()};
  WEIR_AWAIT_CHECK(
      commit([&](const records::reader& state) { return adopt_chain_deal(state, theirs, payer, uuid, moment_now()); }));
  if (const auto known = newest()->find<piece>(theirs.piece); known && !*known)
    spdlog::warn("deal {} is paid by this node, but its piece {} is unknown and will not be renewed", theirs.id.value,
                 theirs.piece.text());
  reload(uuid);
  if (deals.contains(uuid))
    mark(uuid.value);
  co_return nothing{};
}

} // namespace weir
