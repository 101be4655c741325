// After a recovery, providers can still publish what the lost node has signed. The deal tracker adopts those deals, so
// that the deal maker does not buy the same copies again.
#include "actors/cluster/consensus/consensus_records.hpp"
#include "actors/deals/tracker/tracker_state.hpp"
#include "actors/deals/tracker/unrecorded_deals.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir {

/// A proposal can be published until its start epoch. The extra day is for a cursor that begins early.
void tracker_state::begin_adoption(epoch read_until) {
  if (const auto pause = d.look()->find<cluster::payment_pause>(cluster::payment_pause::key); pause && *pause)
    adopt_until = read_until + std::max(policy.start_delay, deal_policy{}.start_delay) + epochs_per_day;
}

/// An event that comes from a scanned message may not name its client.
bool tracker_state::may_be_unrecorded(const market_event& e) const {
  if (e.height > adopt_until)
    return false;
  if (e.client != 0)
    return !payer_of(address::from_id(e.client)).empty();
  const auto provider = address::from_id(e.provider);
  return std::ranges::any_of(deals, [&provider](const auto& entry) { return entry.second.provider == provider; });
}

address tracker_state::payer_of(const address& client_id) const {
  for (const auto& [key, id] : client_ids)
    if (id == client_id)
      if (const auto wallet = d.look()->find<wallet_address>(key); wallet && *wallet)
        return key;
  return {};
}

void tracker_state::adopt_unrecorded(const chain_deal& theirs, const match_done& done) {
  const auto payer = payer_of(theirs.client);
  if (payer.empty() || theirs.slashed != no_epoch)
    return done(false);
  const deal_uuid uuid{d.world.uuid()};
  auto build = [this, theirs, payer, uuid](const records::reader& newest) {
    return adopt_chain_deal(newest, theirs, payer, uuid, moment_now());
  };
  d.commits.commit(self, build, [this, theirs, uuid, done](const status& s) {
    if (!s)
      return done(s.error());
    if (const auto known = d.look()->find<piece>(theirs.piece); known && !*known)
      spdlog::warn("deal {} is paid by this node, but its piece {} is unknown and will not be renewed", theirs.id.value,
                   theirs.piece.text());
    reload(uuid);
    const bool is_adopted = deals.contains(uuid);
    if (is_adopted)
      due.mark(uuid);
    done(is_adopted);
  });
}

} // namespace weir
