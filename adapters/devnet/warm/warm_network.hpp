#pragma once
// The devnet's warm providers, and the controls of them and of the contracts. The providers start when one is first
// needed, so a devnet that nobody uses for warm storage has neither their folders nor their ports. Loop thread only.
#include "adapters/devnet/warm/warm_provider.hpp"

namespace weir::devnet {

inline constexpr std::size_t warm_provider_count = 6;

class warm_network {
public:
  using block_server = std::function<void(const warm_provider&, const http::exchange_ptr&)>;
  /// Messages for the contracts' owner to send. They lack the sender, the nonce and the gas.
  using owner_messages = std::vector<filecoin::message>;

  warm_network(loop::uv_loop& loop, chain_node& node, std::vector<filecoin::secret_key> keys,
               std::filesystem::path folder, block_server serve_blocks, std::function<bool()> clock_runs);

  /// Does nothing if they run already.
  status start_providers();
  /// Starts the providers if they ran before.
  status resume();
  /// From any thread but the loop's.
  void stop();

  const std::vector<std::unique_ptr<warm_provider>>& providers() const { return providers_; }
  /// Empty if the provider cannot be started.
  std::string url_of(std::uint64_t id);
  /// Whether the automatic clock should hurry towards the first proofs of new pieces.
  bool awaits_proofs() const;

  /// Applies the settings that are not on chain, and sends the provider's own transactions. An invalid setting changes
  /// nothing.
  result<owner_messages> configure(std::string_view name,
                                   const std::vector<std::pair<std::string, std::string>>& changes);
  /// The members `contracts`, `version`, `tibPrice` and `setPrice` are optional.
  result<owner_messages> upgrade(const json::value& changes) const;
  /// The answer of GET /devnet/warm.
  result<json::value> describe();

private:
  const contracts::contract_state& state() const { return *node_.chain().state().evm; }

  chain_node& node_;
  std::filesystem::path folder_;
  block_server serve_blocks_;
  std::vector<std::unique_ptr<warm_provider>> providers_;
  bool stopped_ = false;
  loop::uv_loop& loop_;
};

/// Whether the text ends with the unit USDFC, in any case.
bool is_usdfc_amount(std::string_view text);
/// "1.5USDFC", from 0 to a billion.
result<token_amount> parse_usdfc_amount(std::string_view text);
/// errc::invalid_argument unless the address is an f410 or an id.
result<filecoin::message> mint_message(const address& to, const token_amount& amount);

} // namespace weir::devnet
