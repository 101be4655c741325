#include "adapters/libp2p/bitswap/client.hpp"

#include "adapters/libp2p/bitswap/session.hpp"
#include "adapters/libp2p/core/spare_buffers.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

/// Beyond the window of a fetch, reading from a peer pauses above the first margin. Reads that were already pending are
/// dropped above the second.
constexpr std::size_t pause_margin = 8 << 20, drop_margin = 32 << 20;
constexpr std::size_t block_overhead = 512;  ///< charged for each block, so that tiny ones cannot evade those limits
constexpr std::size_t max_wrong_blocks = 16; ///< more than good ones
constexpr std::size_t remembered_requests = 4096, max_unsent_wants = 4096;
/// Kubo keeps 1024 wants for a peer and ignores the rest.
constexpr std::size_t max_wants_at_peer = 960;

} // namespace

fetch_id bitswap_client::start(fetch_request request, handler<fetch_progress> done) {
  auto id = ++last_id_;
  std::optional<error> refusal;
  if (closed_)
    refusal = shutdown_error();
  else if (!request.on_block && (request.root.empty() || !request.sink))
    refusal = fail(errc::invalid_argument, "A fetch needs a root CID and a sink.");
  else if (sessions_.size() >= options_.max_fetches)
    refusal = fail(errc::overloaded, "Too many fetches are running.", {}, std::to_string(options_.max_fetches));
  if (refusal) {
    host_.event_loop().wake([done = std::move(done), reason = *refusal] { done(reason); });
    return id;
  }
  if (sessions_.empty()) // A block that was requested twice has been counted twice.
    for (const auto& [peer, state] : peers_)
      state->awaited = 0;
  auto session = sessions_[id] = std::make_shared<fetch_session>(*this, id, std::move(request), std::move(done));
  session->start();
  return id;
}

std::shared_ptr<fetch_session> bitswap_client::find(fetch_id id) const {
  auto found = sessions_.find(id);
  return found == sessions_.end() ? nullptr : found->second;
}

std::vector<std::shared_ptr<fetch_session>> bitswap_client::all_sessions() const {
  std::vector<std::shared_ptr<fetch_session>> out;
  out.reserve(sessions_.size());
  for (const auto& [id, session] : sessions_)
    out.push_back(session);
  return out;
}

void bitswap_client::close() {
  closed_ = true;
  for (const auto& session : all_sessions())
    session->finish(shutdown_error());
  peers_.clear();
}

std::size_t bitswap_client::wants_per_fetch() const {
  return std::max<std::size_t>(1, max_wants_at_peer / std::max<std::size_t>(1, sessions_with_sources_));
}

void bitswap_client::send(const peer_id& peer, std::vector<bitswap_wire::want> wants) {
  auto& to = peers_[peer];
  if (!to)
    to = std::make_shared<remote>();
  for (auto& want : wants) {
    if (to->requested.size() >= remembered_requests)
      to->requested_earlier = std::exchange(to->requested, {});
    to->requested.insert(std::hash<cid>{}(want.id));
    if (want.cancel)
      to->awaited -= std::min<std::size_t>(to->awaited, 1);
    else if (!want.have_only)
      ++to->awaited;
    if (to->unsent.size() < max_unsent_wants)
      to->unsent.push_back(std::move(want));
  }
  flush(peer);
}

void bitswap_client::flush(const peer_id& peer) {
  const auto& to = peers_.at(peer);
  if (to->out && to->out->writable()) {
    bytes message;
    bitswap_wire::put_wants(message, std::exchange(to->unsent, {}));
    return to->out->write_message(std::move(message));
  }
  if (std::exchange(to->opening, true))
    return;
  host_.open_stream(peer, bitswap_wire::protocols(), [this, peer, weak = std::weak_ptr{to}](const auto& opened) {
    auto waiting = weak.lock(); // the client owns it, so the client is alive too
    if (!waiting)
      return;
    if (!opened || !(*opened)->writable())
      return on_disconnected(peer);
    waiting->opening = false;
    waiting->out = *opened;
    flush(peer);
  });
}

void bitswap_client::cancel(const peer_id& peer, const std::vector<cid>& ids) {
  std::vector<bitswap_wire::want> cancels;
  for (const auto& id : ids)
    if (std::ranges::none_of(sessions_, [&](const auto& entry) { return entry.second->wants(id); }))
      cancels.push_back({id, 0, true});
  if (!cancels.empty() && peers_.contains(peer))
    send(peer, std::move(cancels));
}

void bitswap_client::on_disconnected(const peer_id& peer) {
  if (auto gone = peers_.extract(peer))
    for (auto& read : gone.mapped()->paused)
      host_.event_loop().wake(std::move(read));
  for (const auto& session : all_sessions())
    session->on_peer_lost(peer, false);
}

void bitswap_client::update_peer(const peer_id& peer) {
  const auto is_bitswap = [](const std::string& protocol) { return protocol.starts_with("/ipfs/bitswap"); };
  if (const auto state = host_.status_of(peer); !state || std::ranges::none_of(state->protocols, is_bitswap)) {
    connected_.erase(peer);
    silent_.erase(peer);
  } else if (connected_.insert(peer).second) {
    for (const auto& session : all_sessions())
      session->on_peer_connected(peer);
  }
}

void bitswap_client::drop_peer(const peer_id& peer) {
  ++stats_.peers_dropped;
  for (const auto& session : all_sessions())
    session->on_peer_lost(peer, true);
  host_.disconnect(peer);
}

void bitswap_client::when_ready_to_read(const peer_id& peer, loop::task read) {
  auto from = peers_.find(peer);
  if (from != peers_.end() && from->second->held_bytes > fetch_window_bytes() + pause_margin)
    from->second->paused.push_back(std::move(read));
  else
    read();
}

/// Counts the message against its sender until its last block has been stored, on whichever thread that happens.
std::shared_ptr<const bytes> bitswap_client::hold(const std::shared_ptr<remote>& from, bytes message,
                                                  std::size_t blocks) {
  auto size = message.size() + blocks * block_overhead;
  from->held_bytes += size;
  return {new bytes{std::move(message)}, [&loop = host_.event_loop(), weak = std::weak_ptr{from}, size](bytes* held) {
            spare_buffers::shared().put(std::move(*held));
            delete held;
            loop.wake([weak, size] {
              auto sender = weak.lock();
              if (!sender)
                return;
              sender->held_bytes -= size;
              if (sender->held_bytes <= fetch_window_bytes() + pause_margin)
                for (const auto& read : std::exchange(sender->paused, {}))
                  read();
            });
          }};
}

void bitswap_client::on_message(const peer_id& peer, bytes message, bitswap_wire::message decoded) {
  silent_.erase(peer);
  auto from = peers_.find(peer);
  if (from == peers_.end()) // nothing was requested from it
    return;
  auto& awaited = from->second->awaited;
  awaited -= std::min(awaited, decoded.blocks.size() + decoded.presences.size());
  if (!decoded.blocks.empty() && from->second->held_bytes <= fetch_window_bytes() + drop_margin) {
    auto held = hold(from->second, std::move(message), decoded.blocks.size());
    hasher_.add(decoded.blocks, awaited > 0, [weak = weak_from_this(), peer, held](auto blocks, auto ids) {
      if (auto self = weak.lock())
        self->on_blocks(peer, held, blocks, ids);
    });
  }
  if (decoded.presences.empty())
    return;
  for (const auto& session : all_sessions()) {
    for (const auto& presence : decoded.presences)
      if (presence.have)
        session->on_have(peer, presence.id);
      else
        session->on_dont_have(peer, presence.id);
    session->advance();
  }
}

void bitswap_client::on_blocks(const peer_id& peer, const std::shared_ptr<const bytes>& message,
                               std::span<const bitswap_wire::block> blocks, std::span<const cid> ids) {
  auto sessions = all_sessions();
  auto found = peers_.find(peer);
  auto from = found == peers_.end() ? std::make_shared<remote>() : found->second;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    auto hash = std::hash<cid>{}(ids[i]);
    bool expected = from->requested.contains(hash) || from->requested_earlier.contains(hash);
    for (const auto& session : sessions)
      expected = session->on_block(peer, ids[i], message, blocks[i].data) || expected;
    if (!expected)
      ++from->wrong_blocks;
    else if (from->wrong_blocks > 0)
      --from->wrong_blocks;
    ++stats_.blocks_received;
    stats_.bytes_received += blocks[i].data.size();
  }
  if (from->wrong_blocks > max_wrong_blocks && found != peers_.end())
    drop_peer(peer);
  for (const auto& session : sessions)
    session->advance();
}

} // namespace weir::libp2p
