// The table of actors: which actors a node starts, in which order, and which handles it has.
#include "actors/support/service/directory.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

struct actor_table : domain_fixture {
  void dress(tree_parts& parts) override {
    if (!offline)
      return;
    parts.chain = nullptr;
    parts.carrier = nullptr;
    parts.fetcher = nullptr;
  }

  std::vector<std::string> names() const {
    std::vector<std::string> out;
    out.reserve(domain_tree.started.size());
    for (const auto& actor : domain_tree.started)
      out.push_back(actor.name);
    return out;
  }

  std::vector<std::string> names_without_services() const {
    auto out = names();
    for (const auto& id : domain_tree.directory->ids())
      std::erase(out, id.name);
    return out;
  }

  bool runs(const std::string& name) const { return std::ranges::count(names(), name) == 1; }

  std::size_t position(const std::string& name) const {
    auto started = names();
    return static_cast<std::size_t>(std::find(started.begin(), started.end(), name) - started.begin());
  }

  actor_placement placement_of(const std::string& name) const {
    return domain_tree.started.at(position(name)).placement;
  }

  bool offline = false;
};

TEST_F(actor_table, the_api_role_follows_the_chain_but_has_no_buckets_deals_or_ffs) {
  options.core = false;
  start();
  EXPECT_EQ(names_without_services(),
            (std::vector<std::string>{"timer", "ticker", "alert_log", "warm_fetcher", "vault_fetcher", "piece_fetcher",
                                      "chain_watcher", "retriever", "block_importer", "keeper", "content",
                                      "object_store", "dataset_reader", "eraser"}));
  for (const char* name :
       {"wallet", "copy_checker", "accounts", "credentials", "collections", "pins", "deletions", "local_store"})
    EXPECT_TRUE(runs(name)) << name;
  for (const char* name : {"replicator", "auctions"})
    EXPECT_FALSE(runs(name)) << name;
  EXPECT_FALSE(runs("bucket_creator"));
  EXPECT_FALSE(runs("deal_tracker"));
  EXPECT_FALSE(domain_tree.ffs);
  EXPECT_TRUE(domain_tree.cold.empty());
  pass(3);
  EXPECT_EQ(domain_tree.clock->now(), chain->head);
}

TEST_F(actor_table, the_core_role_makes_deals_but_takes_no_uploads) {
  options.api = false;
  start();
  EXPECT_TRUE(runs("deal_maker"));
  EXPECT_TRUE(domain_tree.piece_host);
  EXPECT_FALSE(domain_tree.content);
  EXPECT_FALSE(domain_tree.retriever);
  EXPECT_FALSE(domain_tree.ffs);
}

TEST_F(actor_table, a_node_without_a_network_stores_and_packs) {
  offline = true;
  start();
  EXPECT_FALSE(runs("deal_maker"));
  EXPECT_FALSE(domain_tree.chain_watcher);
  EXPECT_FALSE(domain_tree.warm_fetcher);
  caf::anon_send(domain_tree.ticker, tick{epoch{100}, epoch{100}}); // without a chain, the node sends the ticks
  auto stored = upload("file", random_bytes(10'000));
  ASSERT_TRUE(close_global());
  run();
  EXPECT_EQ(get<content>(stored.id).state, content_state::packed);
}

TEST_F(actor_table, each_scheduler_starts_after_its_cold_layer_and_before_the_manager) {
  options.ffs.schedulers.push_back({.name = "second"});
  start();
  ASSERT_EQ(domain_tree.scheduler.size(), 2u);
  EXPECT_NE(domain_tree.cold.at(0), domain_tree.cold.at(1));
  EXPECT_LT(position("cold second"), position("scheduler second"));
  EXPECT_LT(position("scheduler second"), position("ffs"));
  EXPECT_EQ(names_without_services().back(), "ffs");
}

TEST_F(actor_table, actors_that_spend_money_run_only_on_the_leader) {
  start();
  for (const char* name : {"wallet", "deal_maker", "deal_tracker", "scheduler default"})
    EXPECT_EQ(placement_of(name), actor_placement::leader_only) << name;
  EXPECT_EQ(placement_of("piece_builder"), actor_placement::leased);
  EXPECT_EQ(placement_of("retriever"), actor_placement::every_node);
}

} // namespace
} // namespace weir::test
