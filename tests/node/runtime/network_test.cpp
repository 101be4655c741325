// Anybody can put any address on a real chain: the node does not call its own surroundings for them.
#include "node/runtime/network.hpp"

#include "node/runtime/startup/ask.hpp"
#include "tests/support/temp_dir.hpp"

#include <caf/actor_system_config.hpp>
#include <gtest/gtest.h>

namespace weir {
namespace {

bool calls_a_provider_on_loopback(const std::string& network_name, bool private_providers) {
  test::temp_dir dir;
  caf::actor_system_config config;
  caf::actor_system system{config};
  node_options options;
  options.devnet = true;
  options.private_providers = private_providers;
  auto net = *network::open(system, options, dir.path());
  net->know_name(network_name);
  const auto url = net->control_url();
  const auto port = std::to_string(std::stoi(url.substr(url.rfind(':') + 1)));
  fetch_range wish{{address::from_id(1000), {"/ip4/127.0.0.1/tcp/" + port + "/http"}},
                   cid::v1(codec::raw, hash_code::identity, {}),
                   0,
                   1};
  auto got = ask_and_wait<chunk>(system, std::chrono::minutes{1}, net->fetcher, wish);
  return got || got.error().message.find("not a public internet address") == std::string::npos;
}

TEST(providers_inside, are_not_called_on_a_real_network) {
  EXPECT_FALSE(calls_a_provider_on_loopback("mainnet", false));
}

TEST(providers_inside, are_called_on_a_devnet_or_where_the_operator_says_so) {
  EXPECT_TRUE(calls_a_provider_on_loopback("weir-devnet", false));
  EXPECT_TRUE(calls_a_provider_on_loopback("mainnet", true));
}

} // namespace
} // namespace weir
