// One member's Raft log against scripted peers: the behaviours that docs/internals/consensus.md lists for libraft.
#include "adapters/raft/raft_engine.hpp"
#include "tests/node/cluster/simulated_cluster.hpp"

namespace weir::cluster {
namespace {

class raft_log : public testing::Test {
protected:
  static raft_record command(std::uint64_t term, std::string data = "x") {
    return {term, RAFT_COMMAND, std::move(data)};
  }

  /// In the encoding of libraft 0.15: a format byte, the count, each server's number, address and role, and padding.
  static raft_record change(std::uint64_t term, const std::vector<std::pair<std::string, int>>& servers) {
    std::string data{"\1"};
    auto put = [&](std::uint64_t number) {
      for (unsigned i = 0; i < 8; ++i)
        data.push_back(static_cast<char>(number >> (8 * i)));
    };
    put(servers.size());
    for (const auto& [id, role] : servers) {
      put(raft_id_of(id));
      data += id + '\0' + static_cast<char>(role);
    }
    data.resize((data.size() + 7) / 8 * 8);
    return {term, RAFT_CHANGE, data};
  }

  /// Writes the rows of a log in term 1 whose snapshot is at index 2, and starts the member "a".
  void start_with(const std::vector<log_server>& servers, const std::vector<raft_record>& entries = {}) {
    records::synced_map::changes rows{{"vote", records::encode(raft_vote{1, 0})},
                                      {"snapshot", records::encode(raft_checkpoint{2, 1, revision{2}, servers, 1})}};
    for (std::size_t i = 0; i < entries.size(); ++i)
      rows.emplace_back("e" + std::string(19, '0') + std::to_string(3 + i), records::encode(entries[i]));
    ASSERT_TRUE(disk->write(rows));
    restart();
  }

  void restart(bool abstains = false) {
    log = make_raft_log({"a", disk, [this] { return now; }, 1});
    log->abstain(abstains);
    ASSERT_TRUE(log->start({[this](const member_id& to, const std::string& m) { sent[to] = *decode_raft_packet(m); },
                            [](std::uint64_t) { return "first"; }}));
  }

  void wait(std::uint64_t ms) {
    for (const auto end = now + ms; now < end; log->tick())
      now += 25;
  }

  /// Returns the answer, whose type is 0 if there is none.
  raft_packet exchange(const member_id& from, const raft_packet& p) {
    sent.erase(from);
    log->receive(from, records::encode(p));
    return sent[from];
  }
  raft_packet append(std::uint64_t term, std::uint64_t index, std::uint64_t log_term, std::vector<raft_record> entries,
                     std::uint64_t commit = 0) {
    return exchange("b", {.type = RAFT_APPEND_ENTRIES,
                          .term = term,
                          .index = index,
                          .log_term = log_term,
                          .commit = commit,
                          .entries = std::move(entries)});
  }
  raft_packet acknowledge(const member_id& from, std::uint64_t index, std::uint64_t rejected = 0) {
    return exchange(from, {.type = RAFT_APPEND_ENTRIES_RESULT, .term = 2, .index = index, .rejected = rejected});
  }
  bool grants(const member_id& to, std::uint64_t term, bool disrupt = false) {
    return exchange(to, {.type = RAFT_REQUEST_VOTE, .term = term, .index = 9, .log_term = 2, .disrupt = disrupt})
        .granted;
  }

  /// Makes "a" the leader of term 2.
  void elect() {
    while (sent["b"].type != RAFT_REQUEST_VOTE)
      wait(25);
    for (const bool pre_vote : {true, false})
      exchange("b", {.type = RAFT_REQUEST_VOTE_RESULT, .term = 2, .pre_vote = pre_vote, .granted = true});
    ASSERT_TRUE(log->state().is_leader);
  }

  const std::vector<log_server> three{{"a", true}, {"b", true}, {"c", true}};
  std::shared_ptr<simulation::memory_map> disk = std::make_shared<simulation::memory_map>();
  std::uint64_t now = 1000;
  std::map<member_id, raft_packet> sent; ///< the last message to each peer
  std::unique_ptr<replicated_log> log;
};

TEST_F(raft_log, an_earlier_term_is_committed_only_with_the_first_entry_which_is_a_command) {
  start_with(three, {command(1)});
  elect();
  acknowledge("b", 3);
  EXPECT_EQ(log->state().commit, 2U);
  acknowledge("b", 4);
  const auto committed = log->read(3, 100);
  ASSERT_EQ(committed.size(), 2U);
  EXPECT_EQ(committed[1].data, "first");
  EXPECT_EQ(read_raft_log(*disk)->entries.back().data, "first");
}

TEST_F(raft_log, a_follower_reports_and_commits_only_what_the_leader_has_verified) {
  start_with(three, {command(1), command(1)});
  EXPECT_EQ(append(2, 3, 1, {}, 4).index, 3U);
  EXPECT_EQ(log->state().commit, 3U);
}

TEST_F(raft_log, a_sole_voter_leads_in_a_new_term_after_each_start) {
  start_with({{"a", true}, {"b", false}});
  EXPECT_EQ(log->state().term, 2U);
  restart();
  EXPECT_EQ(log->state().term, 3U);
  acknowledge("b", 0);
  exchange("b", {.type = RAFT_APPEND_ENTRIES_RESULT, .term = 7});
  wait(600);
  EXPECT_TRUE(log->state().is_leader);
  EXPECT_EQ(log->state().term, 8U);
}

TEST_F(raft_log, a_leader_does_not_vote_again_for_the_target_of_its_transfer) {
  start_with(three);
  elect();
  ASSERT_TRUE(log->transfer("b"));
  EXPECT_FALSE(grants("b", 2, true));
  EXPECT_TRUE(grants("b", 3, true));
}

TEST_F(raft_log, a_configuration_is_rolled_back_after_a_restart_and_within_a_batch) {
  const auto without_c = change(1, {{"a", RAFT_VOTER}, {"b", RAFT_VOTER}});
  start_with(three, {without_c});
  EXPECT_EQ(log->servers().size(), 2U);
  append(2, 2, 1, {command(2), command(2), change(2, {{"b", RAFT_VOTER}, {"c", RAFT_VOTER}})});
  EXPECT_EQ(append(3, 4, 2, {command(3)}).index, 5U);
  EXPECT_EQ(log->servers(), three);
  wait(600);
  EXPECT_EQ(sent["c"].type, RAFT_REQUEST_VOTE) << "libraft still has the configuration without this member";
}

TEST_F(raft_log, a_leader_whose_write_fails_pauses_and_returns_as_a_follower) {
  start_with(three);
  elect();
  disk->is_full = true;
  log->append("lost");
  ASSERT_TRUE(log->state().problem);
  disk->is_full = false;
  wait(2000);
  EXPECT_FALSE(log->state().problem);
  EXPECT_FALSE(log->state().is_leader);
  EXPECT_EQ(log->state().last, 3U);
}

TEST_F(raft_log, a_member_that_has_not_seen_its_promotion_votes_once_in_a_term) {
  start_with({{"a", false}, {"b", true}});
  EXPECT_FALSE(exchange("b", {.type = RAFT_REQUEST_VOTE, .term = 2, .index = 1, .log_term = 1}).granted);
  EXPECT_TRUE(grants("b", 2));
  restart();
  EXPECT_FALSE(grants("c", 2));
}

TEST_F(raft_log, votes_are_refused_only_while_the_leader_is_heard) {
  start_with(three);
  append(1, 2, 1, {});
  wait(275);
  EXPECT_FALSE(grants("c", 2));
  wait(25);
  EXPECT_TRUE(grants("c", 2));

  append(3, 2, 1, {});
  log->disconnected("b");
  EXPECT_TRUE(grants("c", 4));
  append(5, 2, 1, {});
  log->disconnected("b");
  wait(150);
  EXPECT_EQ(sent["c"].type, RAFT_REQUEST_VOTE);
}

TEST_F(raft_log, a_message_has_limited_entries_and_none_for_a_silent_member) {
  start_with(three, std::vector(4, command(1, std::string(3U << 20U, 'x'))));
  elect();
  EXPECT_EQ(acknowledge("b", 2, 6).entries.size(), 2U);
  wait(100);
  EXPECT_EQ(sent["c"].type, RAFT_APPEND_ENTRIES);
  EXPECT_TRUE(sent["c"].entries.empty());
}

TEST_F(raft_log, a_refused_pre_vote_tells_the_candidate_the_term) {
  start_with(three);
  append(8, 2, 1, {});
  EXPECT_EQ(exchange("c", {.type = RAFT_REQUEST_VOTE, .term = 3, .pre_vote = true}).term, 8U);
}

TEST_F(raft_log, a_leader_steps_down_for_a_follower_that_has_lost_acknowledged_entries) {
  start_with(three);
  elect();
  acknowledge("b", 3);
  for (int round = 0; round < 4; ++round, wait(100)) {
    ASSERT_TRUE(log->state().is_leader);
    acknowledge("c", 3);
    acknowledge("b", 0, 3);
  }
  EXPECT_FALSE(log->state().is_leader);
}

TEST_F(raft_log, a_founder_that_has_lost_its_log_does_not_lead_from_an_old_snapshot) {
  restart(true);
  EXPECT_FALSE(grants("b", 2));
  log->abstain(false);
  EXPECT_TRUE(grants("b", 2));
  EXPECT_EQ(exchange("b", {.type = RAFT_INSTALL_SNAPSHOT, .term = 2, .snapshot = {2, 1, revision{2}, {{"a", true}}, 1}})
                .index,
            2U);
  wait(1000);
  EXPECT_FALSE(log->state().is_leader);
  EXPECT_TRUE(grants("b", 3));
}

TEST_F(raft_log, a_spare_server_of_an_older_leader_gets_entries) {
  start_with({{"a", true}}, {change(1, {{"a", RAFT_VOTER}, {"b", RAFT_SPARE}})});
  EXPECT_EQ(sent["b"].type, RAFT_APPEND_ENTRIES);
}

TEST_F(raft_log, a_write_after_an_idle_time_is_sent_at_once) {
  start_with(three);
  elect();
  for (int round = 0; round < 5; ++round, wait(75))
    acknowledge("b", 3);
  log->append("now");
  EXPECT_EQ(sent["b"].entries.size(), 1U);
}

} // namespace
} // namespace weir::cluster
