#include "node/operations/node/reachability_check.hpp"

#include <gtest/gtest.h>

namespace weir::api {
namespace {

TEST(reachability_check, warns_only_a_node_that_is_on_the_internet_and_not_confirmed) {
  ipfs::swarm_view swarm;
  node_options options;
  EXPECT_EQ(check_reachability(swarm, options).status, check_status::skipped);
  options.bootstrap = {"public"};
  EXPECT_EQ(check_reachability(swarm, options).status, check_status::warning);

  swarm.reachability = "unreachable";
  EXPECT_NE(check_reachability(swarm, options).fix.find("--port-mapping"), std::string::npos);
  options.port_mapping = "auto";
  swarm.port_mapping_problem = "No router answers.";
  EXPECT_EQ(check_reachability(swarm, options).fix.find("--port-mapping"), std::string::npos);
  EXPECT_NE(check_reachability(swarm, options).detail.find("No router answers."), std::string::npos);

  swarm.reachability = "reachable";
  EXPECT_EQ(check_reachability(swarm, options).status, check_status::ok);
  options.swarm_reachability = "public"; // Nothing has been tested then.
  EXPECT_EQ(check_reachability(swarm, options).status, check_status::skipped);
}

} // namespace
} // namespace weir::api
