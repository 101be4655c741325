// /dnsaddr/HOST without a peer id.
#include "adapters/libp2p/host/bootstrapper.hpp"
#include "tests/libp2p/support.hpp"

#include <map>
#include <set>

namespace weir::libp2p::test {
namespace {

name_service serving_txt(std::map<std::string, std::vector<std::string>> records) {
  name_service names;
  names.txt_records = [records = std::move(records)](const std::string& name) -> result<std::vector<std::string>> {
    const auto found = records.find(name);
    if (found == records.end())
      return fail(errc::unreachable);
    return found->second;
  };
  return names;
}

TEST(libp2p_peer_list, is_grouped_by_peer_and_bounded) {
  const auto entry = [](int port, std::uint8_t seed) {
    return "dnsaddr=/ip4/192.0.2.1/tcp/" + std::to_string(port) + "/p2p/" + identity_of(seed).id().text();
  };
  std::vector<std::string> many;
  for (std::uint8_t seed = 0; seed <= max_listed_peers; ++seed)
    many.push_back(entry(1, seed));
  const auto names =
      serving_txt({{"_dnsaddr.top", {"other", entry(1, 1), "dnsaddr=/dnsaddr/inner", "dnsaddr=/dnsaddr/gone"}},
                   {"_dnsaddr.inner", {entry(2, 1), entry(3, 2), "dnsaddr=/dnsaddr/top"}},
                   {"_dnsaddr.empty", {"dnsaddr=/ip4/192.0.2.1/tcp/1"}},
                   {"_dnsaddr.many", many}});
  const auto listed = must(list_peers(names, address_of("/dnsaddr/top")));
  ASSERT_EQ(listed.size(), 2U);
  EXPECT_EQ(listed[0].addresses.size(), 2U);
  EXPECT_EQ(listed[1].id, identity_of(2).id());
  EXPECT_EQ(must(list_peers(names, address_of("/dnsaddr/many"))).size(), max_listed_peers);
  EXPECT_EQ(code_of(list_peers(names, address_of("/dnsaddr/empty"))), errc::unreachable);
  EXPECT_EQ(code_of(list_peers(names, address_of("/dns/top"))), errc::invalid_argument);
}

TEST(libp2p_peer_list, the_bootstrapper_dials_each_listed_peer) {
  const auto first = start_host(2), second = start_host(3);
  auto options = loopback_options();
  options.names =
      serving_txt({{"_dnsaddr.peers.test",
                    {"dnsaddr=" + first->info().texts().front(), "dnsaddr=" + second->info().texts().front()}}});
  const auto own = start_host(1, options);
  const auto connected = watch(*own, peer_event::identified);
  const mailbox<peer_id> failed;
  bootstrap_options joining;
  joining.peer_lists = {address_of("/dnsaddr/gone.test"), address_of("/dnsaddr/peers.test")};
  joining.on_failure = [failed](const peer_id& peer, const error&) { failed(peer); };
  const bootstrapper running{*own, joining};
  EXPECT_TRUE(failed.take().empty());
  EXPECT_EQ((std::set{connected.take(), connected.take()}), (std::set{first->info().id, second->info().id}));
}

} // namespace
} // namespace weir::libp2p::test
