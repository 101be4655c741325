// The errors after which commands try again.
#include "node/cli/transient_errors.hpp"

#include "node/cli/collections/sync/sync_target.hpp"
#include "node/cli/patience.hpp"
#include "node/cli/store/downloads/tree_reads.hpp"
#include "node/support/problem.hpp"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(transient_errors, are_those_of_a_node_or_cluster_that_is_away) {
  std::string names;
  for (const auto& entry : error_catalogue())
    if (is_transient(fail(entry.code)))
      names += std::string{entry.name} + " ";
  EXPECT_EQ(names, "not-leader outcome-unknown overloaded timeout shutting-down unreachable no-quorum ");
}

TEST(transient_errors, include_a_proxy_that_cannot_reach_the_node) {
  for (const int code : {502, 503, 504})
    EXPECT_TRUE(is_transient(json::read_problem(code, "<html>"))) << code;
  for (const int code : {301, 401, 404, 413, 500, 505})
    EXPECT_FALSE(is_transient(json::read_problem(code, "<html>"))) << code;
}

TEST(transient_errors, a_wait_outlasts_a_change_of_the_leader) {
  patience retries{[](const std::string&) {}};
  EXPECT_TRUE(retries.try_again(fail(errc::not_leader)));
  EXPECT_FALSE(retries.try_again(fail(errc::forbidden)));
}

TEST(transient_errors, a_read_and_a_sync_outlast_a_restart_behind_a_proxy) {
  int attempts = 0;
  const auto fail_once = [&attempts] { return ++attempts % 2 == 1 ? status{json::read_problem(502, "")} : status{}; };
  EXPECT_TRUE(request_retries{}.run(fail_once));
  EXPECT_TRUE(folder_sync::sync_target{.retry_for = std::chrono::seconds{1}}.with_retries(fail_once));
  EXPECT_EQ(attempts, 4);
}

} // namespace
} // namespace weir::cli
