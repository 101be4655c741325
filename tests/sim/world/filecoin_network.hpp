#pragma once
// The devnet with the profile `public`: its chain, gateway, contracts and providers, on a machine of its own. It has
// the name of a real network, so the node applies every default that it would apply there.
#include "adapters/json/value.hpp"
#include "tests/sim/system/threads.hpp"

#include <filesystem>
#include <memory>

namespace weir::devnet {
struct core;
}

namespace weir::sim {

/// A piece that a provider has promised on chain to keep.
struct provider_copy {
  std::string piece;      ///< the version 1 CID
  std::string provider;   ///< as the devnet's control API names it
  bool is_ending = false; ///< it will end without an action of the node: a market deal, or a set under notice
  bool has_ended = false; ///< its set's end has passed; the contract still lists it, but the provider has deleted it
};

class filecoin_network {
public:
  static constexpr int warm_providers = 5;   ///< that are approved
  static constexpr int market_providers = 6; ///< the devnet's further ones speak only libp2p

  filecoin_network(const std::filesystem::path& folder, std::uint64_t seed);
  ~filecoin_network();

  /// Needs the pacer, because it waits for epochs.
  void start();
  std::string rpc_url() const;
  std::string control_url() const;
  /// POST /devnet/PATH. The run fails if the devnet refuses it.
  void control(const std::string& path, const json::value& body);
  void set_provider(const std::string& name, const json::value& settings) { control("providers/" + name, settings); }

  /// Makes the tipset of the present time, unless it exists. Nearly all rounds since the last one are null.
  void make_tipset();
  duration head_time() const;
  /// The next time at which the chain or a provider has something to do.
  duration next_due() const;
  /// Called when a message enters the pool, and when one is executed.
  void on_activity(std::function<void()> notify) { on_activity_ = std::move(notify); }

  std::vector<provider_copy> copies() const;
  std::filesystem::path file_of(const std::string& piece, const std::string& provider) const;
  /// When the first active market deal ends.
  duration first_deal_end() const;

private:
  std::unique_ptr<devnet::core> devnet_;
  std::function<void()> on_activity_;
  bool is_started_ = false;
};

} // namespace weir::sim
