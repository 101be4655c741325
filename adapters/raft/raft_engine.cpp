#include "adapters/raft/raft_engine.hpp"

namespace weir::cluster {

namespace {

constexpr std::size_t max_packet_entry_bytes = 4U << 20U;
constexpr unsigned max_entries_in_flight = 1024;
constexpr unsigned char vote_message_version = 2; ///< the first that tells a pre-vote from a vote

raft_event event_of(raft_event_type type) {
  raft_event event{};
  event.type = type;
  return event;
}

/// The event that gets the result takes it over.
raft_configuration make_configuration(const std::vector<log_server>& servers) {
  raft_configuration made{};
  for (const auto& [id, voter] : servers)
    raft_configuration_add(&made, raft_id_of(id), id.c_str(), voter ? RAFT_VOTER : RAFT_STANDBY);
  return made;
}

/// libraft only reads the data, and only that of a configuration.
raft_entry entry_view(std::uint64_t term, std::uint16_t type, std::string_view data, void* batch) {
  return {term, static_cast<raft_entry_type>(type), {const_cast<char*>(data.data()), data.size()}, batch};
}

} // namespace

result<raft_packet> decode_raft_packet(std::string_view data) {
  auto packet = records::decode<raft_packet>(data);
  auto is_valid = [&](const raft_record& e) {
    return (e.type == RAFT_COMMAND || e.type == RAFT_CHANGE) && e.term > 0 && e.term <= packet->term && !e.data.empty();
  };
  if (!packet || packet->type < RAFT_APPEND_ENTRIES || packet->type > RAFT_TIMEOUT_NOW
      || !std::ranges::all_of(packet->entries, is_valid)
      || (packet->type == RAFT_APPEND_ENTRIES && (packet->index == 0) != (packet->log_term == 0))
      || (packet->type == RAFT_INSTALL_SNAPSHOT
          && (packet->snapshot.index == 0 || packet->snapshot.term == 0 || packet->snapshot.servers.empty())))
    return fail(errc::protocol, "A Raft message is malformed.");
  return packet;
}

raft_engine::raft_engine(const raft_options& options, const replicated_log::callbacks& owner, raft_store& store,
                         unsigned seed)
    : options_{options}, owner_{owner}, store_{store} {
  raft_init(&raft_, nullptr, nullptr, raft_id_of(options.self), options.self.c_str());
  raft_seed(&raft_, seed);
  raft_set_election_timeout(&raft_, options.election_timeout_ms);
  raft_set_heartbeat_timeout(&raft_, heartbeat_ms());
  raft_set_install_snapshot_timeout(&raft_, 3 * options.election_timeout_ms);
  raft_set_max_inflight_entries(&raft_, max_entries_in_flight);
  raft_set_pre_vote(&raft_, true);
}

status raft_engine::start(const std::vector<log_server>& servers) {
  std::vector<raft_entry> entries;
  for (auto index = store_.first(); index <= store_.last(); ++index)
    entries.push_back(entry_view(store_.term_at(index), RAFT_COMMAND, {}, nullptr));
  const auto& from = store_.checkpoint();
  raft_snapshot_metadata snapshot{from.index, from.term, make_configuration(servers), from.index};
  auto event = event_of(RAFT_START);
  event.start = {store_.vote().term, store_.vote().voted_for, from.index == 0 ? nullptr : &snapshot,
                 store_.first(),     entries.data(),          static_cast<unsigned>(entries.size())};
  return step(event);
}

status raft_engine::receive(const member_id& from, const raft_packet& p) {
  heard_[from] = options_.clock();
  raft_message message{};
  message.type = static_cast<raft_message_type>(p.type);
  message.server_id = raft_id_of(from);
  message.server_address = from.c_str();
  std::vector<raft_entry> entries;
  switch (message.type) {
  case RAFT_APPEND_ENTRIES:
    // libraft frees the batch, unless it passes entries on to be stored.
    for (const auto& [term, type, data] : p.entries)
      entries.push_back(entry_view(term, type, data, entries.empty() ? raft_malloc(1) : entries.front().batch));
    message.append_entries = {
        0, p.term, p.index, p.log_term, p.commit, entries.data(), static_cast<unsigned>(entries.size())};
    break;
  case RAFT_APPEND_ENTRIES_RESULT:
    message.append_entries_result = {0, p.term, p.rejected, p.index, 0, 0};
    break;
  case RAFT_REQUEST_VOTE:
    message.request_vote = {vote_message_version, p.term,    message.server_id, p.index,
                            p.log_term,           p.disrupt, p.pre_vote};
    break;
  case RAFT_REQUEST_VOTE_RESULT:
    message.request_vote_result = {vote_message_version, p.term, p.granted, p.pre_vote, 0, 0};
    break;
  case RAFT_INSTALL_SNAPSHOT:
    message.install_snapshot = {
        0, p.term, p.snapshot.index, p.snapshot.term, make_configuration(p.snapshot.servers), p.snapshot.index, {}};
    break;
  case RAFT_TIMEOUT_NOW:
    message.timeout_now = {0, p.term, p.index, p.log_term};
  }
  auto event = event_of(RAFT_RECEIVE);
  event.receive.message = &message;
  return step(event, &p);
}

/// At each timeout, a leader goes back to probing the followers that have not answered since the previous one.
status raft_engine::time_out() {
  if (!is_leader() && !is_election_due())
    clock_offset_ += raft_timeout(&raft_) - now();
  may_probe_ = true;
  return step_and_reach_all(event_of(RAFT_TIMEOUT));
}

status raft_engine::compact(raft_checkpoint checkpoint, unsigned trailing) {
  auto event = event_of(RAFT_SNAPSHOT);
  event.snapshot = {{checkpoint.index, checkpoint.term, {}, 0}, trailing};
  store_.set_checkpoint(std::move(checkpoint), trailing);
  return step(event);
}

/// A follower that is being probed would otherwise get the entry only with the next heartbeat.
status raft_engine::submit(raft_entry_type type, std::string_view data) {
  auto entry = entry_view(store_.vote().term, type, data, this); // libraft requires a batch, and does not free it
  auto event = event_of(RAFT_SUBMIT);
  event.submit = {&entry, 1};
  return std::exchange(may_probe_, false) ? step_and_reach_all(event) : step(event);
}

status raft_engine::reconfigure(const std::vector<log_server>& servers) {
  auto committed = event_of(RAFT_CONFIGURATION);
  committed.configuration = {std::max<std::uint64_t>(store_.configuration().index, 1),
                             make_configuration(store_.configuration().servers)};
  WEIR_CHECK(step(committed));
  auto next = make_configuration(servers);
  raft_buffer encoded{};
  const int code = raft_configuration_encode(&next, &encoded);
  raft_configuration_close(&next);
  const std::unique_ptr<char, decltype(&raft_free)> data{static_cast<char*>(encoded.base), raft_free};
  return code == 0 ? submit(RAFT_CHANGE, {data.get(), encoded.len}) : fail(errc::internal, raft_strerror(code));
}

status raft_engine::transfer(const member_id& to) {
  auto event = event_of(RAFT_TRANSFER);
  event.transfer.server_id = raft_id_of(to);
  return step(event);
}

/// libraft has no event for this, and a timeout would make it probe the followers.
void raft_engine::announce_commit() {
  raft_packet p;
  p.type = RAFT_APPEND_ENTRIES;
  p.term = store_.vote().term;
  p.index = store_.last();
  p.log_term = store_.term_at(p.index);
  p.commit = commit_index();
  for (const auto& [peer, sent] : sent_)
    if (sent == p.index && is_responsive(peer))
      owner_.send(peer, records::encode(p));
}

std::uint64_t raft_engine::match_index(const member_id& peer) const {
  raft_index index = 0;
  return raft_match_index(&raft_, raft_id_of(peer), &index) == 0 ? index : 0;
}

bool raft_engine::is_responsive(const member_id& peer) const {
  const auto found = heard_.find(peer);
  return found != heard_.end() && options_.clock() - found->second < 2ULL * options_.election_timeout_ms;
}

status raft_engine::step_and_reach_all(const raft_event& event) {
  raft_set_heartbeat_timeout(&raft_, 0);
  auto done = step(event);
  raft_set_heartbeat_timeout(&raft_, heartbeat_ms());
  return done;
}

status raft_engine::step(raft_event event, const raft_packet* received) {
  const bool was_leader = is_leader();
  event.time = now();
  raft_update update{};
  if (const int code = raft_step(&raft_, &event, &update); code != 0)
    return fail(errc::internal, std::string{"libraft has stopped: "} + raft_strerror(code) + ".");
  store_.set_vote({raft_current_term(&raft_), raft_voted_for(&raft_)});
  const bool has_entries = (update.flags & RAFT_UPDATE_ENTRIES) != 0;
  const bool has_snapshot = (update.flags & RAFT_UPDATE_SNAPSHOT) != 0 && received != nullptr;
  if (has_entries)
    store_entries(update);
  if (has_entries && event.type != RAFT_SUBMIT)
    raft_free(update.entries.batch->batch);
  if (has_snapshot)
    store_.set_checkpoint(received->snapshot, 0);

  // A leader sends its entries while it writes them. Every other message reports what is on the disk.
  auto written = is_leader() ? status{} : store_.flush();
  for (const auto& message : std::span{update.messages.batch, written ? update.messages.n : 0})
    send(message);
  if (written)
    written = store_.flush();
  if (has_snapshot && !written)
    raft_configuration_close(&update.snapshot.metadata.configuration);
  if (!written)
    return written.error();

  // A leader waits longer before it gives up its majority than a follower before it gives up the leader.
  if (was_leader != is_leader())
    raft_set_election_timeout(&raft_, options_.election_timeout_ms * (is_leader() ? 3 : 1));
  auto done = event_of(has_snapshot ? RAFT_PERSISTED_SNAPSHOT : RAFT_PERSISTED_ENTRIES);
  if (has_snapshot)
    done.persisted_snapshot = {update.snapshot.metadata, 0, true};
  else
    done.persisted_entries.index = store_.last();
  if (has_snapshot || has_entries)
    return step(done);
  // libraft begins a term with an entry only if some earlier one is uncommitted.
  return is_leader() && !was_leader ? submit(owner_.first_entry(store_.vote().term)) : status{};
}

/// The owner's first entry takes the place of libraft's barrier, for which the stored log has no form.
void raft_engine::store_entries(const raft_update& update) {
  store_.truncate(update.entries.index);
  for (const auto& e : std::span{update.entries.batch, update.entries.n})
    if (e.type == RAFT_BARRIER)
      store_.append({e.term, RAFT_COMMAND, owner_.first_entry(e.term)});
    else
      store_.append({e.term, static_cast<std::uint16_t>(e.type), {static_cast<const char*>(e.buf.base), e.buf.len}});
}

void raft_engine::send(const raft_message& message) {
  const member_id to{message.server_address};
  raft_packet p;
  p.type = message.type;
  p.term = store_.vote().term;
  switch (message.type) {
  case RAFT_APPEND_ENTRIES: {
    const auto& m = message.append_entries;
    p.index = m.prev_log_index;
    p.log_term = m.prev_log_term;
    p.commit = m.leader_commit;
    // The follower rejects the message after a shortened one, and the leader then continues from there.
    std::size_t size = is_responsive(to) ? 0 : max_packet_entry_bytes;
    while (p.entries.size() < m.n_entries && size < max_packet_entry_bytes)
      size += p.entries.emplace_back(store_.at(p.index + 1 + p.entries.size())).data.size();
    sent_[to] = p.index + p.entries.size();
    break;
  }
  case RAFT_APPEND_ENTRIES_RESULT:
    p.rejected = message.append_entries_result.rejected;
    p.index = message.append_entries_result.last_log_index;
    break;
  case RAFT_REQUEST_VOTE:
    p.term = message.request_vote.term;
    p.index = message.request_vote.last_log_index;
    p.log_term = message.request_vote.last_log_term;
    p.disrupt = message.request_vote.disrupt_leader;
    p.pre_vote = message.request_vote.pre_vote;
    break;
  case RAFT_REQUEST_VOTE_RESULT:
    // libraft answers a pre-vote with the term of the request, so a candidate with an old term would never learn ours.
    p.term = std::max<std::uint64_t>(p.term, message.request_vote_result.term);
    p.granted = message.request_vote_result.vote_granted;
    p.pre_vote = message.request_vote_result.pre_vote;
    break;
  case RAFT_INSTALL_SNAPSHOT:
    p.snapshot = store_.checkpoint();
    break;
  case RAFT_TIMEOUT_NOW:
    p.index = message.timeout_now.last_log_index;
    p.log_term = message.timeout_now.last_log_term;
  }
  owner_.send(to, records::encode(p));
}

} // namespace weir::cluster
