// Clusters of three and five members under random faults. WEIR_CLUSTER_SEEDS sets the number of seeds.
//
// After every step: no acknowledged write is lost, equal revisions have equal records, no piece has more than six
// deals, and a watcher that moves between the members sees no gap.
#include "storage/records/format/layout.hpp"
#include "tests/node/cluster/simulated_cluster.hpp"

namespace weir::cluster::simulation {
namespace {

constexpr std::size_t deals_per_piece = 6;

class scenario {
public:
  scenario(std::size_t size, std::uint64_t seed) : cluster_{size, seed}, makers_(size) {
    cluster_.on_applied = [this](simulated_member& m, const committed& c) { check_applied(m, c); };
    check_applied(cluster_.members[0], *cluster_.members[0].store->read_log({})->at(0));
  }

  void run() {
    for (int step = 0; step < 800 && !testing::Test::HasFailure(); ++step) {
      if (step > 20 && cluster_.below(25) == 0)
        inject_fault();
      work();
      cluster_.step();
      check_leaders();
      watch();
    }
    heal();
    for (int step = 0; step < 2000 && !has_converged() && !testing::Test::HasFailure(); ++step) {
      add_members();
      cluster_.step();
    }
    ASSERT_TRUE(has_converged());
    check_final_state();
  }

  std::size_t acknowledged() const { return acknowledged_.size(); }
  std::size_t copies() const { return cluster_.copies; }
  std::size_t fenced = 0, elections = 0, unknown = 0;

private:
  /// Like the deal maker: it counts in memory, and learns late that its member has been deposed.
  struct deal_maker {
    std::uint64_t run = 0;
    revision fence;
    std::size_t deals = 0;
    bool busy = false;
  };

  static std::size_t count_rows(const records::reader& r, table_id table) {
    std::size_t count = 0;
    EXPECT_TRUE(r.scan_raw(table, {}, [&](auto, auto, auto) { return ++count > 0; }));
    return count;
  }

  void inject_fault() {
    auto& m = cluster_.any();
    auto* victim = &m;
    for (auto& other : cluster_.members)
      if (other.core && other.core->state().leading && cluster_.below(2) == 0)
        victim = &other;
    switch (cluster_.below(10)) {
    case 0:
    case 1:
      return victim->core ? cluster_.crash(*victim) : cluster_.start(*victim);
    case 2:
      for (const auto& other : cluster_.members)
        cluster_.cut.insert({{victim->id, other.id}, {other.id, victim->id}});
      return;
    case 3:
      for (const auto& other : cluster_.members)
        if (cluster_.below(3) != 0)
          cluster_.cut.insert(victim == &m ? std::pair{victim->id, other.id} : std::pair{other.id, victim->id});
      return;
    case 4:
      victim->paused_until = cluster_.now + cluster_.below(3000);
      return;
    case 5:
      victim->log->is_full = true;
      return;
    case 6:
      return cluster_.is_active(m) ? m.core->request_transfer(cluster_.any().id) : void();
    default:
      heal();
      cluster_.loss_percent = cluster_.below(3) == 0 ? 10 : 0;
    }
  }

  void heal() {
    cluster_.cut.clear();
    cluster_.loss_percent = 0;
    for (auto& m : cluster_.members) {
      m.log->is_full = false;
      if (!m.core)
        cluster_.start(m);
    }
  }

  void add_members() {
    auto& m = cluster_.members[0];
    const auto& joiner = cluster_.everyone[cluster_.below(cluster_.everyone.size())];
    if (cluster_.is_active(m) && !m.store->snapshot()->get<member>(joiner.id))
      m.core->commit(records::transaction_builder{}.create(joiner).take(), [](const auto&) {});
  }

  void work() {
    add_members();
    if (auto& m = cluster_.any(); cluster_.is_active(m) && cluster_.below(3) == 0)
      write(m);
    for (std::size_t i = 0; i < makers_.size(); ++i)
      if (auto& m = cluster_.members[i]; cluster_.is_active(m) && cluster_.below(4) == 0)
        make_deal(m, makers_[i]);
  }

  /// A blind write, so that a second application would show, and a contended one.
  void write(simulated_member& m) {
    const auto key = "write " + std::to_string(++writes_);
    m.core->commit({{}, {{table_id::tokens, key, "x"}}, {}}, [this, key](const result<committed_ptr>& outcome) {
      if (outcome)
        acknowledged_[key] = (*outcome)->rev;
      else if (outcome.error().code == errc::outcome_unknown)
        ++unknown;
      else
        refused_.insert(key);
    });
    const auto before = *m.store->snapshot()->find_raw(table_id::buckets, "counter");
    const precondition unchanged{table_id::buckets, "counter",
                                 before ? precondition::rule::unchanged : precondition::rule::absent,
                                 before ? before->rev : revision{}};
    const auto next = std::to_string(before ? std::stoul(before->value) + 1 : 1);
    m.core->commit({{unchanged}, {{table_id::buckets, "counter", next}}, {}}, [](const auto&) {});
  }

  void make_deal(simulated_member& m, deal_maker& maker) {
    const auto now = m.core->state();
    if (maker.run != m.run || (!maker.busy && now.fence != maker.fence && cluster_.below(now.leading ? 2 : 10) == 0))
      maker = {m.run, now.fence, count_rows(*m.store->snapshot(), table_id::deals), false};
    if (maker.fence.value == 0 || std::exchange(maker.busy, true))
      return;
    const auto key = std::to_string(maker.deals / deals_per_piece) + "/" + std::to_string(++writes_);
    transaction t{{}, {{table_id::deals, key, "intended"}}, {}};
    add_fence(t, maker.fence);
    m.core->commit(std::move(t), [this, &maker](const result<committed_ptr>& outcome) {
      maker.busy = false;
      maker.deals += outcome ? 1 : 0;
      fenced += !outcome && outcome.error().code == errc::not_leader ? 1 : 0;
      if (!outcome && outcome.error().code == errc::outcome_unknown)
        ++maker.deals; // it never makes too many, but may make too few
    });
  }

  void check_applied(const simulated_member& m, const committed& c) {
    const auto encoded = records::layout::encode_committed(c);
    if (c.rev.value <= history_.size()) {
      EXPECT_EQ(history_[c.rev.value - 1], encoded) << m.id << " differs at revision " << c.rev.value;
      return;
    }
    ASSERT_EQ(c.rev.value, history_.size() + 1);
    history_.push_back(encoded);
    EXPECT_GE(c.time, std::exchange(last_time_, c.time));
    const auto& change = c.mutations.at(0);
    elections += change.table == table_id::cluster_leader ? 1 : 0;
    if (change.table == table_id::tokens) {
      EXPECT_TRUE(applied_.insert(change.key).second) << change.key << " was applied twice";
    } else if (change.table == table_id::buckets) {
      EXPECT_EQ(*change.value, std::to_string(++counter_));
    } else if (change.table == table_id::deals) {
      EXPECT_LE(++deals_[change.key.substr(0, change.key.find('/'))], deals_per_piece) << "a duplicate deal";
    }
  }

  /// A leader has every write that was acknowledged before its fence.
  void check_leaders() {
    for (const auto& m : cluster_.members) {
      const auto fence = m.core ? m.core->state().fence : revision{};
      EXPECT_TRUE(!m.core || m.core->diverged().members.empty()) << m.id << " reports a divergence";
      if (fence.value == 0 || !checked_fences_.insert(fence).second)
        continue;
      const auto newest = m.store->snapshot();
      for (const auto& [key, at] : acknowledged_)
        EXPECT_TRUE(at > fence || *newest->find_raw(table_id::tokens, key)) << key << " is lost on " << m.id;
    }
  }

  void watch() {
    const auto& m = cluster_.any();
    if (!m.core || m.store->head() <= watched_)
      return;
    const auto entries = m.store->read_log(watched_);
    ASSERT_TRUE(entries);
    for (const auto& entry : *entries) {
      ASSERT_EQ(entry->rev.value, ++watched_.value);
      EXPECT_EQ(records::layout::encode_committed(*entry), history_.at(watched_.value - 1));
    }
  }

  bool has_converged() const {
    return std::ranges::all_of(cluster_.members, [this](const simulated_member& m) {
      const auto peers = m.core->peers();
      return m.core->state().caught_up && !m.core->state().leader.empty() && !m.core->refusal()
             && m.core->waiting() == 0 && m.store->head().value == history_.size()
             && std::ranges::count(peers, true, &peer_state::voter) == std::ssize(cluster_.members);
    });
  }

  void check_final_state() {
    std::set<std::string> states;
    for (const auto& m : cluster_.members) {
      const auto page = records::read_copy_page(*m.store, {true, m.store->head(), 0, {}});
      ASSERT_TRUE(page && !page->more);
      EXPECT_EQ(m.core->feature_level(), supported_feature_level);
      states.insert(records::encode(*page));
      for (const auto& [key, at] : acknowledged_)
        EXPECT_EQ(m.store->snapshot()->find_raw(table_id::tokens, key)->value_or(records::raw_record{}).rev, at) << key;
    }
    EXPECT_EQ(states.size(), 1U);
    for (const auto& key : refused_)
      EXPECT_FALSE(applied_.contains(key)) << key << " was refused and applied";
  }

  simulated_cluster cluster_;
  std::vector<deal_maker> makers_;
  std::vector<std::string> history_;
  unix_ms last_time_;
  std::map<std::string, revision> acknowledged_;
  std::set<std::string> refused_, applied_;
  std::map<std::string, std::size_t> deals_;
  std::set<revision> checked_fences_;
  revision watched_;
  std::size_t writes_ = 0, counter_ = 0;
};

TEST(cluster_simulation, holds_its_invariants_under_faults) {
  const auto* given = std::getenv("WEIR_CLUSTER_SEEDS");
  const auto seeds = given != nullptr ? std::stoul(given) : 20;
  std::map<std::string, std::size_t> totals;
  for (std::uint64_t seed = 1; seed <= seeds && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    scenario one{seed % 2 == 0 ? 5U : 3U, seed};
    one.run();
    totals["acknowledged writes"] += one.acknowledged();
    totals["elections"] += one.elections;
    totals["fenced commits"] += one.fenced;
    totals["unknown outcomes"] += one.unknown;
    totals["journal copies"] += one.copies();
  }
  for (const auto& [what, count] : totals) {
    EXPECT_GT(count, 0U) << "the faults caused no " << what;
    RecordProperty(what.substr(0, what.find(' ')), std::to_string(count));
  }
}

TEST(cluster_simulation, a_member_below_the_previous_level_gets_nothing_until_it_is_upgraded) {
  simulated_cluster cluster{2, 1};
  cluster.on_applied = [](simulated_member&, const committed&) {};
  auto &upgraded = cluster.members[0], &outdated = cluster.members[1];
  const auto restart = [&cluster](simulated_member& m, std::uint64_t level) {
    cluster.crash(m);
    m.level = level;
    cluster.start(m);
  };
  const auto run = [&cluster] {
    for (int step = 0; step < 200; ++step)
      cluster.step();
  };
  for (auto& m : cluster.members)
    restart(m, previous_feature_level - 1);
  run();
  upgraded.core->commit(records::transaction_builder{}.create(cluster.everyone[1]).take(), [](const auto&) {});
  run();

  restart(upgraded, supported_feature_level);
  run();
  EXPECT_EQ(upgraded.core->outdated_members(), std::vector{outdated.id});
  EXPECT_FALSE(upgraded.core->is_alive(outdated.id));
  EXPECT_EQ(upgraded.core->feature_level(), previous_feature_level);
  EXPECT_EQ(outdated.store->head(), revision{});

  restart(outdated, supported_feature_level);
  run();
  EXPECT_TRUE(upgraded.core->outdated_members().empty());
  EXPECT_EQ(outdated.store->head(), upgraded.store->head());
  EXPECT_EQ(outdated.core->feature_level(), supported_feature_level);
}

} // namespace
} // namespace weir::cluster::simulation
