// Which keys of the seed the node had, and what becomes of the addresses whose keys do not derive from it.
#include "actors/recovery/rebuild/steps.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// The seed's addresses up to the last one that the chain or the records know, and at least the first.
result<std::vector<address>> derive_used_addresses(const filecoin::key_line& line, std::uint32_t used_on_chain,
                                                   std::set<address> recorded) {
  constexpr std::uint32_t max_unrecorded = 1000; // deleted FFS instances leave gaps
  std::vector<address> derived;
  auto used = std::max(used_on_chain, 1U);
  for (std::uint32_t index = 0; index < used + (recorded.empty() ? 0 : max_unrecorded); ++index) {
    WEIR_TRY(const auto key, line.at(index));
    derived.push_back(key.address());
    if (recorded.erase(derived.back()) > 0)
      used = std::max(used, index + 1);
  }
  derived.resize(used);
  return derived;
}

/// A message whose nonce is still free never reached the chain, and must not be sent while payments are paused. The
/// wallet finds the receipts of the others.
result<bool> is_unsent_message(const sources& chain, const chain_message& m) {
  if (m.state != message_state::intended && m.state != message_state::sent)
    return false;
  if (m.from.empty()) // first funds that were not signed yet; the lost node may have sent them since
    return true;
  const auto nonce = chain.next_nonce(m.from);
  if (!nonce && nonce.error().code != errc::not_found)
    return nonce.error();
  return m.nonce >= nonce.value_or(0);
}

} // namespace

result<std::uint32_t> restore_wallets(const step_context& c, const filecoin::key_line& line) {
  WEIR_TRY(const auto rows, c.writer.state()->list<wallet_address>());
  std::vector<wallet_address> wallets;
  std::set<address> recorded;
  for (const auto& row : rows) {
    wallets.push_back(row.value);
    recorded.insert(row.value.addr);
  }
  WEIR_TRY(const auto derived, derive_used_addresses(line, c.search.used_keys(), recorded));
  const std::set<address> with_keys{derived.begin(), derived.end()};
  std::set<address> on_chain;
  for (const auto& [id, key] : c.search.clients())
    on_chain.insert(key);
  for (std::size_t i = 0; i < derived.size(); ++i)
    if (!recorded.contains(derived[i]) && (i == 0 || on_chain.contains(derived[i])))
      wallets.push_back({derived[i], "restored " + std::to_string(i), false, c.chain.time, {}});

  // The Lotus node signs for a BLS address.
  const auto can_sign = [&](const wallet_address& w) {
    return with_keys.contains(w.addr) || w.addr.kind() == address::protocol::bls;
  };
  const auto payer = std::ranges::find_if(wallets, &wallet_address::is_default);
  const auto successor =
      std::ranges::find_if(wallets, [&](const wallet_address& w) { return can_sign(w) && w.instance.value.empty(); });
  if ((payer == wallets.end() || !can_sign(*payer)) && successor != wallets.end()) {
    successor->is_default = true;
    if (payer != wallets.end()) {
      payer->is_default = false;
      c.found.warn("new-payer", "The key of the paying address does not derive from these words, so "
                                    + filecoin::to_text(successor->addr) + " pays from now on. Send it FIL.");
    }
  }
  for (const auto& w : wallets) {
    if (!can_sign(w))
      c.found.missing_keys.push_back(w.addr);
    c.writer.batch().put(w);
    WEIR_CHECK(c.writer.commit_if_full());
  }
  WEIR_CHECK(c.writer.erase_each<chain_message>(
      [&c](const records::reader&, const chain_message& m) { return is_unsent_message(c.chain, m); }));
  return static_cast<std::uint32_t>(derived.size());
}

} // namespace weir::recovery
