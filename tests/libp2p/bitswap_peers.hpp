#pragma once
// Bitswap peers for tests: a real one, and one that follows a script.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/bitswap/message.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "tests/libp2p/support.hpp"

namespace weir::libp2p::test {

namespace wire = bitswap_wire;

/// A host that serves `blocks` to every peer and fetches into `received`.
struct bitswap_peer {
  explicit bitswap_peer(std::uint8_t seed, bitswap_options options = {}) : node{start_host(seed)} {
    options.source = &blocks;
    if (!options.may_serve)
      options.may_serve = [](const peer_id&, const cid&) { return true; };
    exchange = must(bitswap::start(*node, std::move(options)));
  }

  cid put(const bytes& block, const cid_format& format = {}) {
    auto id = must(cid_of(format, block));
    must(blocks.put(id, block));
    return id;
  }
  cid put_node(const std::vector<cid>& children, std::uint64_t child_size = 1) {
    pb_node parent;
    for (const auto& child : children)
      parent.links.push_back({child, "", child_size});
    return put(encode_dag_pb(parent), {0, codec::dag_pb});
  }
  std::vector<cid> put_leaves(std::size_t count, std::size_t size) {
    std::vector<cid> leaves(count);
    for (std::size_t i = 0; i < count; ++i)
      leaves[i] = put(concat(bytes(size), as_bytes(std::to_string(i))));
    return leaves;
  }
  fetch_request request(const cid& root, std::vector<peer_info> peers) {
    fetch_request out{root, true, std::move(peers), address_scope::any, received};
    out.limits.progress_timeout = out.limits.want_timeout = never;
    return out;
  }
  result<fetch_progress> fetch(const fetch_request& what) {
    return await<fetch_progress>([&](auto done) { exchange->fetch(what, done); });
  }

  memory_blocks blocks;
  std::shared_ptr<memory_blocks> received = std::make_shared<memory_blocks>();
  std::unique_ptr<host> node;
  std::unique_ptr<bitswap> exchange;
};

/// A host that speaks one version of bitswap by hand.
struct scripted_peer {
  using script = std::function<void(scripted_peer&, const peer_id&, const wire::message&)>;

  scripted_peer(std::uint8_t seed, script on_message, std::string version = wire::protocols()[0])
      : react{std::move(on_message)}, protocol{std::move(version)}, node{start_host(seed)} {
    must(node->add_protocol(protocol, [this](const stream_ptr& in) { read(in); }));
  }
  void read(const stream_ptr& in) {
    in->read_message(wire::max_message_size, never, [this, in](const auto& message) {
      if (!message || !*message)
        return;
      react(*this, in->peer(), must(wire::decode(**message)));
      read(in);
    });
  }
  void send_raw(const peer_id& to, const bytes& data) {
    auto& own = *node;
    own.open_stream(to, {protocol}, [data](const auto& out) {
      if (out)
        (*out)->write(data);
    });
  }
  void send_wants(const peer_id& to, const std::vector<wire::want>& wants) {
    bytes message;
    wire::put_wants(message, wants);
    send_raw(to, framed(message));
  }

  script react;
  std::string protocol;
  std::unique_ptr<host> node;
};

} // namespace weir::libp2p::test
