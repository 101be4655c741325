#pragma once
// What the gateway needs from a node. Every function is called on the HTTP thread, must not block, and calls its
// callback once, on that thread.
#include "adapters/http/message.hpp"
#include "messages/types/ids.hpp"
#include "storage/ipld/block_io.hpp"

#include <functional>
#include <stop_token>

namespace weir::gateway {

struct root_query {
  cid root;
  bool verifiable = false;  ///< a raw block or a CAR is requested
  bool cached_only = false; ///< nothing may be retrieved from elsewhere
};

/// Says whether a block may be read. It runs on the thread that reads blocks.
using block_filter = std::function<bool(const cid&, block_source&)>;

/// Permission to read a root and what is below it.
struct root_access {
  std::string name;        ///< its extension gives the type of a single file
  bool local = true;       ///< false if it is offloaded
  bool retrievable = true; ///< missing blocks may be retrieved from providers
  block_filter filter{};   ///< if set, other blocks look missing
};

struct client {
  std::string owner; ///< concurrent responses are shared fairly among owners
  /// Fails with errc::not_found for a root that this client may not read.
  std::function<void(const root_query&, std::function<void(const result<root_access>&)>)> authorize;
};

/// Runs `step` on a thread that may block. If it fails on a block that can be retrieved, runs it again with that
/// block. Then passes its outcome to `done`.
using block_reader =
    std::function<void(std::function<status(block_source&)> step, std::function<void(const status&)> done)>;

struct resolved_name {
  cid root;
  std::string path; ///< below `root`
  std::uint32_t ttl_s = 0;
};

/// A signed IPNS record.
struct name_record {
  bytes data;
  std::uint32_t ttl_s = 0;
};

struct backend {
  /// Identifies the sender by its token or cookie, or as the operator where none is needed.
  std::function<result<client>(const http::request&)> authenticate;
  /// Returns the reader for one response.
  std::function<block_reader(bool may_retrieve)> open_reader;
  std::function<unix_ms()> clock;

  /// Optional. A public root is served to every client and origin, without a token.
  std::function<bool(const cid& root)> is_public;
  /// Optional, and called on any thread. Such a block is public too, but what it links to need not be.
  std::function<bool(const cid& block)> is_public_block;
  /// Optional. Resolves an IPNS key or a DNSLink name. Without it there is no /ipns.
  std::function<void(const std::string& name, std::function<void(const result<resolved_name>&)>)> resolve_name;
  /// Optional. Finds the record of an IPNS key.
  std::function<void(const std::string& name, std::function<void(const result<name_record>&)>)> find_record;
  /// Whether a Host with a DNSLink to a public root is served as a website. Needs `is_public` and `resolve_name`.
  bool websites = false;
  /// The domains of the subdomain gateway, which also serves only public data. Needs `websites`.
  std::vector<std::string> domains;
  /// Optional. Returns the reader for a root that the client may not read here. It gives public blocks, and with
  /// `may_fetch` those of the IPFS network. `stop` is requested when the client has gone.
  std::function<block_reader(bool may_fetch, const std::stop_token& stop)> open_network_reader;
  /// Optional, and called on any thread. Such a block, or such a path below it, is served to no client.
  std::function<bool(const cid& block, std::string_view path)> is_denied;
  /// The same for an IPNS key or a domain. Set both or neither.
  std::function<bool(std::string_view name, std::string_view path)> is_denied_name;
  /// Optional, and called on any thread before a public block is sent in the raw format. Its client asks for the links
  /// next.
  std::function<void(const cid& block, bytes_view data)> on_public_block;
};

} // namespace weir::gateway
