#pragma once
// Members of a cluster in one thread, on a simulated clock and network. Each runs the real replica, libraft adapter,
// state machine and record store. Only the Raft log's disk is in memory.
#include "actors/cluster/consensus/replica.hpp"
#include "adapters/raft/raft_log.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/temp_dir.hpp"

#include <random>
#include <set>

#include <gtest/gtest.h>

namespace weir::cluster::simulation {

class memory_map final : public records::synced_map {
public:
  status load(const visitor& visit) override {
    for (const auto& [key, value] : rows_)
      WEIR_CHECK(visit(key, value));
    return {};
  }
  status write(const changes& batch) override {
    if (is_full)
      return fail(errc::disk_full, "The simulated disk is full.");
    for (const auto& [key, value] : batch)
      value ? static_cast<void>(rows_[key] = *value) : static_cast<void>(rows_.erase(key));
    return {};
  }

  bool is_full = false;

private:
  std::map<std::string, std::string> rows_;
};

struct simulated_member {
  member_id id;
  std::shared_ptr<records::record_store> store;
  std::shared_ptr<memory_map> log = std::make_shared<memory_map>();
  std::int64_t clock_skew = 0;
  std::uint64_t paused_until = 0;
  std::uint64_t level = supported_feature_level; ///< from its next start on

  // Lost in a crash.
  std::uint64_t run = 0;
  std::unique_ptr<state_machine> machine;
  std::unique_ptr<raft_replica> core;
};

class simulated_cluster {
public:
  /// The first member creates the cluster. The others run, and become members when their records are committed.
  simulated_cluster(std::size_t size, std::uint64_t seed) : members(size), random_{seed} {
    for (std::size_t i = 0; i < size; ++i) {
      members[i].id = std::string(1, static_cast<char>('a' + i));
      auto opened =
          records::record_store::open(folder_ / members[i].id, {.write_buffer = 1U << 20U, .cache = 1U << 20U});
      members[i].store = *std::move(opened);
      members[i].clock_skew = static_cast<std::int64_t>(below(7'200'000));
      everyone.emplace_back().id = members[i].id;
    }
    const auto first = members[0].store->commit(records::transaction_builder{}.put(everyone[0]).take(), unix_ms{1});
    EXPECT_TRUE(first && reset_raft_log(*members[0].log, "a", {1, (*first)->rev}));
    for (auto& m : members)
      start(m);
  }

  std::uint64_t below(std::uint64_t limit) { return random_() % limit; }
  simulated_member& any() { return members[below(members.size())]; }
  bool is_active(const simulated_member& m) const { return m.core && m.paused_until <= now; }

  void start(simulated_member& m) {
    m.run = ++runs_;
    m.machine = std::make_unique<state_machine>(m.store, m.run + 1);
    replica_options options{m.id, m.run + 1, everyone, 3000, 10'000, [this] { return now; }, {}, {}, {}, {}};
    options.level = m.level;
    options.wall = [this, &m] { return unix_ms{static_cast<std::int64_t>(now) + m.clock_skew}; };
    options.send = [this, &m](const member_id& to, std::string frame) { send(m, find(to), std::move(frame)); };
    options.apply = [this, &m](const apply_job& job) { apply_later(m, [&m, job] { return m.machine->apply(job); }); };
    options.copy_journal = [this, &m](const member_id& from) {
      apply_later(m, [this, &m, &source = find(from)] {
        ++copies;
        const auto page = continue_journal(*source.store, *running_hash_at(*m.store, m.store->head()));
        return m.machine->copy(source.core && !cut.contains({source.id, m.id}) ? *page : records::copy_page{});
      });
    };
    m.core = std::make_unique<raft_replica>(options, make_raft_log({m.id, m.log, options.clock, random_(), 300, 8}));
    EXPECT_TRUE(m.core->start(m.machine->load()));
  }

  void crash(simulated_member& m) {
    m.core.reset();
    m.run = 0;
    if (below(2) == 0) // otherwise the machine has lost its power, and closes no connection
      for (auto& other : members)
        schedule(other, 1, [&other, id = m.id] { other.core->disconnected(id); });
  }

  /// Advances the clock by one tick, and runs what is due.
  void step() {
    const auto end = now + 25;
    while (!due_.empty() && due_.begin()->first <= end) {
      auto next = due_.extract(due_.begin());
      now = std::max(now, next.key());
      auto& [target, run, action] = next.mapped();
      if (target->run != run || !target->core)
        continue;
      if (!is_active(*target)) {
        next.key() = target->paused_until;
        due_.insert(std::move(next));
        continue;
      }
      action();
      if (target->core)
        target->core->advance();
    }
    now = end;
    for (auto& m : members)
      if (is_active(m)) {
        m.core->tick();
        m.core->advance();
      }
  }

  std::uint64_t now = 1000;
  std::vector<simulated_member> members;
  std::vector<member> everyone;
  std::set<std::pair<member_id, member_id>> cut; ///< frames from the first to the second are lost
  unsigned loss_percent = 0;
  std::size_t copies = 0;
  std::function<void(simulated_member&, const committed&)> on_applied;

private:
  struct scheduled {
    simulated_member* target;
    std::uint64_t run;
    std::function<void()> action;
  };

  simulated_member& find(const member_id& id) { return members.at(static_cast<std::size_t>(id.at(0) - 'a')); }

  void schedule(simulated_member& target, std::uint64_t delay, std::function<void()> action) {
    due_.emplace(now + delay, scheduled{&target, target.run, std::move(action)});
  }

  /// Frames may also overtake each other, as they can when a connection is replaced.
  void send(simulated_member& from, simulated_member& to, std::string frame) {
    if (!cut.contains({from.id, to.id}) && below(100) >= loss_percent)
      schedule(to, 1 + below(below(50) == 0 ? 200 : 8),
               [&to, id = from.id, frame = std::move(frame)] { to.core->receive(id, frame); });
  }

  void apply_later(simulated_member& m, std::function<apply_report()> work) {
    schedule(m, 1 + below(below(30) == 0 ? 400 : 4), [this, &m, work = std::move(work)] {
      const auto report = work();
      for (const auto& entry : report.committed)
        on_applied(m, *entry);
      m.core->applied(report);
    });
  }

  test::temp_dir folder_;
  std::mt19937_64 random_;
  std::multimap<std::uint64_t, scheduled> due_;
  std::uint64_t runs_ = 0;
};

} // namespace weir::cluster::simulation
