// Drives one libraft instance. It reads and adjusts the public fields of `struct raft`, so CMake pins the version.
#include "adapters/raft/raft_io.hpp"

namespace weir::cluster {

namespace {

constexpr std::size_t max_log_bytes = 32U << 20U; ///< in memory, before a snapshot is taken early
constexpr std::uint64_t max_unapplied_entries = 8192;
constexpr std::uint64_t restart_delay_ms = 2000;

class raft_adapter final : public replicated_log {
public:
  explicit raft_adapter(raft_options options) : options_{std::move(options)} {}
  raft_adapter(const raft_adapter&) = delete;
  raft_adapter& operator=(const raft_adapter&) = delete;
  ~raft_adapter() override { close(); }

  status start(callbacks owner) override {
    owner_ = std::move(owner);
    open();
    return problem_ && problem_->code != errc::disk_full ? status{*problem_} : status{};
  }

  void tick() override {
    if (!driver_) {
      if (options_.clock() >= restart_at_)
        open();
      return;
    }
    // libraft refuses votes until its own timer has expired. Raft asks for that only during the minimum timeout.
    if (r_.state == RAFT_FOLLOWER && driver_->now() - r_.election_timer_start >= options_.election_timeout_ms)
      r_.follower_state.current_leader.id = 0;
    if (!abstains_)
      driver_->tick();
    finish_step();
  }

  void receive(const member_id& from, std::string_view message) override {
    auto packet = decode_raft_packet(message);
    if (packet && abstains_ && (packet->type == RAFT_IO_REQUEST_VOTE || packet->type == RAFT_IO_TIMEOUT_NOW))
      return;
    if (!driver_ || !packet || is_second_vote(from, *packet) || !remove_conflict(*packet))
      return;
    // A member that cannot apply, for example on a full disk, must not collect entries without a limit.
    if (r_.commit_index > std::max(applied_.index, driver_->checkpoint().index) + max_unapplied_entries)
      packet->entries.clear();
    // A member may be a voter before it has the entry that says so. libraft would refuse the vote, and for ever if
    // that is the only other voter.
    auto* own = packet->type == RAFT_IO_REQUEST_VOTE ? find_server(options_.self) : nullptr;
    const int role = own != nullptr ? std::exchange(own->role, RAFT_VOTER) : 0;
    driver_->deliver(from, *packet);
    if (own != nullptr)
      own->role = role;
    finish_step();
  }

  void disconnected(const member_id& peer) override {
    if (!driver_ || r_.state != RAFT_FOLLOWER || r_.follower_state.current_leader.id != raft_id_of(peer))
      return;
    // If the leader is alive, the other members reject the pre-vote.
    r_.follower_state.current_leader.id = 0;
    const auto delay = driver_->random(options_.election_timeout_ms / 12, options_.election_timeout_ms / 2);
    r_.election_timer_start = driver_->now() + delay - r_.follower_state.randomized_election_timeout;
  }

  void abstain(bool abstains) override { abstains_ = abstains; }

  log_status state() const override {
    log_status s;
    s.problem = problem_;
    if (!driver_)
      return s;
    s.is_leader = is_leader();
    if (s.is_leader)
      s.leader = options_.self;
    else if (r_.state == RAFT_FOLLOWER && r_.follower_state.current_leader.id != 0)
      s.leader = r_.follower_state.current_leader.address;
    s.term = r_.current_term;
    s.first = r_.log.offset + 1;
    s.commit = r_.commit_index;
    s.last = last_index();
    s.snapshot = {driver_->checkpoint().index, driver_->checkpoint().head};
    return s;
  }

  std::vector<log_server> servers() const override {
    return driver_ ? servers_of(r_.configuration) : std::vector<log_server>{};
  }

  std::vector<log_entry> read(std::uint64_t from, std::size_t max_bytes) const override {
    std::vector<log_entry> entries;
    for (std::size_t size = 0; driver_ && from <= r_.commit_index && size < max_bytes; ++from) {
      const auto* e = entry_at(from);
      if (e == nullptr)
        break;
      const auto length = e->type == RAFT_COMMAND ? e->buf.len : 0;
      entries.push_back({from, e->term, {static_cast<const char*>(e->buf.base), length}});
      size += length;
    }
    return entries;
  }

  void applied(log_marker durable) override { applied_ = durable; }

  bool append(std::string_view data) override {
    const bool accepted = is_leader() && submit(data);
    if (accepted)
      finish_step();
    return accepted;
  }

  void announce_commit() override {
    if (!is_leader())
      return;
    for (unsigned i = 0; i < r_.configuration.n; ++i)
      if (driver_->is_responsive(r_.configuration.servers[i].address))
        r_.leader_state.progress[i].last_send = 0;
    tick();
  }

  void reconfigure(const std::vector<member_id>& members) override {
    if (!is_leader() || r_.commit_index < first_of_term_ || r_.leader_state.change != nullptr
        || r_.configuration_uncommitted_index != 0)
      return;
    change_configuration(members);
    finish_step();
  }

  bool transfer(const member_id& to) override {
    const bool started = is_leader() && raft_transfer(&r_, &transfer_, raft_id_of(to), nullptr) == 0;
    if (started)
      finish_step();
    return started;
  }

private:
  using apply_request = struct raft_apply;
  using transfer_request = struct raft_transfer;

  bool is_leader() const { return driver_ && r_.state == RAFT_LEADER; }

  std::uint64_t last_index() const {
    const auto& log = r_.log;
    return log.offset + (log.front <= log.back ? log.back - log.front : log.size - log.front + log.back);
  }

  const raft_entry* entry_at(std::uint64_t index) const {
    if (index <= r_.log.offset || index > last_index())
      return nullptr;
    return &r_.log.entries[(r_.log.front + (index - r_.log.offset - 1)) % r_.log.size];
  }

  std::uint64_t term_at(std::uint64_t index) const {
    const auto* e = entry_at(index);
    if (e != nullptr)
      return e->term;
    return index == r_.log.snapshot.last_index ? r_.log.snapshot.last_term : 0;
  }

  bool has_change_after(std::uint64_t index) const {
    for (auto i = index + 1; i <= last_index(); ++i)
      if (const auto* e = entry_at(i); e != nullptr && e->type == RAFT_CHANGE)
        return true;
    return false;
  }

  raft_server* find_server(const member_id& id) {
    for (auto& server : std::span{r_.configuration.servers, r_.configuration.n})
      if (id == server.address)
        return &server;
    return nullptr;
  }

  void open() {
    driver_ = std::make_unique<raft_driver>(options_, owner_.send);
    // The owner reads committed entries at its own pace, so libraft's state machine only makes markers.
    fsm_ = {};
    fsm_.version = 1;
    fsm_.data = this;
    fsm_.apply = [](raft_fsm*, const raft_buffer*, void** result) {
      *result = nullptr;
      return 0;
    };
    fsm_.snapshot = [](raft_fsm* fsm, raft_buffer** buffers, unsigned* count) {
      return static_cast<raft_adapter*>(fsm->data)->make_snapshot(buffers, count);
    };
    fsm_.restore = [](raft_fsm*, raft_buffer* buffer) {
      raft_free(buffer->base);
      return 0;
    };
    r_ = {};
    raft_init(&r_, &driver_->io, &fsm_, raft_id_of(options_.self), options_.self.c_str());
    raft_set_election_timeout(&r_, options_.election_timeout_ms);
    raft_set_heartbeat_timeout(&r_, options_.election_timeout_ms / 6);
    raft_set_install_snapshot_timeout(&r_, 3 * options_.election_timeout_ms);
    raft_set_snapshot_threshold(&r_, std::min(options_.snapshot_entries, 16U));
    raft_set_pre_vote(&r_, true);
    problem_.reset();
    led_term_ = 0;
    raft_start(&r_);
    finish_step();
  }

  void close() {
    if (driver_)
      raft_close(&r_, nullptr);
    driver_.reset();
  }

  /// Completes the writes of a call into the library. After a failure this member pauses, so that another one leads.
  void finish_step() {
    if (r_.state == RAFT_LEADER && led_term_ == 0)
      begin_term();
    const auto written = driver_->drain();
    if (r_.state != RAFT_LEADER)
      led_term_ = 0;
    // A leader waits longer before it gives up its majority than a follower before it gives up the leader.
    r_.election_timeout = options_.election_timeout_ms * (r_.state == RAFT_LEADER ? 3 : 1);
    if (written && r_.state != RAFT_UNAVAILABLE)
      return;
    problem_ = written ? fail(errc::internal, std::string{"libraft has stopped. "} + r_.errmsg) : written.error();
    restart_at_ = options_.clock() + restart_delay_ms;
    close();
  }

  /// libraft commits the leader's last entry once a majority has it, whatever its term. That is safe only if the last
  /// entry is of the current term, so one is appended before any response is read.
  void begin_term() {
    // A sole voter becomes the leader without a new term, and could reuse an index that it had sent but not stored.
    if (std::ranges::count(servers(), true, &log_server::voter) == 1) {
      r_.voted_for = r_.id;
      if (!driver_->save_vote(++r_.current_term, r_.id))
        return;
    }
    led_term_ = r_.current_term;
    first_of_term_ = last_index() + 1;
    if (!submit(owner_.first_entry(led_term_)))
      driver_->failure = fail(errc::internal, "libraft refused the first entry of a term.");
  }

  bool submit(std::string_view data) {
    const auto buffer = make_raft_buffer(data);
    auto* request = new apply_request{};
    if (raft_apply(&r_, request, &buffer, 1, [](apply_request* done, int, void*) { delete done; }) == 0)
      return true;
    raft_free(buffer.base);
    delete request;
    return false;
  }

  /// libraft lets a former leader vote for the target of its transfer although it has voted in that term.
  bool is_second_vote(const member_id& from, const raft_packet& p) const {
    return p.type == RAFT_IO_REQUEST_VOTE && !p.pre_vote && p.term == r_.current_term && r_.voted_for != 0
           && r_.voted_for != raft_id_of(from);
  }

  /// Handles two conflicts with the leader's log that libraft gets wrong: one that removes a configuration, and one at
  /// the index of a snapshot. It truncates the stored log and loads it again. Returns false if that failed.
  bool remove_conflict(const raft_packet& p) {
    if (p.term < r_.current_term)
      return true;
    auto differs = [this](std::uint64_t index, std::uint64_t term) {
      return index > r_.commit_index && term_at(index) != 0 && term_at(index) != term;
    };
    std::uint64_t conflict = 0;
    if (p.type == RAFT_IO_INSTALL_SNAPSHOT && differs(p.snapshot.index, p.snapshot.term))
      conflict = p.snapshot.index;
    if (p.type == RAFT_IO_APPEND_ENTRIES && term_at(p.index) == p.log_term)
      for (std::size_t i = 0; i < p.entries.size() && conflict == 0; ++i)
        if (differs(p.index + 1 + i, p.entries[i].term) && has_change_after(p.index + i))
          conflict = p.index + 1 + i;
    if (conflict == 0)
      return true;
    if (p.term > r_.current_term)
      (void)driver_->save_vote(p.term, 0); // a failure ends the step below
    driver_->truncate(conflict);
    finish_step();
    if (driver_) {
      close();
      open();
    }
    return driver_ != nullptr;
  }

  /// Moves libraft's pending snapshot back to what the owner has applied.
  int make_snapshot(raft_buffer** buffers, unsigned* count) {
    const auto index = applied_.index;
    if (index <= r_.log.snapshot.last_index || index > r_.last_applied)
      return RAFT_BUSY;
    const auto since = index - r_.log.snapshot.last_index;
    const bool due = since >= options_.snapshot_entries;
    if (!due && index - std::exchange(measured_at_, index - index % 16) < 16)
      return RAFT_BUSY;
    std::size_t size = 0;
    unsigned trailing = 1;
    for (auto i = index; i > r_.log.offset; --i) {
      size += entry_at(i)->buf.len;
      if (size < max_log_bytes / 2 && trailing < options_.snapshot_entries / 2)
        ++trailing;
    }
    if ((!due && size < max_log_bytes) || has_change_after(index))
      return RAFT_BUSY;
    r_.snapshot.trailing = trailing;
    r_.snapshot.pending.index = index;
    r_.snapshot.pending.term = term_at(index);
    *buffers = static_cast<raft_buffer*>(raft_malloc(sizeof(raft_buffer)));
    **buffers = make_raft_buffer(
        records::encode(raft_checkpoint{index, term_at(index), applied_.head, servers(), r_.configuration_index}));
    *count = 1;
    return 0;
  }

  /// A new member first replicates, and votes once it has the log. The leader never removes itself.
  void change_configuration(const std::vector<member_id>& members) {
    const auto current = servers();
    for (const auto& server : current)
      if (server.id != options_.self && std::ranges::find(members, server.id) == members.end()) {
        raft_remove(&r_, &change_, raft_id_of(server.id), nullptr);
        return;
      }
    const bool needs_voter = std::ranges::count(current, true, &log_server::voter) < std::int64_t{options_.max_voters};
    for (const auto& id : members) {
      const auto* server = find_server(id);
      if (server == nullptr) {
        raft_add(&r_, &change_, raft_id_of(id), id.c_str(), nullptr);
        return;
      }
      const auto matched = r_.leader_state.progress[server - r_.configuration.servers].match_index;
      const bool promote = server->role == RAFT_STANDBY && needs_voter && driver_->is_responsive(id)
                           && matched >= r_.configuration_index && matched + 16 >= r_.commit_index;
      if (server->role == RAFT_SPARE || promote) {
        raft_assign(&r_, &change_, server->id, promote ? RAFT_VOTER : RAFT_STANDBY, nullptr);
        return;
      }
    }
  }

  raft_options options_;
  callbacks owner_;
  std::unique_ptr<raft_driver> driver_; ///< null while this member pauses
  struct raft r_ {};
  raft_fsm fsm_{};
  raft_change change_{};
  transfer_request transfer_{};

  bool abstains_ = false;
  log_marker applied_;
  std::uint64_t measured_at_ = 0; ///< the applied index at which the size of the log was last added up
  std::uint64_t led_term_ = 0, first_of_term_ = 0;
  std::optional<error> problem_;
  std::uint64_t restart_at_ = 0;
};

} // namespace

std::unique_ptr<replicated_log> make_raft_log(raft_options options) {
  return std::make_unique<raft_adapter>(std::move(options));
}

} // namespace weir::cluster
