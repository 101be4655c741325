// The clock and the network half of raft_driver.
#include "adapters/raft/raft_io.hpp"

namespace weir::cluster {

namespace {

constexpr std::size_t max_packet_entry_bytes = 4U << 20U;

/// libraft frees the entries of a message as one array and one batch.
raft_entry* make_raft_entries(const std::vector<raft_record>& records) {
  if (records.empty())
    return nullptr;
  std::size_t size = 0;
  for (const auto& record : records)
    size += record.data.size();
  auto* batch = static_cast<char*>(raft_malloc(size));
  auto* entries = static_cast<raft_entry*>(raft_calloc(records.size(), sizeof(raft_entry)));
  size = 0;
  for (std::size_t i = 0; i < records.size(); ++i) {
    const auto& [term, type, data] = records[i];
    entries[i] = {term, type, {batch + size, data.size()}, batch};
    size += data.copy(batch + size, data.size());
  }
  return entries;
}

} // namespace

result<raft_packet> decode_raft_packet(std::string_view data) {
  auto packet = records::decode<raft_packet>(data);
  auto is_valid = [&](const raft_record& e) {
    return (e.type == RAFT_COMMAND || e.type == RAFT_CHANGE) && e.term > 0 && e.term <= packet->term && !e.data.empty();
  };
  if (!packet || packet->type < RAFT_IO_APPEND_ENTRIES || packet->type > RAFT_IO_TIMEOUT_NOW
      || !std::ranges::all_of(packet->entries, is_valid)
      || (packet->type == RAFT_IO_INSTALL_SNAPSHOT
          && (packet->snapshot.index == 0 || packet->snapshot.term == 0 || packet->snapshot.servers.empty())))
    return fail(errc::protocol, "A Raft message is malformed.");
  return packet;
}

std::vector<log_server> servers_of(const raft_configuration& configuration) {
  std::vector<log_server> servers;
  for (const auto& server : std::span{configuration.servers, configuration.n})
    servers.push_back({server.address, server.role == RAFT_VOTER});
  return servers;
}

raft_driver::raft_driver(const raft_options& options, std::function<void(const member_id&, std::string)> send)
    : options_{options}, send_{std::move(send)}, random_{options.seed + options.clock()} {
  io.version = 1;
  io.impl = this;
  io.init = [](raft_io*, raft_id, const char*) { return 0; };
  io.start = [](raft_io* io, unsigned, raft_io_tick_cb tick, raft_io_recv_cb receive) {
    of(io).on_tick_ = tick;
    of(io).on_message_ = receive;
    return 0;
  };
  // The library has stopped by now, so the callbacks only release memory.
  io.close = [](raft_io* io, raft_io_close_cb done) {
    for (const auto& complete : std::exchange(of(io).completions_, {}))
      complete();
    done(io);
  };
  io.send = [](raft_io* io, raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
    of(io).send(*message);
    if (done != nullptr)
      of(io).completions_.emplace_back([request, done] { done(request, 0); });
    return 0;
  };
  io.time = [](raft_io* io) -> raft_time { return of(io).now(); };
  io.random = [](raft_io* io, int min, int max) {
    return static_cast<int>(of(io).random(static_cast<unsigned>(min), static_cast<unsigned>(max)));
  };
  bind_storage();
}

/// The offset makes a time of 0 lie in the distant past.
std::uint64_t raft_driver::now() const {
  return options_.clock() + 1'000'000'000;
}

bool raft_driver::is_responsive(const member_id& peer) const {
  const auto found = heard_.find(peer);
  return found != heard_.end() && now() - found->second < 2ULL * options_.election_timeout_ms;
}

void raft_driver::send(const raft_message& message) {
  if (message.server_address == nullptr || failure)
    return;
  const member_id to{message.server_address};
  raft_packet p;
  p.type = message.type;
  switch (message.type) {
  case RAFT_IO_APPEND_ENTRIES: {
    const auto& m = message.append_entries;
    p.term = m.term;
    p.index = m.prev_log_index;
    p.log_term = m.prev_log_term;
    p.commit = m.leader_commit;
    // libraft offers everything that the follower lacks, in every heartbeat. The follower rejects the message after a
    // shortened one, and the leader then continues from there.
    std::size_t size = is_responsive(to) ? 0 : max_packet_entry_bytes;
    for (unsigned i = 0; i < m.n_entries && size < max_packet_entry_bytes; ++i) {
      const auto& e = m.entries[i];
      p.entries.push_back({e.term, e.type, {static_cast<const char*>(e.buf.base), e.buf.len}});
      size += e.buf.len;
    }
    break;
  }
  case RAFT_IO_APPEND_ENTRIES_RESULT: {
    // libraft reports its last stored entry, which the leader counts as a match. It may be a deposed leader's.
    const auto& m = message.append_entries_result;
    p.term = m.term;
    p.rejected = m.rejected;
    p.index = m.rejected == 0 ? std::min<std::uint64_t>(m.last_log_index, verified_) : m.last_log_index;
    break;
  }
  case RAFT_IO_REQUEST_VOTE:
    p.term = message.request_vote.term;
    p.index = message.request_vote.last_log_index;
    p.log_term = message.request_vote.last_log_term;
    p.disrupt = message.request_vote.disrupt_leader;
    p.pre_vote = message.request_vote.pre_vote;
    break;
  case RAFT_IO_REQUEST_VOTE_RESULT:
    p.term = message.request_vote_result.term;
    p.granted = message.request_vote_result.vote_granted;
    p.pre_vote = message.request_vote_result.pre_vote == raft_tribool_true;
    break;
  case RAFT_IO_INSTALL_SNAPSHOT: {
    const auto& m = message.install_snapshot;
    p.term = m.term;
    p.snapshot = records::decode<raft_checkpoint>({static_cast<const char*>(m.data.base), m.data.len}).value_or({});
    break;
  }
  default:
    p.term = message.timeout_now.term;
    p.index = message.timeout_now.last_log_index;
    p.log_term = message.timeout_now.last_log_term;
  }
  send_(to, records::encode(p));
}

void raft_driver::deliver(const member_id& from, const raft_packet& p) {
  heard_[from] = now();
  raft_message message{};
  message.type = p.type;
  message.server_id = raft_id_of(from);
  message.server_address = from.c_str();
  switch (p.type) {
  case RAFT_IO_APPEND_ENTRIES:
    verified_ = p.index + p.entries.size();
    message.append_entries = {p.term,
                              p.index,
                              p.log_term,
                              std::min(p.commit, verified_),
                              make_raft_entries(p.entries),
                              static_cast<unsigned>(p.entries.size())};
    break;
  case RAFT_IO_APPEND_ENTRIES_RESULT:
    message.append_entries_result = {p.term, p.rejected, p.index};
    break;
  case RAFT_IO_REQUEST_VOTE:
    message.request_vote = {p.term, message.server_id, p.index, p.log_term, p.disrupt, p.pre_vote};
    break;
  case RAFT_IO_REQUEST_VOTE_RESULT:
    message.request_vote_result = {p.term, p.granted, TO_RAFT_TRIBOOL(p.pre_vote)};
    break;
  case RAFT_IO_INSTALL_SNAPSHOT: {
    const auto& s = p.snapshot;
    verified_ = s.index;
    message.install_snapshot = {p.term, s.index, s.term, {}, s.servers_index, make_raft_buffer(records::encode(s))};
    for (const auto& server : s.servers)
      raft_configuration_add(&message.install_snapshot.conf, raft_id_of(server.id), server.id.c_str(),
                             server.voter ? RAFT_VOTER : RAFT_STANDBY);
    break;
  }
  default:
    message.timeout_now = {p.term, p.index, p.log_term};
  }
  on_message_(&io, &message);
}

} // namespace weir::cluster
