// The addresses that a host observes and announces.
#include "adapters/libp2p/host/peer_store.hpp"
#include "tests/libp2p/support.hpp"

namespace weir::libp2p::test {
namespace {

using address_texts = std::vector<std::string>;

address_texts texts_of(const std::vector<multiaddr>& addresses) {
  address_texts out;
  std::ranges::transform(addresses, std::back_inserter(out), &multiaddr::text);
  return out;
}

/// Listens on all IPv4 interfaces, behind NAT. No socket is involved.
own_addresses home_addresses(announce_rules rules = {}) {
  own_addresses book{std::move(rules)};
  book.add_listener(address_of("/ip4/0.0.0.0/tcp/4001"));
  book.set_interfaces({address_of("/ip4/127.0.0.1"), address_of("/ip4/192.168.1.2"), address_of("/ip6/fd00::2")});
  return book;
}

void report(own_addresses& book, std::uint8_t peer, const std::string& remote, const std::string& observed,
            bool outbound = true) {
  book.on_observed(identity_of(peer).id(), address_of(remote), address_of(observed), outbound);
}

TEST(libp2p_ip_range, parses_prefixes_and_refuses_anything_else) {
  const auto range = must(ip_range::parse("/ip4/10.128.0.0/ipcidr/9"));
  EXPECT_TRUE(range.contains(address_of("/ip4/10.255.0.1/tcp/1")));
  EXPECT_FALSE(range.contains(address_of("/ip4/10.127.0.1/tcp/1")));
  EXPECT_FALSE(range.contains(address_of("/ip6/a80::/tcp/1")));
  EXPECT_FALSE(range.contains(address_of("/dns4/example.com/tcp/1")));
  EXPECT_TRUE(must(ip_range::parse("/ip6/::1")).contains(address_of("/ip6/::1/tcp/1")));
  EXPECT_EQ(subscriber_of(address_of("/ip6/2a00:1:2:3ff::1")), subscriber_of(address_of("/ip6/2a00:1:2:300::2")));
  EXPECT_NE(subscriber_of(address_of("/ip6/2a00:1:2:3ff::1")), subscriber_of(address_of("/ip6/2a00:1:2:400::1")));
  for (const char* text : {"", "10.0.0.0/8", "/ip4/10.0.0.0/ipcidr/33", "/ip4/10.0.0.0/ipcidr/", "/dns4/a.b/ipcidr/8",
                           "/ip4/10.0.0.0/ipcidr/8/tcp/1", "/ip4/10.0.0.0/tcp/1", "/ip6/::/ipcidr/-1"})
    EXPECT_EQ(code_of(ip_range::parse(text)), errc::malformed) << text;
}

TEST(libp2p_own_addresses, a_wildcard_follows_the_interfaces) {
  auto book = home_addresses();
  EXPECT_EQ(texts_of(book.current().announced),
            (address_texts{"/ip4/127.0.0.1/tcp/4001", "/ip4/192.168.1.2/tcp/4001"}));
  book.set_interfaces({address_of("/ip4/192.168.1.3")});
  EXPECT_EQ(texts_of(book.current().announced), address_texts{"/ip4/192.168.1.3/tcp/4001"});
}

TEST(libp2p_own_addresses, an_observed_address_is_a_candidate_and_is_not_announced) {
  auto book = home_addresses();
  const auto announced = book.current().announced;
  report(book, 1, "/ip4/45.0.0.1/tcp/4001", "/ip4/44.0.0.1/tcp/50000");
  report(book, 2, "/ip4/45.0.0.1/tcp/4002", "/ip4/44.0.0.1/tcp/50000");    // the same observer
  report(book, 3, "/ip4/192.168.1.9/tcp/4001", "/ip4/44.0.0.9/tcp/50000"); // not an outside observer
  report(book, 4, "/ip4/45.0.0.2/tcp/4001", "/ip4/10.0.0.1/tcp/4001");
  EXPECT_EQ(texts_of(book.current().candidates), address_texts{"/ip4/44.0.0.1/tcp/4001"});
  report(book, 5, "/ip4/45.0.0.3/tcp/40000", "/ip4/44.0.0.1/tcp/14001", false);
  EXPECT_EQ(texts_of(book.current().observed), (address_texts{"/ip4/44.0.0.1/tcp/14001", "/ip4/44.0.0.1/tcp/4001"}));
  EXPECT_EQ(book.current().announced, announced);
  for (const std::uint8_t peer : {1, 2, 5})
    book.on_disconnected(identity_of(peer).id());
  EXPECT_TRUE(book.current().observed.empty());
}

TEST(libp2p_own_addresses, many_false_reports_do_not_displace_one_that_two_observers_share) {
  auto book = home_addresses();
  for (std::uint8_t peer = 1; peer <= 40; ++peer)
    report(book, peer, "/ip4/45.0.0.1/tcp/1", "/ip4/11.0.0." + std::to_string(peer) + "/tcp/4001");
  report(book, 41, "/ip4/45.0.0.2/tcp/1", "/ip4/44.0.0.1/tcp/50000");
  report(book, 42, "/ip4/45.0.0.3/tcp/1", "/ip4/44.0.0.1/tcp/50001");
  const auto observed = texts_of(book.current().observed);
  EXPECT_EQ(observed.size(), own_addresses::max_observed);
  EXPECT_EQ(std::ranges::count(observed, "/ip4/44.0.0.1/tcp/4001"), 1);
}

TEST(libp2p_own_addresses, the_rules_append_exclude_and_replace) {
  const auto announced_with = [](announce_rules rules) {
    auto book = home_addresses(std::move(rules));
    book.set(address_source::confirmed, {address_of("/ip4/44.0.0.1/tcp/4001")});
    book.set(address_source::mapped, {address_of("/ip4/100.64.0.1/tcp/4001")}); // behind a second NAT
    return texts_of(book.current().announced);
  };
  const auto name = address_of("/dns4/example.com/tcp/1");
  EXPECT_EQ(announced_with({.append = {name}, .exclude = {must(ip_range::parse("/ip4/127.0.0.0/ipcidr/8"))}}),
            (address_texts{"/ip4/192.168.1.2/tcp/4001", name.text(), "/ip4/44.0.0.1/tcp/4001"}));
  EXPECT_EQ(announced_with({.replace = {name}}), address_texts{name.text()});
}

TEST(libp2p_own_addresses, many_interfaces_leave_room_for_an_outside_address) {
  auto book = home_addresses();
  std::vector<multiaddr> interfaces;
  interfaces.reserve(50);
  for (int i = 0; i < 50; ++i)
    interfaces.push_back(address_of("/ip4/172.17.0." + std::to_string(i)));
  book.set_interfaces(interfaces);
  book.set(address_source::mapped, {address_of("/ip4/44.0.0.1/tcp/4001")});
  EXPECT_EQ(book.current().announced.size(), max_peer_addresses);
  EXPECT_EQ(book.current().announced.back().text(), "/ip4/44.0.0.1/tcp/4001");
}

TEST(libp2p_own_addresses, a_host_learns_where_peers_see_it_and_pushes_new_addresses) {
  auto options = loopback_options();
  options.outside = address_scope::any;
  const auto own = start_host(1, options), other = start_host(2);
  const auto identified = watch(*other, peer_event::identified), gone = watch(*other, peer_event::disconnected);
  must(dial(*own, other->info()));
  identified.take();
  EXPECT_EQ(own->own_state().observed, own->info().addresses);

  auto expected = own->info().addresses;
  own->set_addresses(address_source::mapped, {expected.emplace_back(address_of("/ip4/192.0.2.1/tcp/1"))});
  identified.take();
  EXPECT_EQ(other->status_of(own->info().id)->info.addresses, expected);
  own->disconnect(other->info().id);
  gone.take();
  EXPECT_TRUE(own->own_state().observed.empty());
  EXPECT_EQ(other->reported_addresses(own->info().id).addresses, expected);
}

TEST(libp2p_peer_store, forgets_the_reported_addresses_of_a_peer_that_stays_away) {
  peer_store store{milliseconds{1}, milliseconds{1}};
  const peer_info peer{identity_of(1).id(), {address_of("/ip4/192.0.2.1/tcp/1")}};
  store.on_disconnected(peer, milliseconds{1});
  EXPECT_EQ(store.recently_reported(peer.id, peer_store::report_lifetime).addresses, peer.addresses);
  EXPECT_TRUE(store.recently_reported(peer.id, peer_store::report_lifetime + milliseconds{1}).addresses.empty());
}

} // namespace
} // namespace weir::libp2p::test
