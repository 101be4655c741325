// The parsers of libp2p messages. The first byte selects one.
#include "adapters/libp2p/bitswap/message.hpp"
#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/core/protobuf.hpp"
#include "adapters/libp2p/deals/boost.hpp"
#include "adapters/libp2p/host/identify.hpp"
#include "adapters/libp2p/routing/dht_message.hpp"
#include "adapters/libp2p/routing/ipns_record.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;
using namespace weir::libp2p;

namespace {

void fuzz_bitswap(bytes_view in) {
  auto message = bitswap_wire::decode(in);
  if (!message)
    return;
  auto ids = bitswap_wire::compute_cids(message->blocks);
  for (std::size_t i = 0; i < ids.size(); ++i)
    fuzz::require(ids[i].empty() || verify_block(ids[i], message->blocks[i].data).ok());
  bytes again;
  bitswap_wire::put_wants(again, message->wants);
  fuzz::require(bitswap_wire::decode(again)->wants.size() == message->wants.size());
}

/// Signs the input as the data of a record, so that the checks after the signature are reached.
void fuzz_ipns_data(const identity& key, bytes_view in) {
  bytes record;
  pb::put_bytes(record, 8, key.sign(concat(as_bytes("ipns-signature:"), in)));
  pb::put_bytes(record, 9, in);
  auto content = ipns::validate_record(key.id(), record, ipns::time_point::min());
  fuzz::require(content || content.error().code != errc::signature);
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto key = *identity::from_seed(bytes(32, 1));
  if (size == 0)
    return 0;
  bytes_view in{data + 1, size - 1};
  switch (data[0] % 8) {
  case 0:
    fuzz_bitswap(in);
    break;
  case 1:
    if (auto message = dht_message::decode(in))
      fuzz::require(dht_message::decode(message->encode())->encode() == message->encode());
    break;
  case 2:
    if (identify_message message; merge_identify(in, message))
      fuzz::require(message.addresses.size() <= max_peer_addresses
                    && message.opaque_addresses.size() <= max_peer_addresses);
    break;
  case 3:
    fuzz::require(!ipns::validate_record(identity::from_seed(bytes(32, 2))->id(), in, {}));
    std::ignore = ipns::validate_record(key.id(), in, {});
    break;
  case 4:
    fuzz_ipns_data(key, in);
    break;
  case 5:
    if (auto decoded = public_key::decode(in))
      fuzz::require(public_key::decode(decoded->encoded())->id() == decoded->id());
    if (auto secret = decode_private_key(in))
      fuzz::require(secret->key().verify(in, secret->sign(in)).ok());
    if (auto peer = peer_info::parse(as_text(in)))
      fuzz::require(*peer_id::parse(peer->id.text()) == peer->id);
    break;
  case 6:
    std::ignore = parse_txt_response(in);
    break;
  default:
    std::ignore = boost_deals::decode_transports(in);
  }
  return 0;
}
