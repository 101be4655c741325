#pragma once
// Bitswap messages (https://specs.ipfs.tech/bitswap-protocol/). Encoding appends one field at a time to a message.
#include "messages/types/cid.hpp"

namespace weir::libp2p::bitswap_wire {

inline constexpr std::size_t max_message_size = 4 << 20;
/// Wants, blocks and presences beyond this number are ignored, each kind by itself.
inline constexpr std::size_t max_entries = 8192;

/// 1.1 added CID prefixes to blocks; 1.2 added want-have and presences.
enum class version : std::uint8_t { v1_0, v1_1, v1_2 };

/// The protocol ids, newest first.
const std::vector<std::string>& protocols();
version version_of(std::string_view protocol);

struct want {
  cid id;
  std::int32_t priority = 1;
  bool cancel = false;
  bool have_only = false;
  bool send_dont_have = false;
};

/// Both views point into the message. The receiver computes the CID.
struct block {
  bytes_view prefix; ///< empty in version 1.0
  bytes_view data;
};

struct presence {
  cid id;
  bool have = false;
};

struct message {
  std::vector<want> wants;
  bool full = false; ///< the wants replace all earlier ones
  std::vector<block> blocks;
  std::vector<presence> presences;
};

/// Skips entries with an invalid CID. errc::malformed.
result<message> decode(bytes_view encoded);

/// Hashes the blocks. A block with an invalid prefix or an unsupported hash function gets an empty CID.
std::vector<cid> compute_cids(std::span<const block> blocks);

void put_wants(bytes& out, std::span<const want> wants, bool full = false);
void put_block(bytes& out, version peer, const cid& id, bytes_view data);
/// Appends all of a block's field but its `size` bytes of data, which must follow.
void put_block_head(bytes& out, version peer, const cid& id, std::size_t size);
void put_presence(bytes& out, const presence& answer);

} // namespace weir::libp2p::bitswap_wire
