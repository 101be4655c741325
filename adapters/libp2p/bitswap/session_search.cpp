// The searches of a fetch: finding the peers that have a block.
#include "adapters/libp2p/bitswap/session.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

/// Blocks of one fetch that are searched at once. A peer that has one of them is asked for the others too.
constexpr std::size_t max_block_searches = 8;
/// Of the peers that `host::is_familiar` does not know, such as those met in the DHT.
constexpr std::size_t max_strangers_per_round = 16;

} // namespace

fetch_session::search* fetch_session::search_for(const cid& id) {
  const auto found = std::ranges::find(searches_, id, &search::id);
  return found == searches_.end() ? nullptr : &*found;
}

void fetch_session::search_if_stuck(const want& wanted) {
  auto* running = search_for(wanted.id);
  if (running ? running->is_wide : searches_.size() >= max_block_searches)
    return;
  const auto now = loop_.now();
  if (wanted.assigned) {
    const auto last_activity = std::max(wanted.since, sources_[*wanted.assigned].last_block.value_or(wanted.since));
    if (running || is_sink_behind() || now - last_activity < search_delay())
      return;
  } else {
    const auto is_dialing = [](const source& peer) { return peer.state == link_state::dialing; };
    if (candidates(wanted).any() || (now - wanted.since < search_delay() && std::ranges::any_of(sources_, is_dialing)))
      return;
  }
  if (!running)
    running = &searches_.emplace_back(search{wanted.id});
  running->is_wide = !wanted.assigned;
  running->since = now;
  running->rounds = 0;
  start_round(*running);
}

/// Peers remember a want, so the rounds only make up for those that have lost it, and become rare.
void fetch_session::start_round(search& running) {
  running.strangers_left = max_strangers_per_round;
  running.repeat_at = loop_.now() + request_.limits.want_timeout * (1 << std::min(running.rounds, 3U));
  if (running.rounds++ > 0) {
    std::erase_if(running.asked, [this](const peer_id& peer) { return !client_.peers_.contains(peer); });
    for (const auto& peer : running.asked)
      if (running.unanswered.insert(peer).second)
        client_.send(peer, {{running.id, 1, false, true, true}});
  }
  for (const auto& peer : sources_)
    if (peer.state == link_state::up)
      ask(running, peer.info.id);
  if (running.is_wide)
    for (const auto& peer : client_.connected_)
      ask(running, peer);
}

void fetch_session::ask(search& running, const peer_id& peer) {
  const auto index = index_of(peer);
  if (index && (sources_[*index].state == link_state::banned || wants_.at(running.id).asked[*index]))
    return;
  if ((!index && !(running.is_wide && request_.may_ask && request_.may_ask(peer))) || running.asked.contains(peer))
    return;
  if (!index && !client_.host_.is_familiar(peer)) {
    if (running.strangers_left == 0)
      return;
    --running.strangers_left;
  }
  running.asked.insert(peer);
  running.unanswered.insert(peer);
  client_.send(peer, {{running.id, 1, false, true, true}});
}

void fetch_session::on_peer_connected(const peer_id& peer) {
  if (const auto index = index_of(peer); index && sources_[*index].state == link_state::down)
    dial(*index); // It succeeds at once.
  for (auto& running : searches_) {
    running.asked.erase(peer);
    if (!index_of(peer))
      ask(running, peer);
  }
}

std::optional<std::size_t> fetch_session::adopt(const peer_id& peer, const cid& id) {
  auto index = index_of(peer);
  const auto* running = search_for(id);
  if (!running || !running->asked.contains(peer) || (index && sources_[*index].state != link_state::down))
    return index;
  const auto connected = client_.host_.status_of(peer);
  if (connected)
    index = place_of(peer);
  if (connected && index) {
    auto& added = sources_[*index];
    added.state = link_state::up;
    if (connected->outbound)
      added.info.add(connected->remote);
    for (const auto& address : connected->info.addresses)
      added.info.add(address);
  }
  return index;
}

void fetch_session::on_have(const peer_id& peer, const cid& id) {
  const auto found = wants_.find(id);
  const auto index = found == wants_.end() ? std::nullopt : adopt(peer, id);
  if (!index)
    return;
  if (auto* running = search_for(id))
    running->unanswered.erase(peer);
  auto& wanted = found->second;
  wanted.having.set(*index);
  wanted.lacking.reset(*index);
  if (wanted.assigned && !wanted.having[*wanted.assigned]) {
    sources_[*wanted.assigned].suspect = true;
    unassign(wanted);
  }
}

void fetch_session::end_search(const cid& id, const peer_id& sender) {
  const auto running = std::ranges::find(searches_, id, &search::id);
  if (running == searches_.end())
    return;
  for (auto& peer : sources_)
    if (peer.info.id != sender && !peer.last_block && running->unanswered.contains(peer.info.id))
      peer.suspect = true;
  for (const auto& peer : running->asked)
    if (peer != sender)
      client_.cancel(peer, {id});
  searches_.erase(running);
  if (id != reported_)
    return;
  reported_ = {};
  if (!sender.empty() && request_.on_found)
    request_.on_found();
}

void fetch_session::add_provider(const peer_info& provider, std::optional<address_scope> scope) {
  providers_.add(provider, scope);
  advance();
}

void fetch_session::find_more_peers() {
  const auto now = loop_.now();
  const auto is_silent = [this](const peer_id& peer) { return client_.silent_.contains(peer); };
  const auto has_failed = [&](const search& running) {
    const auto& wanted = wants_.at(running.id);
    return running.is_wide && wanted.having.none()
           && (now - running.since >= search_delay() || std::ranges::all_of(running.unanswered, is_silent));
  };
  auto* missing = search_for(reported_);
  if (!missing || !has_failed(*missing)) {
    const auto oldest = std::ranges::find_if(searches_, has_failed);
    if (oldest == searches_.end())
      return;
    missing = &*oldest;
  }
  dial_options how{.value = peer_value::transfer, .background = true, .find_addresses = true};
  for (const auto& provider : providers_.take(now)) {
    how.scope = providers_.scope_of(provider.id).value_or(request_.scope);
    client_.host_.dial(provider, how, [weak = weak_from_this(), id = provider.id](const status& outcome) {
      const auto self = weak.lock();
      if (!self)
        return;
      self->providers_.on_dialed(id, self->loop_.now());
      if (!outcome && !self->dial_failure_)
        self->note_dial_failure(outcome.error());
      if (outcome) // It may have been connected without being asked.
        for (auto& running : self->searches_)
          self->ask(running, id);
      self->advance();
    });
  }
  if (!request_.on_missing || (!reported_.empty() && now - reported_at_ < search_delay()))
    return;
  reported_ = missing->id;
  reported_at_ = now;
  // In a later turn, because the caller may call back into the fetch.
  loop_.wake([weak = weak_from_this(), id = reported_] {
    if (const auto self = weak.lock(); self && self->done_ && self->reported_ == id)
      self->request_.on_missing(id);
  });
}

} // namespace weir::libp2p
