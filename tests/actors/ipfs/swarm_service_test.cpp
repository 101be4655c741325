#include "actors/ipfs/swarm/requests.hpp"
#include "tests/actors/ipfs/ipfs_fixture.hpp"

namespace weir::test {
namespace {

struct swarm_service : ipfs_fixture {};

TEST_F(swarm_service, merges_concurrent_peering_changes_and_restores_them) {
  const auto first = begin_request(service_ids::swarm, ipfs::add_peering_request{{"one/peer"}});
  ASSERT_TRUE(request(ipfs::add_peering_request{{"two/peer"}}));
  ASSERT_TRUE(request(ipfs::add_peering_request{{"one/other"}}));
  EXPECT_TRUE(request(ipfs::remove_peering_request{{"other"}}));
  EXPECT_EQ(request(ipfs::remove_peering_request{{"other"}}).error().code, errc::not_found);
  EXPECT_EQ(request(ipfs::add_peering_request{{"one/self"}}).error().code, errc::invalid_argument);
  EXPECT_TRUE(request(ipfs::stop_peering_request{}));
  restart();
  EXPECT_FALSE(host->is_peering);
  ASSERT_EQ(host->peering.size(), 1U);
  EXPECT_EQ(host->peering.at("peer").size(), 2U);
}

TEST_F(swarm_service, connects_and_disconnects) {
  EXPECT_EQ(request(ipfs::connect_peer_request{{"one/down"}}).error().code, errc::unreachable);
  EXPECT_EQ(request(ipfs::connect_peer_request{{"one/peer"}}).value_or({}).id, "peer");
  EXPECT_TRUE(request(ipfs::disconnect_peer_request{{"one/peer"}}));
  EXPECT_EQ(request(ipfs::disconnect_peer_request{{"peer"}}).error().code, errc::not_found);
}

TEST_F(swarm_service, connects_to_all_peers_that_a_dnsaddr_lists) {
  EXPECT_EQ(request(ipfs::connect_peer_request{{"/dnsaddr/gone.test"}}).error().code, errc::unreachable);
  EXPECT_EQ(request(ipfs::connect_peer_request{{"/dnsaddr/peers.test"}}).value_or({}).id, "first");
  EXPECT_TRUE(host->connected.contains("second"));
}

TEST_F(swarm_service, takes_one_sample_for_all_watchers_when_a_peer_connects) {
  const auto initial = request(ipfs::await_swarm_change_request{});
  ASSERT_TRUE(initial);
  const auto first = begin_request(service_ids::swarm, ipfs::await_swarm_change_request{initial->version});
  const auto second = begin_request(service_ids::swarm, ipfs::await_swarm_change_request{initial->version});
  run();
  elapse(std::chrono::seconds{1});
  const auto samples = host->samples;
  for (int i = 0; i < 5; ++i)
    elapse(std::chrono::seconds{1});
  EXPECT_EQ(host->samples, samples);
  EXPECT_FALSE(*first);
  host->connected.insert("peer");
  host->peer_event();
  run();
  EXPECT_EQ(host->samples, samples + 1);
  ASSERT_TRUE(*first && *second);
  EXPECT_EQ(second->value()->items.size(), 1U);
}

} // namespace
} // namespace weir::test
