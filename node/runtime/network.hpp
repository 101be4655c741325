#pragma once
// The way to the outside: one loop for all outgoing HTTP, on it the chain, the
// deal carrier, the fetcher and the poster of webhooks; and the devnet, when the node runs one (which
// is reached over the wire all the same).
#include "messages/actors/chain.hpp"
#include "messages/actors/deals.hpp"
#include "messages/actors/fetch.hpp"
#include "messages/actors/signals.hpp"
#include "messages/actors/webhooks.hpp"
#include "node/config/options.hpp"

#include <caf/actor_system.hpp>

#include <filesystem>
#include <memory>

namespace weir {

/// Whether a chain that gives itself this name is a devnet.
bool is_simulated_network(std::string_view name);

class network {
public:
  /// `data` is the node's folder. With neither devnet nor chain it has no chain: it does not `exist`.
  static result<std::unique_ptr<network>> open(caf::actor_system& system, const node_options& options,
                                               const std::filesystem::path& data);
  ~network(); ///< stops
  void stop();

  /// What the chain says of itself, and its first tipset; waits so long at most for each.
  result<chain_info> info(std::chrono::milliseconds time) const;
  result<tipset> genesis(std::chrono::milliseconds time) const;
  /// What the chain calls itself; empty while nobody knows.
  void know_name(std::string_view name);
  /// True until the chain is known to be a devnet. The providers of a real network are called at public addresses only,
  /// unless the operator allows others.
  bool is_real() const;
  /// Devnet only: coins for an address that has few.
  status fund(const address& who) const;
  /// Devnet only: FIL and USDFC for an account of warm storage that has little FIL.
  status fund_warm(const address& payer) const;

  bool exists() const { return static_cast<bool>(chain); }
  std::string rpc_url() const;
  std::string control_url() const; ///< of the devnet; empty without one

  chain_actor chain;
  deal_carrier_actor carrier;
  fetcher_actor fetcher;
  ffs::webhook_poster_actor poster;  ///< also without a chain
  signal_sender_actor signal_sender; ///< likewise

private:
  struct parts;
  explicit network(std::unique_ptr<parts> p);
  std::unique_ptr<parts> parts_;
};

} // namespace weir
