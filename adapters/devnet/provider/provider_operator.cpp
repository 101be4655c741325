// Providers with the same `operator` setting: like a Curio cluster, they put one endpoint, peer id and owner on chain,
// which are those of the member with the lowest id. Each keeps its own worker, deals and ask.
#include "adapters/devnet/provider/provider.hpp"

#include "adapters/devnet/chain/miner_params.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <algorithm>

namespace weir::devnet {

std::vector<provider*> provider::cluster() {
  auto name = now().operator_name;
  if (name.empty() || !options_.all_providers)
    return {this};
  auto members = options_.all_providers();
  std::erase_if(members, [&](provider* p) { return p != this && p->now().operator_name != name; });
  return members;
}

provider& provider::member_where(const std::function<bool(const provider&)>& wanted) {
  auto members = cluster();
  auto found = std::find_if(members.begin(), members.end(), [&](provider* p) { return wanted(*p); });
  return found == members.end() ? *this : **found;
}

bool provider::has_deal(const uuid& id) const {
  std::lock_guard lock{mutex_};
  return deal_ids_.contains(id);
}

void provider::announce_again() {
  thread_.post([this] {
    address_known_ = false;
    work();
  });
}

void provider::announce_address() {
  if (address_known_)
    return;
  const auto& first = *cluster().front();
  auto at = first.addresses();
  auto endpoint = filecoin::multiaddr::parse(at.swarm.empty() ? at.http : at.swarm);
  auto known = chain_.miner(options_.id);
  auto firsts = &first == this ? known : chain_.miner(first.options().id);
  if (!endpoint || !known || !firsts)
    return;
  std::vector<std::pair<std::uint64_t, bytes>> changes; // method and parameters
  if (known->multiaddrs != std::vector<bytes>{endpoint->data()})
    changes.emplace_back(method::change_multiaddrs, encode_multiaddrs({endpoint->data()}));
  if (auto peer = filecoin::parse_peer_id(at.peer); peer && known->peer_id != at.peer) {
    filecoin::cbor_writer params;
    params.array(1);
    params.byte_string(*peer);
    changes.emplace_back(method::change_peer_id, params.take());
  }
  if (known->owner != firsts->worker) {
    filecoin::cbor_writer params;
    params.addr(firsts->worker);
    changes.emplace_back(method::change_owner, params.take());
  }
  address_known_ = changes.empty();
  if (changes.empty() || under_way(address_))
    return;
  for (auto& [number, params] : changes) {
    filecoin::message m;
    m.to = options_.id;
    m.method = number;
    m.params = std::move(params);
    run_errand(address_, std::move(m));
  }
}

} // namespace weir::devnet
