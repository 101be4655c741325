// FFS drops the last local copy only after a retrieval check, and repairs copies that are written off.
#include "tests/actors/ffs/ffs_fixture.hpp"

namespace weir::test {
namespace {

struct ffs_release : ffs_fixture {
  cid root;

  ffs::job store(const ffs::cid_config& config) {
    root = stage(a, random_bytes(300'000));
    auto id = push(a, root, config);
    EXPECT_TRUE(id);
    settle();
    return job_of(a, *id);
  }
  static ffs::cid_config cold_only() {
    auto config = both(2);
    config.hot.enabled = false;
    return config;
  }
  content cold_content() { return get<content>(entry(a, root).cold.content); }
  void hide_all(bool hidden) {
    for (auto& [id, p] : providers->all)
      p.hides = hidden;
  }
};

TEST_F(ffs_release, the_local_copy_stays_until_providers_return_the_data) {
  hide_all(true);
  auto job = store(cold_only());
  EXPECT_EQ(job.state, job_state::done);
  EXPECT_EQ(job.err.code, errc::precondition);
  EXPECT_NE(job.err.message.find("retrieval check"), std::string::npos) << job.err.message;
  EXPECT_TRUE(cold_content().local);
  EXPECT_TRUE(all<piece>().at(0).local);

  hide_all(false);
  pass(epochs_per_day);
  live(2);
  EXPECT_FALSE(cold_content().local);
  EXPECT_EQ(deals_of(a, root).size(), 2u);
}

TEST_F(ffs_release, sealed_only_deals_need_force) {
  auto config = cold_only();
  config.cold.fast_retrieval = false;
  auto job = store(config);
  EXPECT_NE(job.err.message.find("sealed-only"), std::string::npos) << job.err.message;
  EXPECT_TRUE(cold_content().local);
  EXPECT_TRUE(ask<content>(domain_tree.content, offload_content{{}, cold_content().id, true}));
  EXPECT_FALSE(cold_content().local);
}

TEST_F(ffs_release, a_repairable_config_replaces_an_unretrievable_copy) {
  options.checks.scheduled = true;
  restart();
  auto config = both(2);
  config.repairable = true;
  store(config);
  providers->all.at(deals_of(a, root).at(0).provider).hides = true;
  for (int day = 0; day < 8; ++day)
    pass(epochs_per_day);
  settle();
  EXPECT_EQ(deals_of(a, root).size(), 3u);
  EXPECT_EQ(good_providers().size(), 3u);
  EXPECT_EQ(cold_content().state, content_state::active);
}

} // namespace
} // namespace weir::test
