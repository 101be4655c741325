// The service `leader_jobs`.
#include "actors/jobs/job_requests.hpp"
#include "tests/actors/cluster/member_fixture.hpp"

namespace weir::cluster::leader_job_tests {

using leader_jobs = member_tests::member_fixture;

TEST_F(leader_jobs, a_due_job_runs_only_while_the_member_leads) {
  start();
  queue::put_job_request job;
  job.name = "often";
  job.settings = {.kind = "offload", .every = 10};
  ASSERT_TRUE(request(job));
  const auto finished_runs = [&] {
    return std::ranges::count_if(all<queue::queue_run>(),
                                 [](const auto& r) { return r.job == "often" && r.state == "done"; });
  };
  pass_seconds(15);
  EXPECT_EQ(finished_runs(), 0);
  lead();
  EXPECT_EQ(finished_runs(), 1);
  pass_seconds(10);
  EXPECT_EQ(finished_runs(), 2);
  lead(false);
  pass_seconds(25);
  EXPECT_EQ(finished_runs(), 2);
  lead();
  EXPECT_EQ(finished_runs(), 3) << "missed runs are made up once";
}

} // namespace weir::cluster::leader_job_tests
