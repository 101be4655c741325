// An orderly stop refuses every request of a running job. The job must resume after the next start, not fail.
#include "tests/actors/ffs/ffs_fixture.hpp"

namespace weir::test {
namespace {

struct ffs_stop : ffs_fixture {
  /// Pushes a new CID again and again, and restarts the node `step` messages later each time, until the job has
  /// nothing left to do before the stop. Returns the CIDs whose push was committed.
  std::vector<cid> push_and_stop_at_each_message(const ffs::cid_config& config, int step) {
    std::vector<cid> pushed;
    bool idle = false;
    for (int messages = 0; !idle; messages += step) {
      const auto id = stage(a, random_bytes(1000));
      caf::anon_send(gate_of(a), ffs::push_config{a, id, config, true, false});
      run_messages(messages);
      idle = !run_once();
      restart();
      if (records->snapshot()->get<ffs::cid_entry>({a, id}))
        pushed.push_back(id);
      if (config.cold.enabled)
        settle();
    }
    return pushed;
  }

  void expect_done(const std::vector<cid>& pushed) {
    EXPECT_GT(pushed.size(), 5u);
    for (const auto& id : pushed) {
      const auto job = job_of(a, entry(a, id).latest);
      EXPECT_EQ(job.state, job_state::done) << job.err.message;
      EXPECT_FALSE(job.err.any()) << job.err.message;
    }
  }
};

TEST_F(ffs_stop, a_hot_job_resumes) {
  expect_done(push_and_stop_at_each_message(hot_only(), 1));
}

TEST_F(ffs_stop, a_job_with_deals_resumes) {
  const auto pushed = push_and_stop_at_each_message(both(), 5);
  expect_done(pushed);
  for (const auto& id : pushed)
    EXPECT_EQ(deals_of(a, id).size(), 1u);
  expect_no_duplicates();
}

} // namespace
} // namespace weir::test
