#include "storage/ethereum/account.hpp"

#include "storage/ethereum/keccak.hpp"
#include "storage/filecoin/hd_key.hpp"

#include <algorithm>

namespace weir::ethereum {

namespace {

constexpr std::size_t ecdsa_size = 65;
constexpr std::uint8_t contract_v_base = 27;

eth_address address_of_point(const filecoin::public_key& key) {
  const auto hash = keccak_256(bytes_view{key}.subspan(1));
  eth_address out;
  std::ranges::copy(bytes_view{hash.data}.last(out.data.size()), out.data.begin());
  return out;
}

} // namespace

result<filecoin::secret_key> account_key(const std::string& seed_words) {
  using filecoin::hardened;
  WEIR_TRY(const auto seed, filecoin::seed_of(seed_words));
  WEIR_TRY(auto key, filecoin::hd_key::master(seed.view()));
  for (const std::uint32_t step : {hardened + 44, hardened + 60, hardened, 0U, 0U}) {
    WEIR_TRY(key, key.child(step));
  }
  return filecoin::secret_key::from_bytes(key.secret());
}

eth_address address_of(const filecoin::secret_key& key) {
  return address_of_point(key.public_point());
}

bytes ecdsa_signature::to_bytes() const {
  bytes out(ecdsa_size);
  std::ranges::copy(r.data, out.begin());
  std::ranges::copy(s.data, out.begin() + 32);
  out.back() = static_cast<std::uint8_t>(contract_v_base + parity);
  return out;
}

result<ecdsa_signature> ecdsa_signature::from_bytes(bytes_view data) {
  if (data.size() != ecdsa_size)
    return fail(errc::signature, "A signature must have 65 bytes.", std::to_string(data.size()));
  const auto parity = static_cast<std::uint8_t>(data.back() - (data.back() >= contract_v_base ? contract_v_base : 0));
  if (parity > 1)
    return fail(errc::signature, "A signature's v must be 0, 1, 27 or 28.", std::to_string(data.back()));
  return ecdsa_signature{*uint256::from_bytes(data.first(32)), *uint256::from_bytes(data.subspan(32, 32)), parity};
}

uint256 personal_digest(bytes_view message) {
  const auto prefix = "\x19" + ("Ethereum Signed Message:\n" + std::to_string(message.size()));
  return keccak_256(as_bytes(prefix + std::string{as_text(message)}));
}

ecdsa_signature sign_digest(const filecoin::secret_key& key, const uint256& digest) {
  return *ecdsa_signature::from_bytes(key.sign_digest(digest.data).data);
}

result<eth_address> recover_signer(const uint256& digest, const ecdsa_signature& signature) {
  auto compact = signature.to_bytes();
  compact.back() = signature.parity;
  const auto key = signature.parity <= 1 ? filecoin::recover_key(compact, digest.data) : std::nullopt;
  if (!key)
    return fail(errc::signature, "The signature is invalid.");
  return address_of_point(*key);
}

} // namespace weir::ethereum
