#pragma once
// Runs the retrieval checks of one piece, and records their results (copy_health.hpp). Part of the copy checker and of
// the copy confirmer, on the thread of its service. Survives a restart: the results, in the deal records.
#include "actors/model/checks/copy_health.hpp"
#include "actors/store/piece_reader/block_offsets_loader.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/deals.hpp"
#include "messages/actors/fetch.hpp"

namespace weir {

/// Gets the results so far after each provider that passes. It may be null.
using pass_listener = std::function<void(const check_results&)>;

struct check_parts {
  chain_actor chain;
  fetcher_actor fetcher;
  deal_carrier_actor carrier; ///< null on a node that makes no deals
  copy_check_options options;
};

struct round_plan {
  cid piece;
  std::vector<deal> fetched;           ///< these must return random ranges
  std::vector<deal> sealed{};          ///< the chain is asked about their sectors
  std::vector<checked_range> ranges{}; ///< are fetched before the random ones
  pass_listener on_pass{};
};

struct finished_round : check_round {
  std::string local_failure; ///< why this node could not fetch a block
  status outcome;            ///< of this node's part; a provider that fails is a result
  bool was_offline = false;  ///< the node lost the chain meanwhile
};

class check_runner {
public:
  /// The service must be running.
  check_runner(service& owner, check_parts parts);

  /// Runs all checks at once, and announces a pass. The task fails only when the node stops.
  task<finished_round> run(round_plan plan);

private:
  struct running_round : finished_round {
    std::vector<checked_range> probes;
    bool is_encrypted = false, is_compressed = false;
    pass_listener on_pass;
  };

  status prepare(running_round& r) const;
  task<nothing> probe_provider(running_round& r, const deal& x);
  task<nothing> load_offsets(const cid& piece_id, const provider_endpoint& from);
  task<nothing> query_sector(running_round& r, const deal& x);
  task<bool> find_witness(const check_round& round, const std::vector<deal>& fetched);
  task<address> query_providers(bool is_warm, const std::set<address>& except);

  service& owner_;
  check_parts parts_;
  block_offsets_loader offsets_;
  std::map<address, epoch> last_answered_;
};

} // namespace weir
