#include "storage/ethereum/warm_permissions.hpp"

#include "storage/ethereum/abi.hpp"
#include "storage/ethereum/typed_data.hpp"

namespace weir::ethereum {

namespace {

abi_value signature_value(const filecoin::secret_key& payer, const uint256& digest) {
  return abi_value::blob(sign_digest(payer, digest).to_bytes());
}

uint256 domain_at(const warm::contracts& at) {
  return service_domain(at.chain_id, at.service);
}

} // namespace

bytes permit_addition(const filecoin::secret_key& payer, const warm::contracts& at, const uint256& client_set_id,
                      const uint256& nonce, const std::vector<cid>& pieces) {
  std::vector<bytes> binary;
  binary.reserve(pieces.size());
  for (const auto& piece : pieces)
    binary.push_back(to_bytes(piece.data()));
  const auto digest =
      add_pieces_digest(domain_at(at), client_set_id, nonce, binary, std::vector<warm::metadata>(pieces.size()));
  const auto no_metadata = abi_value::array(std::vector<abi_value>(pieces.size(), abi_value::array({})));
  return abi_encode({nonce, no_metadata, no_metadata, signature_value(payer, digest)});
}

bytes permit_creation_and_addition(const filecoin::secret_key& payer, const warm::contracts& at,
                                   const uint256& client_set_id, const eth_address& payee,
                                   const warm::metadata& metadata, const uint256& nonce,
                                   const std::vector<cid>& pieces) {
  std::vector<abi_value> keys, values;
  for (const auto& entry : metadata) {
    keys.push_back(abi_value::text(entry.key));
    values.push_back(abi_value::text(entry.value));
  }
  const auto digest = create_data_set_digest(domain_at(at), client_set_id, payee, metadata);
  const auto creation = abi_encode({address_of(payer), client_set_id, abi_value::array(keys), abi_value::array(values),
                                    signature_value(payer, digest)});
  return abi_encode(
      {abi_value::blob(creation), abi_value::blob(permit_addition(payer, at, client_set_id, nonce, pieces))});
}

bytes permit_removal(const filecoin::secret_key& payer, const warm::contracts& at, const uint256& client_set_id,
                     const std::vector<std::uint64_t>& piece_ids) {
  return abi_encode({signature_value(payer, remove_pieces_digest(domain_at(at), client_set_id, piece_ids))});
}

bytes permit_termination(const filecoin::secret_key& payer, const warm::contracts& at, std::uint64_t set) {
  return abi_encode({signature_value(payer, terminate_service_digest(domain_at(at), set))});
}

} // namespace weir::ethereum
