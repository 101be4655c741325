// Looking up a peer that has no addresses, or whose addresses have failed.
#include "adapters/libp2p/host/swarm.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

/// Peers whose given addresses have failed get half of these, because most of them are simply gone.
constexpr std::size_t max_peer_searches = 64;
/// A lookup is repeated if it found other addresses, and those failed too.
constexpr unsigned max_lookups_per_dial = 3;

} // namespace

void swarm::set_peer_finder(peer_finder finder) {
  if (!finder)
    return set_address_finder({});
  set_address_finder(
      [find = std::move(finder)](const peer_info& peer, auto found) { find(peer.id, std::move(found)); });
}

void swarm::set_address_finder(address_finder finder) {
  finder_ = std::move(finder);
  for (auto& [peer, callers] : std::exchange(searches_, {}))
    for (auto& search : callers)
      complete<void>(std::move(search.done), shutdown_error());
}

void swarm::dial_or_find(const peer_info& peer, const dial_options& how, handler<void> done) {
  auto known = peer;
  for (const auto& address : store_.addresses_of(peer.id).addresses)
    if (in_scope(address, how.scope))
      known.add_candidate(address);
  if (known.addresses.empty() && finder_)
    return find_and_dial({std::move(known), how, std::move(done)});
  dial_with(known, how,
            [this, known, how, is_bare = peer.addresses.empty(), done = std::move(done)](const status& outcome) {
              if (!outcome && finder_ && outcome.error().code != errc::cancelled && (is_bare || admit_lookup(known.id)))
                find_and_dial({known, how, done, outcome.error()});
              else
                done(outcome);
            });
  // An address that a peer has left is often silent. What this lookup finds joins the running dial.
  if (const auto dial = dials_.find(peer.id); dial != dials_.end() && !dial->second->lookup_delay.active())
    dial->second->lookup_delay.start(options.limits.connect_timeout / 2, [this, known, how] {
      if (finder_ && admit_lookup(known.id))
        find_and_dial({known, how, [](const status&) {}});
    });
}

bool swarm::admit_lookup(const peer_id& peer) {
  return searches_.contains(peer)
         || (searches_.size() < max_peer_searches / 2 && store_.begin_lookup(peer, loop.now()));
}

void swarm::find_and_dial(address_search search) {
  const auto failed = search.tried;
  if (searches_.size() >= max_peer_searches && !searches_.contains(failed.id))
    return complete<void>(std::move(search.done), fail(errc::overloaded, "Too many peers are being looked up.", {},
                                                       std::to_string(max_peer_searches)));
  ++search.lookups;
  auto& callers = searches_[failed.id];
  callers.push_back(std::move(search));
  if (callers.size() > 1)
    return;
  finder_(failed, [this, id = failed.id](std::vector<multiaddr> addresses) {
    loop.wake([this, id, found = std::move(addresses)] {
      if (const auto ended = searches_.extract(id))
        for (auto& caller : ended.mapped())
          dial_found(std::move(caller), found);
    });
  });
}

void swarm::dial_found(address_search search, const std::vector<multiaddr>& addresses) {
  auto& tried = search.tried.addresses;
  peer_info found{search.tried.id, {}};
  for (const auto& address : addresses)
    if (std::ranges::count(tried, address) == 0)
      found.add_candidate(address);
  if (found.addresses.empty() && !peers_.contains(found.id))
    return search.done(
        search.failure.value_or(fail(errc::unreachable, "Routing has no address for the peer.", found.id.text())));
  tried.insert(tried.end(), found.addresses.begin(), found.addresses.end());
  dial_with(found, search.how, [this, search](const status& outcome) mutable {
    if (outcome)
      return search.done(outcome);
    search.failure = search.failure.value_or(outcome.error());
    const bool is_in_backoff = outcome.error().code == errc::overloaded;
    if (finder_ && (is_address_failure(outcome) || is_in_backoff) && search.lookups < max_lookups_per_dial)
      find_and_dial(std::move(search));
    else
      search.done(*search.failure);
  });
}

} // namespace weir::libp2p
