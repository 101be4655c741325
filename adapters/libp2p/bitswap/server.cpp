#include "adapters/libp2p/bitswap/server.hpp"

#include "adapters/libp2p/core/spare_buffers.hpp"
#include "messages/types/varint.hpp"

namespace weir::libp2p {

namespace {

constexpr std::size_t answer_target_size = 1 << 20, max_wants_per_answer = 128, max_unsent_answers = 2 << 20;
/// A want-have for a block up to this size is answered with the block, as Kubo does.
constexpr std::uint64_t max_block_for_have = 1024;
constexpr std::size_t max_copied_block = 32 << 10;

bool asks_for_more(const bitswap_wire::want& later, const bitswap_wire::want& earlier) {
  if (later.have_only != earlier.have_only)
    return earlier.have_only;
  return later.send_dont_have && !earlier.send_dont_have;
}

} // namespace

void bitswap_server::answer::add_block(bitswap_wire::version version, const cid& id, bytes& block) {
  ++blocks;
  block_bytes += block.size();
  if (block.size() <= max_copied_block)
    return bitswap_wire::put_block(tail, version, id, block);
  bitswap_wire::put_block_head(tail, version, id, block.size());
  parts.push_back(std::exchange(tail, {}));
  parts.push_back(std::exchange(block, {}));
}

void bitswap_server::answer::write_to(stream& out) {
  parts.push_back(std::move(tail));
  std::size_t size = 0;
  for (const auto& part : parts)
    size += part.size();
  if (size == 0)
    return;
  bytes prefix;
  put_varint(prefix, size);
  out.write(std::move(prefix));
  for (auto& part : parts)
    out.write(std::move(part));
}

template <class Step>
auto bitswap_server::resume(const peer_id& peer, Step step) {
  // The server owns its ledgers, so a live ledger implies a live server.
  return [this, peer, weak = std::weak_ptr{peers_.at(peer)}, step](auto&& outcome) {
    if (auto wants = weak.lock())
      step(*this, peer, *wants, outcome);
  };
}

void bitswap_server::on_wants(const peer_id& peer, const bitswap_wire::message& message) {
  auto& wants = peers_[peer];
  if (!wants)
    wants = std::make_shared<ledger>();
  if (message.full) {
    wants->queue.clear();
    wants->unanswered.clear();
    wants->index.clear();
  }
  for (const auto& want : message.wants) {
    if (auto known = wants->index.find(want.id); known != wants->index.end()) {
      auto queued = wants->queue.find(known->second);
      if (!want.cancel && queued != wants->queue.end() && !asks_for_more(want, queued->second))
        continue;
      remove(*wants, want.id);
    }
    if (want.cancel)
      continue;
    if (wants->queue.size() >= options_.max_wants_per_peer) {
      ++stats_.wants_ignored;
      continue;
    }
    position place{-std::int64_t{want.priority}, ++arrivals_};
    wants->queue.emplace(place, want);
    wants->index.emplace(want.id, place);
  }
  serve(peer);
}

void bitswap_server::remove(ledger& wants, const cid& id) {
  auto place = wants.index.extract(id).mapped();
  wants.queue.erase(place);
  wants.unanswered.erase(place);
}

void bitswap_server::recheck() {
  for (const auto& [peer, wants] : peers_) {
    wants->recheck_due = true;
    serve(peer);
  }
}

void bitswap_server::recheck(const peer_id& peer) {
  if (const auto found = peers_.find(peer); found != peers_.end()) {
    found->second->recheck_due = true;
    serve(peer);
  }
}

void bitswap_server::serve(const peer_id& peer) {
  auto& wants = *peers_.at(peer);
  // Between jobs, so that a want whose read was already running is retried too.
  if (!wants.busy && wants.queue.empty() && std::exchange(wants.recheck_due, false))
    wants.queue.swap(wants.unanswered);
  if (wants.busy || wants.queue.empty())
    return;
  wants.busy = true;
  if (!wants.out || !wants.out->writable()) {
    auto opened = [](bitswap_server& self, const peer_id& id, ledger& waiting, const result<stream_ptr>& out) {
      if (!out || !(*out)->writable())
        return self.on_disconnected(id);
      waiting.out = *out;
      waiting.busy = false;
      self.serve(id);
    };
    return host_.open_stream(peer, bitswap_wire::protocols(), resume(peer, opened));
  }
  batch next;
  for (auto want = wants.queue.begin(); want != wants.queue.end() && next.size() < max_wants_per_answer; ++want)
    next.emplace_back(*want);
  auto deliver = resume(peer, [](bitswap_server& self, const peer_id& id, ledger& waiting, answer& ready) {
    self.send(id, waiting, ready);
  });
  workers_.submit([&options = options_, peer, version = bitswap_wire::version_of(wants.out->protocol()),
                   next = std::move(next), deliver]() -> loop::task {
    return [deliver, ready = read_blocks(options, peer, version, next)]() mutable { deliver(ready); };
  });
}

bitswap_server::answer bitswap_server::read_blocks(const bitswap_options& options, const peer_id& peer,
                                                   bitswap_wire::version version, const batch& wants) {
  auto block = spare_buffers::shared().take(answer_target_size);
  answer out;
  bool presences = version == bitswap_wire::version::v1_2;
  for (const auto& [place, want] : wants) {
    if (out.block_bytes >= answer_target_size)
      break;
    const bool allowed = options.source && options.may_serve && want.id.hash_code() != hash_code::identity
                         && options.may_serve(peer, want.id);
    bool available = allowed;
    if (available && presences && want.have_only) {
      auto size = options.source->size_of(want.id);
      available = size.ok();
      if (size && *size > max_block_for_have) {
        bitswap_wire::put_presence(out.tail, {want.id, true});
        out.served.push_back(place);
        continue;
      }
    }
    if (available && options.source->get(want.id, block) && block.size() <= max_block_size) {
      out.add_block(version, want.id, block);
      out.served.push_back(place);
      continue;
    }
    if (allowed && options.on_missing && options.on_missing(peer, want.id)) {
      out.awaited.push_back(place);
      continue;
    }
    out.missing.push_back(place);
    if (presences && want.send_dont_have)
      bitswap_wire::put_presence(out.tail, {want.id, false});
  }
  spare_buffers::shared().put(std::move(block));
  return out;
}

void bitswap_server::send(const peer_id& peer, ledger& wants, answer& ready) {
  for (const auto& place : ready.served)
    if (auto done = wants.queue.extract(place))
      wants.index.erase(done.mapped().id);
  for (const auto& place : ready.missing) {
    if (auto missing = wants.queue.extract(place)) {
      missing.mapped().send_dont_have = false;
      wants.unanswered.insert(std::move(missing));
    }
  }
  for (const auto& place : ready.awaited)
    if (auto awaited = wants.queue.extract(place))
      wants.unanswered.insert(std::move(awaited));
  while (wants.unanswered.size() > options_.max_wants_per_peer / 2) // a recheck leaves room for new wants
    remove(wants, cid{wants.unanswered.rbegin()->second.id});
  stats_.blocks_sent += ready.blocks;
  stats_.bytes_sent += ready.block_bytes;
  if (ready.blocks > 0)
    host_.mark(peer, peer_value::transfer);
  ready.write_to(*wants.out);
  auto drained = [](bitswap_server& self, const peer_id& id, ledger& waiting, const status& sent) {
    if (!sent) // the peer stalled or reset the stream, and must ask again
      return self.on_disconnected(id);
    waiting.busy = false;
    self.serve(id);
  };
  wants.out->when_drained(max_unsent_answers, resume(peer, drained));
}

} // namespace weir::libp2p
