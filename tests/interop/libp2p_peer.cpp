// libp2p_peer FOLDER [tls|noise|MULTIADDR]...: a peer for the interop tests, with bitswap and a LAN DHT server.
// It listens on the addresses, or on loopback TCP.
// It prints its address, then answers each command line with "ok ..." or "error ...".
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/host/relay_reservations.hpp"
#include "adapters/libp2p/routing/ipns.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/import/tree_import.hpp"
#include "storage/ipld/links.hpp"
#include "tests/libp2p/boost_calls.hpp"

#include <future>
#include <iostream>
#include <sstream>

using namespace weir;
using namespace weir::libp2p;

namespace {

template <class T>
result<T> await(const std::function<void(handler<T>)>& start) {
  auto outcome = std::make_shared<std::promise<result<T>>>();
  auto future = outcome->get_future();
  start([outcome](result<T> value) { outcome->set_value(std::move(value)); });
  return future.get();
}

std::string joined(const std::vector<std::string>& words) {
  std::string out;
  for (const auto& word : words)
    out += word + " ";
  return out;
}

struct peer {
  std::unique_ptr<block_store> store;
  std::unique_ptr<host> node;
  std::unique_ptr<bitswap> exchange;
  std::unique_ptr<kademlia> dht;
  std::unique_ptr<relay_reservations> reservations;

  result<std::string> run(const std::string& command, const std::string& first, const std::string& second) {
    if (command == "add") {
      auto writer = store->pack_writer();
      WEIR_TRY(auto root, import_tree(first, *writer));
      WEIR_CHECK(writer->commit());
      return root.id.text();
    }
    if (command == "unreachable") {
      node->set_reachability(reachability::unreachable);
      return std::string{};
    }
    if (command == "addresses")
      return joined(peer_info{node->info().id, node->own_state().announced}.texts());
    if (command == "publish") {
      ipns::entry content{first, std::stoull(second), std::chrono::sys_days{std::chrono::year{2200} / 1 / 1}};
      WEIR_TRY(auto stored, await<std::size_t>([&](auto done) { ipns::publish(*dht, node->self(), content, done); }));
      return std::to_string(stored);
    }
    if (first.starts_with('/')) {
      WEIR_TRY(auto other, peer_info::parse(first));
      return with_address(command, other);
    }
    if (command == "resolve" || command == "find-peer" || command == "remote") {
      WEIR_TRY(auto id, peer_id::parse(first));
      return with_id(command, id);
    }
    WEIR_TRY(auto content, cid::parse(first));
    return with_cid(command, content, second);
  }

  result<std::string> with_address(const std::string& command, const peer_info& other) {
    if (command == "bootstrap") {
      WEIR_TRY(auto size, await<std::size_t>([&](auto done) { dht->bootstrap({other}, done); }));
      return std::to_string(size);
    }
    if (command == "ask") {
      WEIR_TRY(auto response, await<filecoin::mk12::ask_response>([&](auto done) {
                 boost_deals::query_ask(*node, {other, address_scope::any}, {address::from_id(1000)}, done);
               }));
      return std::to_string(response.answer.value().what.max_piece);
    }
    WEIR_CHECK(await<void>([&](auto done) { node->connect(other, address_scope::any, done); }));
    WEIR_CHECK(await<std::chrono::microseconds>([&](auto done) { node->ping(other.id, done); }));
    auto connected = node->status_of(other.id).value();
    return connected.security + " " + connected.agent;
  }

  result<std::string> with_id(const std::string& command, const peer_id& id) {
    if (command == "remote")
      return node->status_of(id).value_or(peer_status{}).remote.text();
    if (command == "resolve") {
      WEIR_TRY(auto found, await<ipns::entry>([&](auto done) { ipns::resolve(*dht, id, done); }));
      return found.value;
    }
    WEIR_TRY(auto found, await<peer_info>([&](auto done) { dht->find_peer(id, done); }));
    return joined(found.texts());
  }

  result<std::string> with_cid(const std::string& command, const cid& content, const std::string& source) {
    std::string out;
    if (command == "fetch") {
      WEIR_TRY(auto other, peer_info::parse(source));
      std::shared_ptr writer = store->pack_writer();
      fetch_request request{content, true, {other}, address_scope::any, writer};
      WEIR_TRY(auto total, await<fetch_progress>([&](auto done) { exchange->fetch(request, done); }));
      WEIR_CHECK(writer->commit());
      return std::to_string(total.fetched_blocks);
    }
    if (command == "provide") {
      WEIR_TRY(auto told, await<std::size_t>([&](auto done) { dht->provide(content, done); }));
      return std::to_string(told);
    }
    if (command == "providers") {
      WEIR_TRY(auto found, await<std::vector<peer_info>>([&](auto done) { dht->find_providers(content, 20, done); }));
      for (const auto& provider : found)
        out += joined(provider.texts());
      return out;
    }
    WEIR_CHECK(for_each_block(content, *store, [&](const cid& id, bytes_view block) { // "refs"
      out += id.text() + " ";
      return verify_block(id, block);
    }));
    return out;
  }
};

status serve(const std::filesystem::path& folder, const std::vector<std::string>& arguments) {
  peer self;
  WEIR_TRY(self.store, block_store::open(folder / "blocks"));
  WEIR_TRY(auto key, identity::load_or_create(folder / "identity"));
  host_options options;
  for (const auto& argument : arguments) {
    if (argument.starts_with('/')) {
      WEIR_TRY(options.listen.emplace_back(), multiaddr::parse(argument));
    } else {
      options.security = {argument == "tls" ? security_protocol::tls : security_protocol::noise};
    }
  }
  if (options.listen.empty())
    options.listen = {*multiaddr::parse("/ip4/127.0.0.1/tcp/0")};
  WEIR_TRY(self.node, host::start(key, options));
  WEIR_TRY(self.reservations, relay_reservations::start(*self.node));
  WEIR_TRY(self.exchange, bitswap::start(*self.node, {self.store.get(), [](auto&, auto&) { return true; }}));
  WEIR_TRY(self.dht, kademlia::start(*self.node, {dht_network::lan, true}));
  std::cout << self.node->info().texts().front() << '\n' << std::flush;
  for (std::string line; std::getline(std::cin, line);) {
    std::string command, first, second;
    std::istringstream{line} >> command >> first >> second;
    auto answer = self.run(command, first, second);
    std::cout << (answer ? "ok " + *answer : "error " + to_string(answer.error())) << '\n' << std::flush;
  }
  return {};
}

} // namespace

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape): an exception fails the test
  auto done = argc > 1 ? serve(argv[1], {argv + 2, argv + argc})
                       : fail(errc::usage, "libp2p_peer FOLDER [tls|noise|MULTIADDR]...");
  if (!done)
    std::cerr << to_string(done.error()) << '\n';
  return done ? 0 : 1;
}
