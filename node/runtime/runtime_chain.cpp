// Whose chain it is: asked at the start, or as soon as it answers.
#include "messages/support/log.hpp"
#include "node/runtime/runtime_parts.hpp"
#include "node/support/wall_clock.hpp"

#include <csignal>
#include <unistd.h>

namespace weir {

namespace {

constexpr std::chrono::milliseconds chain_wait{5'000};

} // namespace

/// A folder belongs to one network for ever; a chain that does not answer yet is asked later. This comes before any
/// listener and any default, because both depend on the answer. Without one, a new folder counts as real.
status runtime::impl::open_network() {
  if (!net) { // a node that has just joined a cluster has it already
    WEIR_TRY(net, network::open(*system, options, folder.root()));
  }
  if (net->exists()) {
    auto info = net->info(chain_wait);
    auto genesis = info ? net->genesis(chain_wait) : info.error();
    if (genesis) {
      WEIR_CHECK(know(*info, *genesis));
    } else {
      net->know_name(folder.network());
      spdlog::warn("the chain node does not respond yet: {}", to_string(genesis.error()));
    }
  }
  options.is_simulated = folder.network().empty() ? options.devnet : is_simulated_network(folder.network());
  return {};
}

status runtime::impl::know(const chain_info& info, const tipset& genesis) {
  WEIR_CHECK(folder.belong_to(info.network, genesis.cids.empty() ? cid{} : genesis.cids.front()));
  net->know_name(info.network);
  chain = info;
  return {};
}

void runtime::impl::tell_chain(const chain_info& info) {
  if (chain && net->is_real() && is_local_url(doors->public_url()))
    spdlog::warn("storage providers cannot download pieces from {}: every market deal will fail. Set --public-url to "
                 "the URL at which they can reach the --pieces listener. Warm storage does not need it",
                 doors->public_url());
  doors->know_chain(info);
  programs->know_network(info.network);
}

/// A chain that was down at the start says later whose it is. The folder may know it from before.
void runtime::impl::ask_chain_later() {
  chain_info silent;
  silent.network = folder.network().empty() ? "unknown" : folder.network();
  silent.genesis_time = mainnet_genesis;
  tell_chain(silent);
  doors->ask_chain(net->chain, [this](const chain_info& info, const tipset& genesis) {
    auto right = know(info, genesis);
    if (right)
      return tell_chain(info);
    spdlog::critical("{}", to_string(right.error()));
    ::kill(::getpid(), SIGTERM);
  });
}

} // namespace weir
