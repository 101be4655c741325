#include "storage/ethereum/typed_data.hpp"

#include "storage/ethereum/abi.hpp"
#include "storage/ethereum/keccak.hpp"

#include <algorithm>

namespace weir::ethereum {

namespace {

// The hash of a type covers the type and then those that it uses, sorted by name.
const std::string cid_type = "Cid(bytes data)";
const std::string metadata_entry_type = "MetadataEntry(string key,string value)";
const std::string piece_metadata_type = "PieceMetadata(uint256 pieceIndex,MetadataEntry[] metadata)";

uint256 hash_text(std::string_view text) {
  return keccak_256(as_bytes(text));
}

/// An array is the hash of its items' words.
uint256 hash_words(const std::vector<abi_value>& words) {
  return keccak_256(abi_encode(words));
}

uint256 hash_metadata(const warm::metadata& metadata) {
  std::vector<abi_value> entries;
  entries.reserve(metadata.size());
  for (const auto& entry : metadata)
    entries.emplace_back(hash_words({hash_text(metadata_entry_type), hash_text(entry.key), hash_text(entry.value)}));
  return hash_words(entries);
}

/// `words` are the hash of the type and the struct's members.
uint256 typed_digest(const uint256& domain, const std::vector<abi_value>& words) {
  std::array<std::uint8_t, 66> text{0x19, 0x01};
  std::ranges::copy(domain.data, text.begin() + 2);
  std::ranges::copy(hash_words(words).data, text.begin() + 34);
  return keccak_256(text);
}

} // namespace

uint256 domain_separator(std::string_view name, std::string_view version, std::uint64_t chain_id,
                         const eth_address& contract) {
  return hash_words({hash_text("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)"),
                     hash_text(name), hash_text(version), chain_id, contract});
}

uint256 service_domain(std::uint64_t chain_id, const eth_address& service) {
  return domain_separator("FilecoinWarmStorageService", "1", chain_id, service);
}

uint256 create_data_set_digest(const uint256& domain, const uint256& client_set_id, const eth_address& payee,
                               const warm::metadata& metadata) {
  const auto type =
      "CreateDataSet(uint256 clientDataSetId,address payee,MetadataEntry[] metadata)" + metadata_entry_type;
  return typed_digest(domain, {hash_text(type), client_set_id, payee, hash_metadata(metadata)});
}

uint256 add_pieces_digest(const uint256& domain, const uint256& client_set_id, const uint256& nonce,
                          const std::vector<bytes>& pieces, const std::vector<warm::metadata>& metadata) {
  std::vector<abi_value> cids, entries;
  cids.reserve(pieces.size());
  for (const auto& piece : pieces)
    cids.emplace_back(hash_words({hash_text(cid_type), keccak_256(piece)}));
  const auto entry_type = hash_text(piece_metadata_type + metadata_entry_type);
  entries.reserve(metadata.size());
  for (std::uint64_t i = 0; i < metadata.size(); ++i)
    entries.emplace_back(hash_words({entry_type, i, hash_metadata(metadata[i])}));
  const auto type = "AddPieces(uint256 clientDataSetId,uint256 nonce,Cid[] pieceData,PieceMetadata[] pieceMetadata)"
                    + cid_type + metadata_entry_type + piece_metadata_type;
  return typed_digest(domain, {hash_text(type), client_set_id, nonce, hash_words(cids), hash_words(entries)});
}

uint256 remove_pieces_digest(const uint256& domain, const uint256& client_set_id,
                             const std::vector<std::uint64_t>& piece_ids) {
  return typed_digest(domain, {hash_text("SchedulePieceRemovals(uint256 clientDataSetId,uint256[] pieceIds)"),
                               client_set_id, hash_words(std::vector<abi_value>(piece_ids.begin(), piece_ids.end()))});
}

uint256 terminate_service_digest(const uint256& domain, std::uint64_t set) {
  return typed_digest(domain, {hash_text("TerminateService(uint256 dataSetId)"), set});
}

uint256 permit_digest(const uint256& domain, const eth_address& owner, const eth_address& spender, const uint256& value,
                      const uint256& nonce, const uint256& deadline) {
  return typed_digest(domain,
                      {hash_text("Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)"),
                       owner, spender, value, nonce, deadline});
}

} // namespace weir::ethereum
