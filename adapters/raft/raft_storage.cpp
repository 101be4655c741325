// The storage half of raft_driver. The map has the rows "vote", "snapshot", and "e" + index for each entry.
#include "adapters/raft/raft_io.hpp"

#include <cstring>

namespace weir::cluster {

namespace {

constexpr const char* vote_row = "vote";
constexpr const char* snapshot_row = "snapshot";

std::string entry_row(std::uint64_t index) {
  const auto digits = std::to_string(index);
  return "e" + std::string(20 - digits.size(), '0') + digits;
}

struct raft_rows {
  raft_vote vote;
  raft_checkpoint checkpoint;
  std::uint64_t first = 0;
  std::vector<raft_record> entries;
};

result<raft_rows> read_raft_rows(records::synced_map& storage) {
  raft_rows rows;
  const auto damaged = fail(errc::corrupt, "The Raft log is damaged. Remove this member and join with a new folder.");
  WEIR_CHECK(storage.load([&](std::string_view key, std::string_view value) -> status {
    if (key == vote_row) {
      WEIR_TRY(rows.vote, records::decode<raft_vote>(value));
    } else if (key == snapshot_row) {
      WEIR_TRY(rows.checkpoint, records::decode<raft_checkpoint>(value));
    } else {
      if (rows.entries.empty() && !key.empty())
        rows.first = std::strtoull(std::string{key.substr(1)}.c_str(), nullptr, 10);
      if (key != entry_row(rows.first + rows.entries.size()))
        return damaged;
      WEIR_TRY(auto entry, records::decode<raft_record>(value));
      rows.entries.push_back(std::move(entry));
    }
    return {};
  }));
  const auto after_snapshot = rows.checkpoint.index + 1;
  if (rows.entries.empty())
    rows.first = after_snapshot;
  if (rows.first == 0 || rows.first > after_snapshot || rows.first + rows.entries.size() < after_snapshot)
    return damaged;
  return rows;
}

raft_snapshot* make_raft_snapshot(const raft_checkpoint& checkpoint) {
  auto* snapshot = static_cast<raft_snapshot*>(raft_calloc(1, sizeof(raft_snapshot)));
  snapshot->index = checkpoint.index;
  snapshot->term = checkpoint.term;
  snapshot->configuration_index = checkpoint.servers_index;
  for (const auto& server : checkpoint.servers)
    raft_configuration_add(&snapshot->configuration, raft_id_of(server.id), server.id.c_str(),
                           server.voter ? RAFT_VOTER : RAFT_STANDBY);
  snapshot->bufs = static_cast<raft_buffer*>(raft_malloc(sizeof(raft_buffer)));
  snapshot->bufs[0] = make_raft_buffer(records::encode(checkpoint));
  snapshot->n_bufs = 1;
  return snapshot;
}

} // namespace

raft_buffer make_raft_buffer(std::string_view data) {
  const raft_buffer buffer{raft_malloc(data.size()), data.size()};
  std::memcpy(buffer.base, data.data(), data.size());
  return buffer;
}

result<stored_log> read_raft_log(records::synced_map& storage) {
  WEIR_TRY(auto rows, read_raft_rows(storage));
  stored_log log{rows.vote.term, {rows.checkpoint.index, rows.checkpoint.head}, {}};
  for (auto& entry : rows.entries)
    log.entries.push_back({rows.first + log.entries.size(), entry.term,
                           entry.type == RAFT_COMMAND ? std::move(entry.data) : std::string{}});
  return log;
}

status reset_raft_log(records::synced_map& storage, const member_id& self, log_marker start) {
  WEIR_TRY(const auto rows, read_raft_rows(storage));
  const auto term = rows.vote.term + 1;
  records::synced_map::changes batch{
      {vote_row, records::encode(raft_vote{term, 0})},
      {snapshot_row, records::encode(raft_checkpoint{start.index, term, start.head, {{self, true}}, start.index})}};
  for (std::size_t i = 0; i < rows.entries.size(); ++i)
    batch.emplace_back(entry_row(rows.first + i), std::nullopt);
  return storage.write(batch);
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

void raft_driver::bind_storage() {
  io.load = [](raft_io* io, raft_term* term, raft_id* voted_for, raft_snapshot** snapshot, raft_index* start,
               raft_entry** entries, std::size_t* count) {
    const auto loaded = of(io).load(term, voted_for, snapshot, start, entries, count);
    if (!loaded)
      of(io).failure = loaded.error();
    return loaded ? 0 : RAFT_IOERR;
  };
  io.set_term = [](raft_io* io, raft_term term) { return of(io).save_vote(term, 0) ? 0 : RAFT_IOERR; };
  io.set_vote = [](raft_io* io, raft_id id) { return of(io).save_vote(of(io).vote_.term, id) ? 0 : RAFT_IOERR; };
  io.append = [](raft_io* io, raft_io_append* request, const raft_entry* entries, unsigned count,
                 raft_io_append_cb done) {
    auto& self = of(io);
    for (const auto& e : std::span{entries, count})
      self.writes_.emplace_back(
          entry_row(self.next_++),
          records::encode(raft_record{e.term, e.type, {static_cast<const char*>(e.buf.base), e.buf.len}}));
    self.completions_.emplace_back([request, done] { done(request, 0); });
    return 0;
  };
  io.truncate = [](raft_io* io, raft_index index) {
    of(io).truncate(index);
    return 0;
  };
  io.snapshot_put = [](raft_io* io, unsigned trailing, raft_io_snapshot_put* request, const raft_snapshot* snapshot,
                       raft_io_snapshot_put_cb done) {
    of(io).put_snapshot(trailing, *snapshot);
    of(io).completions_.emplace_back([io, request, done] { done(request, of(io).failure ? RAFT_IOERR : 0); });
    return 0;
  };
  io.snapshot_get = [](raft_io* io, raft_io_snapshot_get* request, raft_io_snapshot_get_cb done) {
    of(io).completions_.emplace_back([io, request, done] { done(request, make_raft_snapshot(of(io).checkpoint_), 0); });
    return 0;
  };
}

status raft_driver::load(raft_term* term, raft_id* voted_for, raft_snapshot** snapshot, raft_index* start,
                         raft_entry** entries, std::size_t* count) {
  WEIR_TRY(auto rows, read_raft_rows(*options_.storage));
  vote_ = rows.vote;
  checkpoint_ = std::move(rows.checkpoint);
  first_ = rows.first;
  next_ = first_ + rows.entries.size();
  *term = vote_.term;
  *voted_for = vote_.voted_for;
  *snapshot = checkpoint_.index == 0 ? nullptr : make_raft_snapshot(checkpoint_);
  *start = first_;
  *count = rows.entries.size();
  *entries = *count == 0 ? nullptr : static_cast<raft_entry*>(raft_calloc(*count, sizeof(raft_entry)));
  for (std::size_t i = 0; i < *count; ++i)
    (*entries)[i] = {rows.entries[i].term, rows.entries[i].type, make_raft_buffer(rows.entries[i].data), nullptr};
  return {};
}

status raft_driver::write(const records::synced_map::changes& batch) {
  if (!failure)
    if (const auto written = options_.storage->write(batch); !written)
      failure = written.error();
  return failure ? status{*failure} : status{};
}

status raft_driver::save_vote(std::uint64_t term, std::uint64_t voted_for) {
  vote_ = {term, voted_for};
  return write({{vote_row, records::encode(vote_)}});
}

void raft_driver::truncate(std::uint64_t index) {
  while (next_ > std::max(index, first_))
    writes_.emplace_back(entry_row(--next_), std::nullopt);
}

/// `trailing` is 0 for a snapshot from the leader, which replaces the whole log.
void raft_driver::put_snapshot(unsigned trailing, const raft_snapshot& snapshot) {
  const std::string_view encoded{static_cast<const char*>(snapshot.bufs[0].base), snapshot.bufs[0].len};
  checkpoint_ = records::decode<raft_checkpoint>(encoded).value_or({});
  writes_.emplace_back(snapshot_row, encoded);
  if (trailing == 0) {
    truncate(first_);
    first_ = next_ = snapshot.index + 1;
  } else {
    for (; first_ + trailing <= snapshot.index; ++first_)
      writes_.emplace_back(entry_row(first_), std::nullopt);
  }
}

status raft_driver::drain() {
  while (!failure) {
    if (!writes_.empty())
      WEIR_CHECK(write(std::exchange(writes_, {})));
    if (completions_.empty())
      return {};
    const auto complete = std::move(completions_.front());
    completions_.pop_front();
    complete();
  }
  return *failure;
}

} // namespace weir::cluster
