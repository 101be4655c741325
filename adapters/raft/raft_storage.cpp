// The map has the rows "vote", "snapshot", and "e" + index for each entry.
#include "adapters/raft/raft_storage.hpp"

#include "adapters/raft/raft_engine.hpp"

namespace weir::cluster {

namespace {

constexpr const char* vote_row = "vote";
constexpr const char* snapshot_row = "snapshot";

std::string entry_row(std::uint64_t index) {
  const auto digits = std::to_string(index);
  return "e" + std::string(20 - digits.size(), '0') + digits;
}

stored_configuration decode_configuration(const raft_record& entry, std::uint64_t index) {
  stored_configuration found{{}, index};
  const raft_buffer encoded{const_cast<char*>(entry.data.data()), entry.data.size()};
  raft_configuration decoded{};
  if (raft_configuration_decode(&encoded, &decoded) != 0)
    return found;
  for (const auto& server : std::span{decoded.servers, decoded.n})
    found.servers.push_back({server.address, server.role == RAFT_VOTER});
  raft_configuration_close(&decoded);
  return found;
}

} // namespace

status raft_store::load() {
  auto damaged = fail(errc::corrupt, "The Raft log is damaged. Remove this member and join with a new folder.");
  WEIR_CHECK(rows_.load([&](std::string_view key, std::string_view value) -> status {
    if (key == vote_row) {
      WEIR_TRY(vote_, records::decode<raft_vote>(value));
    } else if (key == snapshot_row) {
      WEIR_TRY(checkpoint_, records::decode<raft_checkpoint>(value));
    } else {
      if (entries_.empty() && !key.empty())
        first_ = std::strtoull(std::string{key.substr(1)}.c_str(), nullptr, 10);
      if (key != entry_row(last() + 1))
        return damaged;
      WEIR_TRY(auto entry, records::decode<raft_record>(value));
      bytes_ += entry.data.size();
      entries_.push_back(std::move(entry));
    }
    return {};
  }));
  if (entries_.empty())
    first_ = checkpoint_.index + 1;
  if (first_ == 0 || first_ > checkpoint_.index + 1 || last() < checkpoint_.index || term_at(last()) > vote_.term
      || (checkpoint_.index == 0 && !entries_.empty()))
    return damaged;
  configuration_ = configuration_at(last());
  return {};
}

status raft_store::flush() {
  return unwritten_.empty() ? status{} : rows_.write(std::exchange(unwritten_, {}));
}

std::uint64_t raft_store::term_at(std::uint64_t index) const {
  if (index >= first_ && index <= last())
    return at(index).term;
  return index == checkpoint_.index ? checkpoint_.term : 0;
}

stored_configuration raft_store::configuration_at(std::uint64_t index) const {
  for (; index > checkpoint_.index; --index)
    if (at(index).type == RAFT_CHANGE)
      return decode_configuration(at(index), index);
  return {checkpoint_.servers, checkpoint_.servers_index};
}

void raft_store::set_vote(raft_vote vote) {
  if (vote.term != vote_.term || vote.voted_for != vote_.voted_for)
    unwritten_.emplace_back(vote_row, records::encode(vote_ = vote));
}

void raft_store::append(raft_record entry) {
  unwritten_.emplace_back(entry_row(last() + 1), records::encode(entry));
  if (entry.type == RAFT_CHANGE)
    configuration_ = decode_configuration(entry, last() + 1);
  bytes_ += entry.data.size();
  entries_.push_back(std::move(entry));
}

void raft_store::truncate(std::uint64_t index) {
  for (; !entries_.empty() && last() >= index; entries_.pop_back()) {
    unwritten_.emplace_back(entry_row(last()), std::nullopt);
    bytes_ -= entries_.back().data.size();
  }
  if (configuration_.index > last())
    configuration_ = configuration_at(last());
}

void raft_store::set_checkpoint(raft_checkpoint checkpoint, unsigned trailing) {
  if (trailing == 0) {
    truncate(first_);
    first_ = checkpoint.index + 1;
    configuration_ = {checkpoint.servers, checkpoint.servers_index};
  }
  for (; first_ + trailing <= checkpoint.index; entries_.pop_front()) {
    unwritten_.emplace_back(entry_row(first_++), std::nullopt);
    bytes_ -= entries_.front().data.size();
  }
  checkpoint_ = std::move(checkpoint);
  unwritten_.emplace_back(snapshot_row, records::encode(checkpoint_));
}

result<stored_log> read_raft_log(records::synced_map& storage) {
  raft_store store{storage};
  WEIR_CHECK(store.load());
  stored_log log{store.vote().term, {store.checkpoint().index, store.checkpoint().head}, {}};
  for (auto index = store.first(); index <= store.last(); ++index) {
    const auto& entry = store.at(index);
    log.entries.push_back({index, entry.term, entry.type == RAFT_COMMAND ? entry.data : std::string{}});
  }
  return log;
}

status reset_raft_log(records::synced_map& storage, const member_id& self, log_marker start) {
  raft_store store{storage};
  WEIR_CHECK(store.load());
  const auto term = store.vote().term + 1;
  store.set_vote({term, 0});
  store.set_checkpoint({start.index, term, start.head, {{self, true}}, start.index}, 0);
  return store.flush();
}

status clear_raft_log(records::synced_map& storage) {
  records::synced_map::changes batch;
  WEIR_CHECK(storage.load([&](std::string_view key, std::string_view) {
    if (key != vote_row)
      batch.emplace_back(key, std::nullopt);
    return status{};
  }));
  return storage.write(batch);
}

} // namespace weir::cluster
