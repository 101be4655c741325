// The sources of a retrieval session: its origins, the operator's gateways, and the providers that routing finds.
#include "adapters/ipfs/retrieval_session.hpp"

#include <algorithm>

namespace weir::ipfs {

libp2p::address_scope retrieval_session::scope_for(bool by_operator) const {
  return by_operator || context_.options.private_origins ? libp2p::address_scope::any
                                                         : libp2p::address_scope::public_only;
}

std::vector<libp2p::peer_info> retrieval_session::add_origins(const std::vector<std::string>& origins,
                                                              libp2p::address_scope scope, bool is_named) {
  constexpr std::size_t max_peers = 256;
  const auto& options = context_.options;
  const auto may_dial = [&](const libp2p::peer_id& peer) {
    return options.host != nullptr && peer != options.host->info().id
           && (by_operator_ || !options.is_cluster_member || !options.is_cluster_member(peer));
  };
  std::vector<libp2p::peer_info> peers;
  for (const auto& text : origins) {
    const auto parsed = origin::parse(text);
    if (!parsed)
      continue;
    if (!parsed->peer) {
      add_provider({parsed->gateway, scope}, is_named);
    } else if (const auto known = std::ranges::find(peers, parsed->peer->id, &libp2p::peer_info::id);
               known != peers.end()) {
      for (const auto& address : parsed->peer->addresses)
        known->add_candidate(address);
    } else if (peers.size() < max_peers && may_dial(parsed->peer->id)) {
      peers.push_back(*parsed->peer);
    }
  }
  return peers;
}

void retrieval_session::add_provider(const http_endpoint& endpoint, bool is_named) {
  const auto known = std::ranges::find(providers_, endpoint, &provider::endpoint);
  if (known == providers_.end() && providers_.size() < max_providers)
    providers_.push_back({endpoint, is_named});
  else if (known != providers_.end() && now() - known->active_at >= 3 * limits_.want_timeout)
    known->has_failed = false; // It may be back.
}

void retrieval_session::on_peers_lack(const cid& id) {
  auto* block = find(id);
  if (block == nullptr)
    return;
  block->peers_lack = true;
  if (is_open_race(*block))
    find_sources(*block);
  schedule();
}

/// Many providers announce only roots, so the root is looked up too.
void retrieval_session::find_sources(wanted_block& block) {
  constexpr std::chrono::seconds lookup_interval{20};
  if (origins_only_ || (block.looked_up_at && now() - *block.looked_up_at < lookup_interval))
    return;
  for (const auto& url : context_.options.gateways)
    add_provider({url, libp2p::address_scope::any}, true);
  block.looked_up_at = now();
  start_lookup(block.id, block.id == root_ ? root_lookup_ : block_lookup_);
  if (block.id != root_ && now() >= next_root_lookup_) {
    next_root_lookup_ = now() + lookup_interval;
    start_lookup(root_, root_lookup_);
  }
}

void retrieval_session::start_lookup(const cid& id, std::stop_source& stop) {
  stop.request_stop();
  const auto found = [weak = weak_from_this()](const std::vector<std::string>& origins, bool is_local) {
    if (const auto self = weak.lock())
      self->on_providers(origins, is_local);
  };
  stop = context_.find_providers(id, found);
}

bool retrieval_session::is_looking_up() const {
  const auto is_running = [](const std::stop_source& lookup) {
    return lookup.stop_possible() && !lookup.stop_requested();
  };
  return is_running(block_lookup_) || is_running(root_lookup_);
}

void retrieval_session::on_providers(const std::vector<std::string>& origins, bool is_local) {
  // The operator's right to private addresses does not pass to what a public router says.
  for (const auto& peer : add_origins(origins, scope_for(by_operator_ && is_local), false)) {
    if (is_local && local_peers_.size() < max_providers)
      local_peers_.insert(peer.id);
    peer_misses_ = 0;
    peer_found_at_ = now();
    if (bitswap_fetch_)
      context_.options.bitswap->add_provider(*bitswap_fetch_, peer,
                                             scope_for(by_operator_ && (is_local || local_peers_.contains(peer.id))));
  }
  schedule();
}

/// Without a swarm no source can turn up after routing has answered, so a want fails before its timeout.
void retrieval_session::search_without_peers() {
  const auto usable = usable_providers(false);
  const auto stuck = std::ranges::find_if(wants_, [&](const auto& block) { return (usable & ~block.lacking).none(); });
  if (stuck == wants_.end()) {
    if (!wants_.empty() && is_stalled() && silence() >= limits_.want_timeout)
      find_sources(wants_.front());
    return;
  }
  if (!stuck->looked_up_at)
    find_sources(*stuck);
  if (is_looking_up() || is_consumer_busy() || (usable_providers(true) & ~stuck->lacking).any())
    return;
  fail_want(cid{stuck->id},
            fail(errc::not_found,
                 "Neither this node nor a gateway has this block. Start the node with --swarm to ask peers.",
                 stuck->id.text()));
}

} // namespace weir::ipfs
