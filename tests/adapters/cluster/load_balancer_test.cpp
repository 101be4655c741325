#include "adapters/cluster/load_balancer.hpp"

#include <gtest/gtest.h>

namespace weir::cluster {

TEST(load_balancer, a_remote_member_on_every_interface_is_reached_at_its_swarm_host) {
  const auto member = *json::parse(R"({"urls": {"api": "http://127.0.0.1:1", "gateway": "http://192.0.2.9:2"},
                                       "addresses": ["/ip4/127.0.0.1/tcp/3", "/ip6/2001:db8::1/tcp/3"]})");
  EXPECT_EQ(reachable_url(member, "api", "http://192.0.2.1:1"), "http://[2001:db8::1]:1");
  EXPECT_EQ(reachable_url(member, "api", "http://localhost:1"), "http://127.0.0.1:1");
  EXPECT_EQ(reachable_url(member, "gateway", "http://192.0.2.1:1"), "http://192.0.2.9:2");
  EXPECT_EQ(reachable_url(member, "s3", "http://192.0.2.1:1"), "");
}

} // namespace weir::cluster
