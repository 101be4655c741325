// Port mappings on a router in memory. tests/e2e/ipfs/reachability_test.py covers the two protocols.
#include "adapters/port_mapping/mapping_session.hpp"
#include "tests/libp2p/support.hpp"

namespace weir::port_mapping {
namespace {

namespace hosts = libp2p::test;

struct router_model {
  bool is_up = true;
  std::string outside_ip = "44.0.0.1";
  std::map<local_port, std::uint16_t> mappings;
  std::vector<std::uint16_t> wanted; ///< of each request
};

class modelled_router final : public nat_router {
public:
  explicit modelled_router(std::shared_ptr<router_model> model) : model_{std::move(model)} {}

  bool serves(const std::string& ip) const override { return ip.starts_with("192.168.1."); }
  result<port_lease> map(const local_port& port, std::uint16_t wanted, std::chrono::seconds lifetime) override {
    if (!model_->is_up)
      return fail(errc::timeout, "The router is down.");
    model_->wanted.push_back(wanted);
    return port_lease{model_->outside_ip, model_->mappings[port] = port.number + 10'000, lifetime};
  }
  void unmap(const local_port& port, const port_lease& /* lease */) override { model_->mappings.erase(port); }

private:
  std::shared_ptr<router_model> model_;
};

struct port_mapping_session : testing::Test {
  mapping_outcome renew(const std::vector<std::string>& listeners) {
    std::vector<libp2p::multiaddr> addresses;
    std::ranges::transform(listeners, std::back_inserter(addresses), hosts::address_of);
    return session.renew(addresses);
  }
  static std::string text_of(const mapping_outcome& outcome) {
    std::string out;
    for (const auto& address : outcome.addresses)
      out += address.text() + " ";
    return out + outcome.problem;
  }
  result<std::unique_ptr<nat_router>> find_router(bool is_ip6) {
    ++searches;
    if (is_ip6 || !model->is_up)
      return fail(errc::not_found, "No router answers.");
    return std::unique_ptr<nat_router>{std::make_unique<modelled_router>(model)};
  }

  std::shared_ptr<router_model> model = std::make_shared<router_model>();
  int searches = 0;
  mapping_session session{[this](bool is_ip6) { return find_router(is_ip6); }, std::chrono::seconds{600}};
};

TEST_F(port_mapping_session, maps_each_transport_on_the_routers_network_and_releases_what_is_gone) {
  const auto outcome = renew({"/ip4/127.0.0.1/tcp/4001", "/ip4/172.17.0.1/tcp/4001", "/ip4/192.168.1.2/tcp/4001",
                              "/ip4/192.168.1.2/udp/4001/quic-v1", "/ip4/192.168.1.2/tcp/4002/ws"});
  EXPECT_EQ(text_of(outcome), "/ip4/44.0.0.1/tcp/14001 /ip4/44.0.0.1/udp/14001/quic-v1 /ip4/44.0.0.1/tcp/14002/ws ");
  EXPECT_EQ(outcome.min_lifetime, std::chrono::seconds{600});
  renew({"/ip4/192.168.1.2/tcp/4001"});
  EXPECT_EQ(model->mappings.size(), 1U);
  EXPECT_EQ(model->wanted, (std::vector<std::uint16_t>{4001, 4001, 4002, 14'001}));
  EXPECT_EQ(searches, 1);
  session.release();
  EXPECT_TRUE(model->mappings.empty());
}

TEST_F(port_mapping_session, finds_the_router_again_after_an_outage_and_takes_its_new_address) {
  const std::vector<std::string> listeners{"/ip4/192.168.1.2/tcp/4001"};
  renew(listeners);
  model->is_up = false;
  EXPECT_EQ(text_of(renew(listeners)), "The router is down.");
  EXPECT_EQ(text_of(renew(listeners)), "No router answers.");
  model->is_up = true;
  model->outside_ip = "44.0.0.2";
  EXPECT_EQ(text_of(renew(listeners)), "/ip4/44.0.0.2/tcp/14001 ");
}

TEST_F(port_mapping_session, says_why_it_has_no_public_address) {
  EXPECT_NE(renew({"/ip4/127.0.0.1/tcp/4001", "/ip4/44.0.0.1/tcp/4001"}).problem.find("no address"), std::string::npos);
  EXPECT_EQ(searches, 0);
  EXPECT_NE(renew({"/ip4/172.17.0.1/tcp/4001"}).problem.find("router's network"), std::string::npos);
  for (const char* outside : {"100.64.0.1", "", "44.0.0.1/tcp/1/ip4/44.0.0.1"}) {
    model->outside_ip = outside;
    EXPECT_NE(renew({"/ip4/192.168.1.2/tcp/4001"}).problem.find("another NAT"), std::string::npos) << outside;
  }
}

} // namespace
} // namespace weir::port_mapping
