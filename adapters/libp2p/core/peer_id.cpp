#include "adapters/libp2p/core/peer_id.hpp"

#include "storage/filecoin/multiaddr.hpp"
#include "storage/hash/digest.hpp"

namespace weir::libp2p {

namespace {

constexpr std::size_t max_inline_key = 42;

} // namespace

result<peer_id> peer_id::parse(std::string_view text) {
  WEIR_TRY(auto multihash, filecoin::parse_peer_id(text));
  return from_bytes(multihash);
}

result<peer_id> peer_id::from_bytes(bytes_view multihash) {
  bool valid = multihash.size() > 2 && multihash[1] == multihash.size() - 2
               && (multihash[0] == hash_code::identity ? multihash[1] <= max_inline_key
                                                       : multihash[0] == hash_code::sha2_256 && multihash[1] == 32);
  if (!valid)
    return fail(errc::malformed, "A peer id must be a SHA-256 or identity multihash of a public key.");
  peer_id id;
  id.data_ = as_text(multihash);
  return id;
}

peer_id peer_id::of_encoded_key(bytes_view key) {
  auto digest = sha2_256(key);
  bool inlined = key.size() <= max_inline_key;
  auto body = inlined ? key : bytes_view{digest};
  peer_id id;
  id.data_ = {static_cast<char>(inlined ? hash_code::identity : hash_code::sha2_256), static_cast<char>(body.size())};
  id.data_ += as_text(body);
  return id;
}

bytes_view peer_id::inline_key() const {
  return !empty() && data()[0] == hash_code::identity ? data().subspan(2) : bytes_view{};
}

std::string peer_id::text() const {
  return filecoin::peer_id_text(data());
}

std::string peer_id::ipns_name() const {
  return empty() ? std::string{} : cid::v1(codec::libp2p_key, data()).text(multibase::base36);
}

} // namespace weir::libp2p
